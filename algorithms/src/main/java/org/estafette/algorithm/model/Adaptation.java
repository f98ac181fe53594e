package org.estafette.algorithm.model;

import java.util.Map;
import org.estafette.memory.Layout;
import org.estafette.memory.TensorSpec;

/**
 * What is trained on top of frozen weights.
 *
 * @param parameters the adapters' matrices, and tensors that replace the base's of the same name
 * @param adapters by the name of the matrix that they adapt
 */
public record Adaptation(FrozenBase base, Layout parameters, Map<String, Adapter> adapters) {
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

  /** Copies the map. */
  public Adaptation {
    adapters = Map.copyOf(adapters);
  }
}
