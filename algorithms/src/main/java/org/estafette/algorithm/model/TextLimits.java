package org.estafette.algorithm.model;

import org.estafette.notice.Require;

/**
 * The largest input that a language model must handle.
 *
 * @param batch maximum sequences per batch
 * @param atOnce maximum sequences in device memory at once
 * @param length maximum tokens per sequence
 * @param recompute whether to compute activations again for the gradient instead of keeping them:
 *     takes a third more time, and memory for one block only
 * @param gradients whether the model is asked for gradients; if not, it needs no memory for them
 */
public record TextLimits(int batch, int atOnce, int length, boolean recompute, boolean gradients) {
  public TextLimits {
    Require.argument(
        batch >= 1 && atOnce >= 1 && length >= 1,
        "batch=%d, atOnce=%d, length=%d (expected all >= 1)",
        batch,
        atOnce,
        length);
  }

  public TextLimits(int batch, int atOnce, int length, boolean recompute) {
    this(batch, atOnce, length, recompute, true);
  }

  /** Keeps the activations of the whole batch in memory. */
  public static TextLimits of(int batch, int length) {
    return new TextLimits(batch, batch, length, false);
  }

  /** For generating a single text. */
  public static TextLimits ofOneText(int length) {
    return new TextLimits(1, 1, length, true).withoutGradients();
  }

  /** For a model that only validates or generates: it holds the activations of one block. */
  public TextLimits withoutGradients() {
    return new TextLimits(batch, atOnce, length, true, false);
  }

  /**
   * Sequences per pass.
   *
   * @param rows tokens that the device prefers at once
   */
  public int together(int rows) {
    return Math.clamp(rows / length, 1, Math.min(batch, atOnce));
  }
}
