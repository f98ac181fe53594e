package org.estafette.algorithm.model.llama;

/**
 * How the blocks of a family differ from Llama's.
 *
 * @param norms where a block has its RMS norms
 * @param zeroCentered whether every norm multiplies by 1 + weight
 * @param acrossHeads whether the norms of queries and keys, if any, span all heads instead of one
 * @param gate the activation in the feed-forward network
 * @param fused whether queries, keys and values are stored as one matrix, and so are gate and up
 * @param rotatedShare the share of a head that is rotated, from its start
 */
public record LlamaVariant(
    Norms norms,
    boolean zeroCentered,
    boolean acrossHeads,
    Gate gate,
    boolean fused,
    double rotatedShare,
    Scales scales) {
  public static final LlamaVariant PLAIN =
      new LlamaVariant(Norms.BEFORE, false, false, Gate.SILU, false, 1, Scales.NONE);

  /** The places of the norms around a block's two branches, attention and network. */
  public enum Norms {
    /** x + f(norm(x)). */
    BEFORE,
    /** x + norm(f(x)). */
    AFTER,
    /** x + norm(f(norm(x))). */
    BOTH;

    boolean before() {
      return this != AFTER;
    }

    boolean after() {
      return this != BEFORE;
    }
  }

  /** The function of the gate. */
  public enum Gate {
    /** SwiGLU. */
    SILU,
    /** GeGLU, in the tanh approximation. */
    GELU
  }

  /**
   * Constant factors.
   *
   * @param embedding of the tokens' vectors
   * @param scores of the attention scores, on top of the usual 1/√headWidth
   * @param branches of each branch, as it joins the residual stream
   */
  public record Scales(double embedding, double scores, double branches, double logits) {
    public static final Scales NONE = new Scales(1, 1, 1, 1);
  }

  /** The rotated elements of a head. */
  public int rotatedWidth(int headWidth) {
    return (int) (headWidth * rotatedShare);
  }
}
