/**
 * Loads, runs and trains tokenizers.
 *
 * <p>May enter: files, and the interfaces of {@code algorithms}. May not enter: Akka, datasets,
 * models, configuration.
 */
@NullMarked
package org.estafette.actor.tokenizer;

import org.jspecify.annotations.NullMarked;
