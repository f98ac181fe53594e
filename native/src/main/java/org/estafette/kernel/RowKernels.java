package org.estafette.kernel;

/**
 * The operations of a training step other than matrix products, on rows of float32 at absolute
 * addresses. Matrices are row-major and contiguous unless a leading dimension {@code ld} is given.
 * "+=" accumulates; names that start with d are gradients of the loss.
 *
 * <p>There are two deterministic implementations, whose results differ only by rounding. Addresses
 * must be aligned to 4 bytes; 64 are fastest. The kernels neither check their arguments nor
 * allocate memory.
 */
public interface RowKernels {
  static RowKernels best() {
    return LayerKernelsProvider.BEST_ROW;
  }

  static RowKernels scalar() {
    return LayerKernelsProvider.SCALAR_ROW;
  }

  String name();

  /**
   * The product of one row with a matrix: out = in·B, or in·Bᵀ if {@code transposed}.
   *
   * @param matrix B, inputs × outputs; if {@code transposed}, outputs × inputs
   * @param ld elements from one row of B to the next
   */
  void multiplyRow(
      long out, long in, long matrix, int ld, int inputs, int outputs, boolean transposed);

  /**
   * Layer norm: out = (in − mean)·rstd·gamma + beta per row, with the biased variance; mean and
   * rstd, one value per row each, are saved for the gradient.
   */
  void layerNorm(
      long out, long mean, long rstd, long in, long gamma, long beta, int rows, int width);

  /** sum = in + branch + bias, where bias is one row; then out = layer norm of sum. */
  void residualLayerNorm(
      long out,
      long sum,
      long mean,
      long rstd,
      long in,
      long branch,
      long bias,
      long gamma,
      long beta,
      int rows,
      int width);

  /**
   * Gradient of {@link #layerNorm}: dGamma += …, dBeta += …, and dIn += … if {@code accumulate},
   * otherwise dIn = ….
   */
  void layerNormBackward(
      long dIn,
      long dGamma,
      long dBeta,
      long dOut,
      long in,
      long mean,
      long rstd,
      long gamma,
      int rows,
      int width,
      boolean accumulate);

  /** x += bias in every row. */
  void addBias(long x, long bias, int rows, int width);

  /** dBias += column sums of dOut. */
  void biasGradient(long dBias, long dOut, int rows, int width);

  /**
   * out = GELU(v) with v = x + bias, in the tanh approximation of GPT-2: ½v(1 + tanh(√(2/π)(v +
   * 0.044715v³))). Also x = GELU′(v), for the gradient, because it needs the same expensive
   * exponential.
   */
  void biasGelu(long out, long x, long bias, int rows, int width);

  /**
   * d = d·slope in place, where slope is the x written by {@link #biasGelu}; dBias += column sums.
   */
  void biasGeluBackward(long d, long dBias, long slope, int rows, int width);

  /** x = max(0, x + bias). */
  void biasRelu(long x, long bias, int rows, int width);

  /** d = d where out > 0, else 0. */
  void reluBackward(long d, long out, int count);

  /** x = tanh(x + bias). */
  void biasTanh(long x, long bias, int rows, int width);

  /** d = d·(1 − out²). */
  void tanhBackward(long d, long out, int count);

  /**
   * Causal softmax in place: in row r, the first {@code firstLength + r} columns become
   * softmax(scale·x), the others 0.
   *
   * @param ld leading dimension: elements from one row to the next
   */
  void causalSoftmax(long x, int ld, int rows, int columns, int firstLength, float scale);

  /**
   * Softmax cross-entropy of each row of logits with its target class, in nats.
   *
   * @param targets one int per row, 0 … width − 1
   * @return the sum of the rows' losses
   */
  double crossEntropy(long logits, long targets, int rows, int width);

  /** As {@link #crossEntropy}; the logits become gradientScale·(softmax − onehot(target)). */
  double crossEntropyBackward(long logits, long targets, int rows, int width, float gradientScale);

  /** out = a + b. */
  void add(long out, long a, long b, int count);

  /** x −= rate·(gradientScale·g + decay·x): SGD, as in PyTorch. */
  void sgdStep(long x, long g, int count, float rate, float decay, float gradientScale);

  /**
   * SGD with momentum, as in PyTorch: g ← gradientScale·g + decay·x; m ← momentum·m + g; x −=
   * rate·(nesterov ? g + momentum·m : m).
   */
  void momentumStep(
      long x,
      long m,
      long g,
      int count,
      float rate,
      float momentum,
      boolean nesterov,
      float decay,
      float gradientScale);

  /**
   * AdamW (see {@link AdamStep}), with {@code decayFactor} = 1 − rate·weightDecay, {@code stepSize}
   * = rate/(1 − β₁ᵗ) and {@code rootScale} = 1/√(1 − β₂ᵗ): x ← decayFactor·x −
   * stepSize·m/(√v·rootScale + ε).
   */
  void adamWStep(
      long x,
      long m,
      long v,
      long g,
      int count,
      float beta1,
      float beta2,
      float epsilon,
      float decayFactor,
      float stepSize,
      float rootScale,
      float gradientScale);
}
