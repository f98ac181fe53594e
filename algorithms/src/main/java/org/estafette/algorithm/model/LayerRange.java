package org.estafette.algorithm.model;

import org.estafette.notice.Require;

/**
 * The blocks of a decoder from {@code first} up to, but not including, {@code end}. A range that
 * begins at 0 also has the embeddings, and one that ends with the last block also has the output
 * layer.
 */
public record LayerRange(int first, int end) {
  public LayerRange {
    Require.argument(
        first >= 0 && end > first, "layers from %s to %s (expected 0 <= first < end)", first, end);
  }

  public int size() {
    return end - first;
  }

  /** Such as "layers 0-14", with the last one included. */
  @Override
  public String toString() {
    return size() == 1 ? "layer " + first : "layers " + first + "-" + (end - 1);
  }
}
