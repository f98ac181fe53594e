/**
 * Pace: how many local steps a worker takes, which shard it takes them on, and when workers that
 * arrive together continue together. Pure functions and small state.
 *
 * <p>Allowed here: numbers. Not allowed: tensors, messages, clocks.
 */
@NullMarked
package org.estafette.algorithm.pace;

import org.jspecify.annotations.NullMarked;
