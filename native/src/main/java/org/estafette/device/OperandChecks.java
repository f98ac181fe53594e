package org.estafette.device;

import java.util.List;
import org.estafette.memory.StoredMatrix;

/** Operand sizes and argument checks shared by the implementations of {@link Device}. */
public final class OperandChecks {
  private OperandChecks() {}

  /** Checks the vector's length and returns its address. */
  public static long need(String name, DeviceVector v, long elements) {
    if (v.length() < elements) {
      throw tooShort(name, v, elements);
    }
    return v.address();
  }

  /** Checks that the vector has that many elements from an offset on, and returns their address. */
  static long need(String name, DeviceVector v, long offset, long elements) {
    return need(name, v, offset + elements) + Float.BYTES * offset;
  }

  private static IllegalArgumentException tooShort(String name, DeviceVector v, long elements) {
    return new IllegalArgumentException(
        name + ": length=" + v.length() + " (expected >= " + elements + ")");
  }

  /** Elements from the first to the last of a block whose rows are {@code width} apart. */
  public static long span(int rows, int columns, int width) {
    return rows == 0 || columns == 0 ? 0 : (rows - 1L) * width + columns;
  }

  /** Elements from the first row's first head to the last row's last one. */
  public static long headSpan(int rows, int rowWidth, int heads, int headWidth) {
    return (rows - 1L) * rowWidth + (long) heads * headWidth;
  }

  /** The rows of matrices that are to be used as one. */
  public static int stackedRows(List<StoredMatrix> parts) {
    List<Integer> columns = parts.stream().map(StoredMatrix::columns).distinct().toList();
    if (columns.size() != 1) {
      throw new IllegalArgumentException(
          "matrices of " + columns + " columns (expected one or more of the same width)");
    }
    return parts.stream().mapToInt(StoredMatrix::rows).reduce(0, Math::addExact);
  }
}
