package org.estafette.device;

import java.util.List;
import java.util.function.Consumer;
import org.estafette.memory.StoredMatrix;

/** A frozen matrix of which a device gets a copy for each operation. */
final class StreamedMatrix implements FrozenMatrix {
  private final Device device;
  private final List<StoredMatrix> parts;
  private final int rows;

  StreamedMatrix(Device device, List<StoredMatrix> parts) {
    this.device = device;
    this.parts = List.copyOf(parts);
    this.rows = OperandChecks.stackedRows(parts);
  }

  @Override
  public int rows() {
    return rows;
  }

  @Override
  public int columns() {
    return parts.getFirst().columns();
  }

  @Override
  public void multiply(
      boolean transposed, int count, DeviceVector in, boolean accumulate, DeviceVector out) {
    use(matrix -> matrix.multiply(transposed, count, in, accumulate, out));
  }

  @Override
  public void lookup(DeviceVector out, DeviceVector indices, int count) {
    use(matrix -> matrix.lookup(out, indices, count));
  }

  private void use(Consumer<FrozenMatrix> operation) {
    try (FrozenMatrix matrix = device.freeze(parts)) {
      operation.accept(matrix);
      // The copy must outlive the operation.
      device.synchronize();
    }
    parts.forEach(StoredMatrix::release);
  }

  @Override
  public void close() {}
}
