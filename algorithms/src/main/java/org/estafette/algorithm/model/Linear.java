package org.estafette.algorithm.model;

import org.estafette.device.DeviceVector;
import org.jspecify.annotations.Nullable;

/** A linear layer without its bias: out = in·Wᵀ. It hides whether W is trained or frozen. */
public abstract class Linear {
  Linear() {}

  /** Overwrites {@code out}, rows × outputs. */
  public abstract void forward(DeviceVector in, DeviceVector out, int rows);

  /** Whether it has parameters, whose gradient needs the input. */
  public boolean isTrained() {
    return true;
  }

  /**
   * Adds to the gradients of its parameters, for the rows of the latest forward pass.
   *
   * @param in only read if the layer {@link #isTrained}
   * @param dIn overwritten; null if it is not needed. It may be {@code in} if the layer consists of
   *     one matrix
   */
  public final void backward(
      DeviceVector in, DeviceVector dOut, @Nullable DeviceVector dIn, int rows) {
    backward(in, dOut, dIn, false, rows);
  }

  /**
   * @param accumulate whether dIn += …
   */
  abstract void backward(
      DeviceVector in, DeviceVector dOut, @Nullable DeviceVector dIn, boolean accumulate, int rows);
}
