package org.estafette.algorithm.model;

import org.estafette.device.Device;
import org.estafette.device.DeviceVector;

/** A table that is among the parameters. */
record TrainedEmbedding(Device device, Weight table, int width) implements Embedding {
  @Override
  public void forward(DeviceVector indices, DeviceVector out, int rows) {
    device.decoder().lookup(out, indices, table.values(), rows, width);
  }

  @Override
  public void backward(DeviceVector indices, DeviceVector dOut, int rows) {
    if (!table.wantsGradient()) {
      return;
    }
    if (!table.markWritten()) {
      device.fill(table.gradient(), 0);
    }
    device.decoder().lookupBackward(table.gradient(), indices, dOut, rows, width);
  }
}
