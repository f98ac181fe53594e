package org.estafette.kernel;

/**
 * Elementwise operations and reductions on float32 vectors at absolute addresses, for the outer
 * optimizers and gossip averaging.
 *
 * <p>The two implementations give bit-identical results on all machines, because the arithmetic is
 * specified exactly: coefficients are rounded to float32 once; terms are added in the order given
 * in {@link LinearStep} and {@link AdamStep}, each with one fused multiply-add ({@code decay·m +
 * intoMomentum·g} is {@code fma(decay, m, intoMomentum·g)}; the last line of AdamW is not fused);
 * terms of x with coefficient 0 are omitted. Reductions use {@value #LANES} interleaved float64
 * partial sums, which are then added as a balanced tree.
 *
 * <p>Addresses must be aligned to 4 bytes; 64 are fastest. Arguments are not checked; the caller
 * must keep the memory reachable during the call.
 */
public interface OuterKernels {
  /** Number of partial sums in a reduction. */
  int LANES = 32;

  static OuterKernels best() {
    return OuterKernelsProvider.BEST;
  }

  static OuterKernels scalar() {
    return OuterKernelsProvider.SCALAR;
  }

  String name();

  /** x ← value. */
  void fill(long x, long length, float value);

  /** x ← a·x. */
  void scale(long x, long length, float a);

  /** y ← y + a·x. */
  default void axpy(long y, long x, long length, float a) {
    addScaled(y, y, x, length, a);
  }

  /** into ← y + a·x. */
  void addScaled(long into, long y, long x, long length, float a);

  /** into ← a − b. */
  void difference(long into, long a, long b, long length);

  /**
   * into ← Σ_j weights[j]·xs[j], summed in the order of j; 0 if {@code count} is 0. {@code into}
   * may be one of the xs.
   */
  void weightedSum(long into, long[] xs, double[] weights, int count, long length);

  /** Σ a·b in float64. */
  double dot(long a, long b, long length);

  boolean isFinite(long x, long length);

  /** g ← g + λ·g⊙g⊙(now − atPull). */
  void delayCompensate(long g, long now, long atPull, long length, float lambda);

  /**
   * Applies {@code count} outer steps in one pass over memory: all steps are applied to a block of
   * x, m and b while it is in the cache.
   *
   * @param x parameters
   * @param m momentum; ignored if no step uses it
   * @param b buffer; ignored if no step uses it
   * @param pushes addresses of the pseudo-gradients
   */
  void linearSteps(
      long x, long m, long b, long[] pushes, LinearStep[] steps, int count, long length);

  /** One AdamW step on x. */
  void adamStep(long x, long m, long v, long gradient, AdamStep step, long length);
}
