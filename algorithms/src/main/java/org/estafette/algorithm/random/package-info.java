/**
 * Counter-based randomness: a number is a pure function of a key and a counter. It depends only on
 * (seed, worker, step, tensor), not on the thread or on earlier draws.
 *
 * <p>Allowed here: pure functions and small streams over them. Not allowed: unseeded randomness,
 * clocks, anything that knows what the numbers are for.
 */
@NullMarked
package org.estafette.algorithm.random;

import org.jspecify.annotations.NullMarked;
