package org.estafette.algorithm.model;

import java.util.function.Supplier;
import org.estafette.device.DeviceVector;
import org.estafette.device.FrozenMatrix;
import org.jspecify.annotations.Nullable;

/** A linear layer whose matrix stays as it is stored. */
final class FrozenLinear extends Linear {
  private final Supplier<FrozenMatrix> matrix;
  private final boolean transposed;

  /**
   * @param transposed whether the matrix is stored inputs × outputs
   */
  FrozenLinear(Supplier<FrozenMatrix> matrix, boolean transposed) {
    this.matrix = matrix;
    this.transposed = transposed;
  }

  @Override
  public void forward(DeviceVector in, DeviceVector out, int rows) {
    matrix.get().multiply(!transposed, rows, in, false, out);
  }

  @Override
  public boolean isTrained() {
    return false;
  }

  @Override
  void backward(
      DeviceVector in,
      DeviceVector dOut,
      @Nullable DeviceVector dIn,
      boolean accumulate,
      int rows) {
    if (dIn != null) {
      matrix.get().multiply(transposed, rows, dOut, accumulate, dIn);
    }
  }
}
