/**
 * Loads, runs and trains tokenizers.
 *
 * <p>Allowed here: files, and the interfaces of {@code algorithms}. Not allowed: Akka, datasets,
 * models, configuration.
 */
@NullMarked
package org.estafette.format.tokenizer;

import org.jspecify.annotations.NullMarked;
