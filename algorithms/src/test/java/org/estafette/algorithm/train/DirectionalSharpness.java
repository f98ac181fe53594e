package org.estafette.algorithm.train;

import org.estafette.memory.FlatVector;

/**
 * Directional sharpness (Pan and Li, arXiv 2306.00204): uᵀ∇²f(x)u / ‖u‖² for the direction u of a
 * step. A step of length s changes the loss by about s·∇fᵀu/‖u‖ + ½s²·sharpness, so the sharper its
 * direction, the shorter it has to be.
 */
public final class DirectionalSharpness {

  private DirectionalSharpness() {}

  /**
   * Estimates it by a finite difference of two gradients.
   *
   * @param batch number of the batch to measure on
   * @param x the parameters
   * @param u the direction, of any length
   * @param here overwritten
   * @param shifted overwritten
   * @return NaN if u is 0
   */
  public static double of(
      Losses losses, long batch, FlatVector x, FlatVector u, FlatVector here, FlatVector shifted) {
    double square = u.squaredNorm();
    double length = InnerOptimizers.DIFFERENCE * Math.sqrt(x.length() / square);
    shifted.copyFrom(x);
    shifted.axpy(length, u);
    losses.gradient(batch, shifted, here);
    double there = here.dot(u);
    losses.gradient(batch, x, here);
    return (there - here.dot(u)) / (length * square);
  }
}
