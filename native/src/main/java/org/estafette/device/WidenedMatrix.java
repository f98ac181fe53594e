package org.estafette.device;

import java.util.List;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.StoredMatrix;

/** A frozen matrix as a copy in float32, for devices that know no other format. */
record WidenedMatrix(Device device, DeviceArena arena, int rows, int columns)
    implements FrozenMatrix {
  static WidenedMatrix of(Device device, List<StoredMatrix> parts) {
    int rows = OperandChecks.stackedRows(parts);
    int columns = parts.getFirst().columns();
    DeviceArena arena = device.allocate("a frozen matrix", (long) rows * columns);
    long at = 0;
    for (StoredMatrix part : parts) {
      Float32Vector wide = Float32Vector.allocate(part.size());
      part.widenInto(wide);
      device.upload(wide, arena.all().slice(at, part.size()));
      at += part.size();
    }
    return new WidenedMatrix(device, arena, rows, columns);
  }

  @Override
  public void multiply(
      boolean transposed, int count, DeviceVector in, boolean accumulate, DeviceVector out) {
    int n = transposed ? rows : columns;
    int k = transposed ? columns : rows;
    device.multiply(false, transposed, count, n, k, in, arena.all(), accumulate, out);
  }

  @Override
  public void lookup(DeviceVector out, DeviceVector indices, int count) {
    device.decoder().lookup(out, indices, arena.all(), count, columns);
  }

  @Override
  public void close() {
    arena.close();
  }
}
