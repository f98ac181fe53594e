package org.estafette.algorithm.model;

import java.util.List;
import org.estafette.device.DeviceVector;

/**
 * Receives the input and output gradient of each matrix product in a frozen model's backward pass.
 * This is all that adapters need, and it saves the weight gradients, a third of the time.
 */
@FunctionalInterface
public interface FrozenProducts {
  /**
   * Matrices of a block that share their input and whose outputs are concatenated.
   *
   * @param names in the model's layout
   * @param outputs of each
   * @param inputs of all
   */
  record Matrices(List<String> names, List<Integer> outputs, int inputs) {
    public Matrices {
      names = List.copyOf(names);
      outputs = List.copyOf(outputs);
    }

    public static Matrices of(String name, int outputs, int inputs) {
      return new Matrices(List.of(name), List.of(outputs), inputs);
    }

    int allOutputs() {
      return outputs.stream().mapToInt(Integer::intValue).sum();
    }
  }

  /**
   * Called for each product of a pass.
   *
   * @param dOut rows × the outputs of all the matrices: the product's gradient
   * @param in rows × inputs
   */
  void add(Matrices matrices, DeviceVector dOut, DeviceVector in, int rows);
}
