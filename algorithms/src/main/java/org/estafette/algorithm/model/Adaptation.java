package org.estafette.algorithm.model;

import java.util.List;
import java.util.Map;
import org.estafette.memory.Layout;
import org.estafette.memory.TensorSpec;

/**
 * What is trained on top of frozen weights.
 *
 * @param parameters the adapters' matrices, and tensors that replace the base's of the same name
 * @param adapters by the name of the matrix that they adapt
 * @param rows by the name of the frozen matrix in which they replace some
 */
public record Adaptation(
    FrozenBase base, Layout parameters, Map<String, Adapter> adapters, Map<String, Rows> rows) {
  /**
   * Replaces the rows of some tokens.
   *
   * @param values tokens × width, among the parameters
   */
  public record Rows(TensorSpec values, List<Integer> tokens) {}

  /**
   * Adds scale·B·A to a matrix.
   *
   * @param a rank × n, among the parameters
   * @param b m × rank, likewise
   * @param transposed whether the matrix is stored n × m, so that the transpose is added
   */
  public record Adapter(TensorSpec a, TensorSpec b, float scale, boolean transposed) {
    int rank() {
      return a.shape().getFirst();
    }

    /** Scale times the identity, rank × rank. A product with it transposes a narrow matrix. */
    float[] scaledIdentity() {
      float[] matrix = new float[rank() * rank()];
      for (int i = 0; i < rank(); i++) {
        matrix[i * rank() + i] = scale;
      }
      return matrix;
    }
  }

  public Adaptation {
    adapters = Map.copyOf(adapters);
    rows = Map.copyOf(rows);
  }
}
