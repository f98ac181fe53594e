package org.estafette.methods.train;

import java.util.ArrayList;
import java.util.List;
import org.estafette.memory.Elementwise;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Layout;
import org.estafette.memory.TensorSpec;

/**
 * Per-tensor norms and updates. One-dimensional tensors (biases, normalization gains) use the trust
 * ratio of the preceding matrix.
 */
final class LayerNorms {
  private final List<TensorSpec> tensors;
  private final int[] leader;
  private final Elementwise each = new Elementwise(3);

  LayerNorms(Layout layout) {
    this.tensors = new ArrayList<>(layout.tensors());
    this.leader = new int[tensors.size()];
    int matrix = -1;
    for (int l = 0; l < leader.length; l++) {
      matrix = tensors.get(l).shape().size() >= 2 ? l : matrix;
      leader[l] = matrix >= 0 ? matrix : l;
    }
  }

  int count() {
    return leader.length;
  }

  /** Adds {@code factor} times the norm of each tensor. */
  void add(double factor, FlatVector vector, double[] norms) {
    double[] sum = new double[1];
    for (int l = 0; l < norms.length; l++) {
      sum[0] = 0;
      apply(
          l,
          0,
          (values, from, count) -> {
            for (int i = 0; i < count; i++) {
              sum[0] += values[0][i] * values[0][i];
            }
          },
          vector);
      norms[l] += factor * Math.sqrt(sum[0]);
    }
  }

  /** Applies a function to one tensor of each vector. */
  void apply(int tensor, int changed, Elementwise.Function function, FlatVector... vectors) {
    TensorSpec t = tensors.get(tensor);
    each.apply(function, changed, t.offset(), t.offset() + t.size(), vectors);
  }

  /** A tensor's trust ratio: ‖x‖/‖update‖ of its matrix, or 1 if either is 0. */
  double ratio(int tensor, double[] parameters, double[] updates) {
    int l = leader[tensor];
    return parameters[l] > 0 && updates[l] > 0 ? parameters[l] / updates[l] : 1;
  }
}
