package org.estafette.device;

import java.util.Locale;

/**
 * Dimensions of a causal attention.
 *
 * @param sequences number of independent sequences
 * @param tokens tokens per sequence
 * @param heads number of query heads
 * @param headWidth elements of a query, key or value of one head
 * @param keyHeads number of key/value heads, a divisor of {@code heads}: adjacent heads share them
 *     (grouped-query attention)
 * @param window number of latest tokens that a token sees, itself included
 */
public record AttentionShape(
    int sequences, int tokens, int heads, int headWidth, int keyHeads, int window) {
  /**
   * @throws IllegalArgumentException if a size is below 1, or {@code keyHeads} does not divide
   *     {@code heads}
   */
  public AttentionShape {
    if (sequences < 1 || tokens < 1 || heads < 1 || headWidth < 1) {
      throw new IllegalArgumentException(
          String.format(
              Locale.ROOT,
              "sequences=%d, tokens=%d, heads=%d, headWidth=%d (expected all >= 1)",
              sequences,
              tokens,
              heads,
              headWidth));
    }
    if (keyHeads < 1 || heads % keyHeads != 0) {
      throw new IllegalArgumentException(
          "keyHeads=" + keyHeads + " (expected a divisor of heads=" + heads + ")");
    }
    if (window < 1) {
      throw new IllegalArgumentException("window=" + window + " (expected >= 1)");
    }
  }

  /** Number of rows: sequences × tokens. */
  public int rows() {
    return Math.multiplyExact(sequences, tokens);
  }

  /** Elements of the queries, and of the result, per row: heads × headWidth. */
  public int width() {
    return Math.multiplyExact(heads, headWidth);
  }

  /** Elements of the keys per row, and of the values: keyHeads × headWidth. */
  public int keyWidth() {
    return Math.multiplyExact(keyHeads, headWidth);
  }

  /** Elements of queries, keys and values per row. */
  public int inputWidth() {
    return Math.addExact(width(), Math.multiplyExact(2, keyWidth()));
  }

  /** Heads that share keys and values. */
  public int group() {
    return heads / keyHeads;
  }

  /** Whether the sliding window masks any token. */
  public boolean isWindowed() {
    return window < tokens;
  }
}
