package org.estafette.kernel;

/**
 * The operations of Llama-like decoders other than matrix products, on rows of float32 at absolute
 * addresses. "+=" accumulates; names that start with d are gradients of the loss.
 *
 * <p>There are two deterministic implementations, whose results differ only by rounding. They
 * neither check their arguments nor allocate memory.
 */
public interface DecoderKernels {
  static DecoderKernels best() {
    return LayerKernelsProvider.BEST_DECODER;
  }

  static DecoderKernels scalar() {
    return LayerKernelsProvider.SCALAR_DECODER;
  }

  /**
   * RMS norm: out = in·rstd·gamma per row, with rstd = 1/√(mean in² + epsilon); rstd, one value per
   * row, is saved for the gradient.
   *
   * @param out may be {@code in}
   */
  void rmsNorm(long out, long rstd, long in, long gamma, int rows, int width, float epsilon);

  /** sum = in + branch; then out = RMS norm of sum. */
  void residualRmsNorm(
      long out,
      long sum,
      long rstd,
      long in,
      long branch,
      long gamma,
      int rows,
      int width,
      float epsilon);

  /**
   * Gradient of {@link #rmsNorm}: dGamma += …, and dIn += … if {@code accumulate}, otherwise dIn =
   * ….
   *
   * @param dIn may be {@code dOut}
   */
  void rmsNormBackward(
      long dIn,
      long dGamma,
      long dOut,
      long in,
      long rstd,
      long gamma,
      int rows,
      int width,
      boolean accumulate);

  /**
   * Rotates adjacent heads in place, each by the same angles: with the halves a and b of a head, a
   * ← a·cos − b·sin and b ← b·cos + a·sin.
   *
   * @param angles width/2 cosines, then width/2 sines
   * @param width elements of a head, even
   * @param back whether to rotate by the opposite angles, which is the gradient
   */
  void rotate(long x, long angles, int heads, int width, boolean back);

  /**
   * SwiGLU: out = silu(gate)·up with silu(g) = g/(1 + e⁻ᵍ). Then x is overwritten with the
   * derivatives of out for {@link #swiGluBackward}.
   *
   * @param x rows of 2·width elements: gate, then up
   */
  void swiGlu(long out, long x, int rows, int width);

  /** GeGLU: as {@link #swiGlu}, with the GELU of {@link RowKernels#biasGelu} in place of silu. */
  void geGlu(long out, long x, int rows, int width);

  /**
   * Gradient of {@link #swiGlu} or {@link #geGlu}: turns the derivatives in x into the gradient of
   * the original x.
   */
  void swiGluBackward(long x, long dOut, int rows, int width);

  /**
   * scores[j] = query·keys[places[j]], for {@code count} places, which are ints.
   *
   * @param ld elements from one key to the next
   */
  void scoreKeys(long scores, long query, long keys, int ld, long places, int count, int width);

  /** out += Σ weights[j]·values[places[j]]; see {@link #scoreKeys}. */
  void addValues(long out, long weights, long values, int ld, long places, int count, int width);
}
