package org.estafette.algorithm.model;

import java.util.function.Supplier;
import org.estafette.device.DeviceVector;
import org.estafette.device.FrozenMatrix;

/** A table that stays as it is stored. */
record FrozenEmbedding(Supplier<FrozenMatrix> table) implements Embedding {
  @Override
  public void forward(DeviceVector indices, DeviceVector out, int rows) {
    table.get().lookup(out, indices, rows);
  }

  @Override
  public void backward(DeviceVector indices, DeviceVector dOut, int rows) {}
}
