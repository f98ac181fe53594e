package org.estafette.algorithm.model;

import java.util.function.Supplier;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.jspecify.annotations.Nullable;

/** A linear layer whose matrix is among the parameters. */
final class TrainedLinear extends Linear {
  private final Device device;
  private final FrozenProducts.Matrices matrices;
  private final Weight weight;
  private final boolean transposed;
  private final Supplier<@Nullable FrozenProducts> listener;
  private final int inputs;
  private final int outputs;

  /**
   * @param transposed whether the matrix is stored inputs × outputs
   * @param listener gives who takes the product in place of a gradient, if anybody does
   */
  TrainedLinear(
      Device device,
      FrozenProducts.Matrices matrices,
      Weight weight,
      boolean transposed,
      Supplier<@Nullable FrozenProducts> listener) {
    this.device = device;
    this.matrices = matrices;
    this.weight = weight;
    this.transposed = transposed;
    this.listener = listener;
    this.inputs = matrices.inputs();
    this.outputs = matrices.allOutputs();
  }

  @Override
  public void forward(DeviceVector in, DeviceVector out, int rows) {
    device.multiply(false, !transposed, rows, outputs, inputs, in, weight.values(), false, out);
  }

  @Override
  void backward(
      DeviceVector in,
      DeviceVector dOut,
      @Nullable DeviceVector dIn,
      boolean accumulate,
      int rows) {
    FrozenProducts products = listener.get();
    if (products != null) {
      products.add(matrices, dOut, in, rows);
    } else if (transposed) {
      device.multiply(
          true, false, inputs, outputs, rows, in, dOut, weight.markWritten(), weight.gradient());
    } else {
      device.multiply(
          true, false, outputs, inputs, rows, dOut, in, weight.markWritten(), weight.gradient());
    }
    if (dIn != null) {
      device.multiply(
          false, transposed, rows, inputs, outputs, dOut, weight.values(), accumulate, dIn);
    }
  }
}
