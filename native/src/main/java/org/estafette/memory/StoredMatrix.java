package org.estafette.memory;

import java.lang.foreign.MemorySegment;
import java.lang.ref.Reference;
import java.util.Locale;
import org.estafette.kernel.WeightFormat;
import org.estafette.kernel.WeightKernels;

/**
 * A matrix that is only read, in the format in which it is stored. It is row-major and dense.
 *
 * @param bytes off the heap, usually mapped from a file; they need no alignment
 */
public record StoredMatrix(MemorySegment bytes, int rows, int columns, WeightFormat format) {
  /**
   * @throws IllegalArgumentException if the bytes are on the heap, or of another size
   */
  public StoredMatrix {
    long expected = rows * format.bytes(columns);
    if (!bytes.isNative() || bytes.byteSize() != expected) {
      throw new IllegalArgumentException(
          String.format(
              Locale.ROOT,
              "%s for %d × %d weights in %s (expected %d bytes off the heap)",
              bytes,
              rows,
              columns,
              format,
              expected));
    }
  }

  /** The columns of a tensor as a matrix: its last dimension. */
  public static int columnsOf(TensorSpec tensor) {
    return tensor.shape().isEmpty() ? 1 : tensor.shape().getLast();
  }

  /** The rows of a tensor as a matrix; a vector has one. */
  public static int rowsOf(TensorSpec tensor) {
    return Math.toIntExact(tensor.size() / columnsOf(tensor));
  }

  public long size() {
    return (long) rows * columns;
  }

  /** The address of a weight that begins a block. */
  public long address(int row, int column) {
    return bytes.address() + row * format.bytes(columns) + format.bytes(column);
  }

  /** Some consecutive rows, without a copy. */
  public StoredMatrix rows(int first, int count) {
    long row = format.bytes(columns);
    return new StoredMatrix(bytes.asSlice(first * row, count * row), count, columns, format);
  }

  /**
   * Takes its pages out of this process's memory if it is mapped from a file. It stays valid: they
   * come back when they are read.
   */
  public void release() {
    if (bytes.isMapped()) {
      bytes.unload();
    }
  }

  public void widenInto(Float32Vector target) {
    if (target.length() < size()) {
      throw new IllegalArgumentException(
          "target of length=" + target.length() + " (expected at least " + size() + ")");
    }
    for (int r = 0; r < rows; r++) {
      WeightKernels.widen(format, address(r, 0), target.address() + 4L * r * columns, columns);
    }
    Reference.reachabilityFence(target);
    Reference.reachabilityFence(bytes);
  }
}
