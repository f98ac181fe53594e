package org.estafette.memory;

import org.estafette.notice.Require;

/**
 * A tensor with the weights of a hidden layer. Optimizers such as Muon treat it as matrices, and
 * all other tensors element by element.
 *
 * <p>The rows are the first dimension, the columns all others.
 *
 * @param parts number of equal matrices that share the tensor along its longer side: 3 for fused
 *     queries, keys and values, usually 1
 */
public record HiddenWeights(TensorSpec tensor, int parts) {
  /**
   * @throws IllegalArgumentException if the tensor cannot be divided like this
   */
  public HiddenWeights {
    int rows = rows(tensor);
    long longer = Math.max(rows, tensor.size() / rows);
    Require.argument(
        parts >= 1 && longer % parts == 0,
        "tensor %s: parts=%d (expected a divisor of %d, the longer side of shape=%s)",
        tensor.name(),
        parts,
        longer,
        tensor.shape());
  }

  /** Rows of the whole tensor. */
  public int rows() {
    return rows(tensor);
  }

  /** Columns of the whole tensor. */
  public int columns() {
    return Math.toIntExact(tensor.size() / rows());
  }

  private static int rows(TensorSpec tensor) {
    return tensor.shape().isEmpty() ? 1 : tensor.shape().getFirst();
  }
}
