/**
 * Outer optimizers, which apply pseudo-gradients. The linear ones reduce to {@link
 * org.estafette.kernel.LinearStep} coefficients and share one fused kernel.
 *
 * <p>Sign convention: Δ = parameters at pull − parameters after the local steps; the server
 * subtracts. Allowed here: flat vectors. Not allowed: messages, time.
 */
@NullMarked
package org.estafette.algorithm.outer;

import org.jspecify.annotations.NullMarked;
