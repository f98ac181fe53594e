/**
 * Models: what turns a batch and flat parameters into a loss and a flat gradient. Written once over
 * {@link org.estafette.device.Device}.
 *
 * <p>Allowed here: devices, flat vectors, batches, ND4J for SameDiff graphs. Not allowed:
 * optimizers, workers, files, clocks, unseeded randomness.
 */
@NullMarked
package org.estafette.algorithm.model;

import org.jspecify.annotations.NullMarked;
