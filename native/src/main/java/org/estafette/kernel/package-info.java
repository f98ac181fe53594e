/**
 * Compute kernels for the CPU on memory at absolute addresses: fused optimizer steps, reductions,
 * neural-network layers and matrix products. Each interface has a scalar reference and a fast
 * implementation; tests compare the two.
 *
 * <p>In a loop, prefer {@code largest = next.max(largest)} to {@code largest.max(next)}. The JIT
 * knows the class of an accumulator only from a type profile, which a rarely used method of the
 * Vector API may still lack. The compiled loop would then allocate its vectors for good.
 *
 * <p>Must not depend on other packages of Estafette, except {@code platform}.
 */
@NullMarked
package org.estafette.kernel;

import org.jspecify.annotations.NullMarked;
