/**
 * Learning from rewards: a model writes a group of answers to each problem, and learns from those
 * that were better than the others.
 *
 * <p>Allowed here: models, batches, losses, devices. Not allowed: optimizers, workers, files,
 * clocks, unseeded randomness.
 */
@NullMarked
package org.estafette.algorithm.reward;

import org.jspecify.annotations.NullMarked;
