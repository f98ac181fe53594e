/**
 * Losses: what training minimises. A loss wraps a model, so trainers, optimizers and strategies
 * work with any of them.
 *
 * <p>Allowed here: models, batches, devices. Not allowed: optimizers, workers, files, clocks,
 * unseeded randomness.
 */
@NullMarked
package org.estafette.algorithm.loss;

import org.jspecify.annotations.NullMarked;
