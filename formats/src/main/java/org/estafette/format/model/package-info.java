/**
 * Reads pretrained models from Hugging Face folders.
 *
 * <p>Allowed here: what their files mean, and the models of {@code algorithms}. Not allowed: Akka,
 * datasets, what a run does with a model.
 */
@NullMarked
package org.estafette.format.model;

import org.jspecify.annotations.NullMarked;
