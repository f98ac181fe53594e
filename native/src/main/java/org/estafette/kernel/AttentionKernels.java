package org.estafette.kernel;

/**
 * The softmax of attention for a block of {@value #BLOCK} queries, on float32 at absolute
 * addresses. Scores have a row for each key and a column for each query, so that it needs neither
 * sums across the lanes of a vector nor partial vectors.
 *
 * <p>There are two deterministic implementations, whose results differ only by rounding. They run
 * on the calling thread, and neither check their arguments nor allocate memory.
 */
public interface AttentionKernels {
  /** Queries per block: the columns of the scores. */
  int BLOCK = 32;

  static AttentionKernels best() {
    return LayerKernelsProvider.BEST_ATTENTION;
  }

  static AttentionKernels scalar() {
    return LayerKernelsProvider.SCALAR_ATTENTION;
  }

  /**
   * Column c becomes softmax(scale·x) over the {@code window} rows that end with row {@code own} +
   * c, and 0 in the others. A column that sees no row is undefined.
   */
  void softmax(long x, int keys, int own, int window, float scale);

  /** Gradient of {@link #softmax} in place: d = scale·p·(d − Σ p·d) per column. */
  void softmaxBackward(long d, long p, int keys, float scale);
}
