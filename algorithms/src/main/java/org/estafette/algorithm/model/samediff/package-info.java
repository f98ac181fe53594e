/**
 * Bring your own model: any ND4J SameDiff graph with a scalar loss as a {@link
 * org.estafette.algorithm.model.Model}. The only models that need ND4J.
 *
 * <p>Allowed here: ND4J, devices for copying vectors, batches. Not allowed: optimizers, workers,
 * files, clocks, unseeded randomness.
 */
@NullMarked
package org.estafette.algorithm.model.samediff;

import org.jspecify.annotations.NullMarked;
