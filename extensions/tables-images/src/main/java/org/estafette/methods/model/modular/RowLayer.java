package org.estafette.methods.model.modular;

import org.estafette.memory.Layout;
import org.estafette.memory.TensorSpec;

/**
 * y += x·W + b for a single row, with W and b somewhere in an array of all parameters.
 *
 * @param weight where W begins, shape (inputs, outputs)
 * @param bias where b begins
 */
record RowLayer(int inputs, int outputs, int weight, int bias) {
  static void declare(Layout.Builder layout, String name, int inputs, int outputs) {
    layout.add(name + ".weight", inputs, outputs).add(name + ".bias", outputs);
  }

  static RowLayer in(Layout layout, String name) {
    TensorSpec weight = layout.get(name + ".weight");
    return new RowLayer(
        weight.shape().get(0),
        weight.shape().get(1),
        (int) weight.offset(),
        (int) layout.get(name + ".bias").offset());
  }

  void addTo(float[] y, float[] x, float[] parameters) {
    for (int o = 0; o < outputs; o++) {
      y[o] += parameters[bias + o];
    }
    for (int i = 0; i < inputs; i++) {
      if (x[i] != 0) {
        float factor = x[i];
        int row = weight + i * outputs;
        for (int o = 0; o < outputs; o++) {
          y[o] += factor * parameters[row + o];
        }
      }
    }
  }

  void addGradient(float[] gradient, float[] x, float[] dy) {
    for (int o = 0; o < outputs; o++) {
      gradient[bias + o] += dy[o];
    }
    for (int i = 0; i < inputs; i++) {
      if (x[i] != 0) {
        float factor = x[i];
        int row = weight + i * outputs;
        for (int o = 0; o < outputs; o++) {
          gradient[row + o] += factor * dy[o];
        }
      }
    }
  }

  /** The gradient of one input. */
  float backward(int input, float[] dy, float[] parameters) {
    int row = weight + input * outputs;
    // Two sums do not wait for each other.
    float even = 0;
    float odd = 0;
    int o = 0;
    for (; o + 1 < outputs; o += 2) {
      even += dy[o] * parameters[row + o];
      odd += dy[o + 1] * parameters[row + o + 1];
    }
    return o < outputs ? even + odd + dy[o] * parameters[row + o] : even + odd;
  }
}
