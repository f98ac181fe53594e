package org.estafette.kernel;

/**
 * The right operand of a product: one or more stored matrices of equal width, the rows of each
 * below those of the one before. Each has a format of its own.
 */
public final class WeightRows {
  private final WeightFormat[] formats;
  private final long[] addresses;
  private final long[] strides;

  /** The first row of each part, and the number of all rows. */
  private final int[] starts;

  /** Has room for so many parts, which are then {@linkplain #set set} in order. */
  public WeightRows(int parts) {
    formats = new WeightFormat[parts];
    addresses = new long[parts];
    strides = new long[parts];
    starts = new int[parts + 1];
  }

  /**
   * Sets a part.
   *
   * @param width elements from one of its rows to the next
   */
  public void set(int part, WeightFormat format, long address, int rows, int width) {
    formats[part] = format;
    addresses[part] = address;
    strides[part] = format.bytes(width);
    starts[part + 1] = starts[part] + rows;
  }

  /** Writes the first columns of a row as float32. */
  public void widen(int row, long to, int columns) {
    int part = partOf(row);
    WeightKernels.widen(formats[part], address(part, row, 0), to, columns);
  }

  /** Columns that are stored together. */
  int block() {
    int block = 1;
    for (WeightFormat format : formats) {
      block = Math.max(block, format.block());
    }
    return block;
  }

  /** Whether this is one aligned float32 matrix, which a library can read where it is. */
  boolean isPlain() {
    return formats.length == 1
        && formats[0] == WeightFormat.FLOAT32
        && addresses[0] % Float.BYTES == 0;
  }

  /** Whether the library can read a part where it is. */
  boolean isOperand(int part, TileGemm gemm) {
    return gemm.reads(formats[part]) && addresses[part] % gemm.elementBytes() == 0;
  }

  int parts() {
    return formats.length;
  }

  int partOf(int row) {
    int part = 0;
    while (row >= starts[part + 1]) {
      part++;
    }
    return part;
  }

  /** The row after a part's last. */
  int end(int part) {
    return starts[part + 1];
  }

  WeightFormat format(int part) {
    return formats[part];
  }

  /** Bytes from one row to the next. */
  long stride(int part) {
    return strides[part];
  }

  long address(int part, int row, int column) {
    return addresses[part] + (row - starts[part]) * strides[part] + formats[part].bytes(column);
  }

  /** Writes a block as an operand whose rows are {@code ld} elements apart. */
  void convert(TileGemm gemm, int row, int column, int rows, int columns, long to, int ld) {
    long line = (long) ld * gemm.elementBytes();
    for (int r = row; r < row + rows; ) {
      int part = partOf(r);
      long from = address(part, r, column);
      for (int end = Math.min(row + rows, end(part)); r < end; r++, from += strides[part]) {
        gemm.convert(formats[part], from, to + (r - row) * line, columns);
      }
    }
  }
}
