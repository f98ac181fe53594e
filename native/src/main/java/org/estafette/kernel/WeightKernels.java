package org.estafette.kernel;

import java.lang.foreign.MemorySegment;

/**
 * Kernels for weights in a {@link WeightFormat}, at absolute addresses that need no alignment.
 * Counts are whole blocks. They run on the calling thread, and no result depends on how a matrix is
 * divided among calls.
 */
public final class WeightKernels {
  static final boolean VECTORIZED =
      VectorModule.refusal().isEmpty() && WeightKernelsVector.supported();

  private static final boolean INTERLEAVED = VECTORIZED && WeightKernelsVector.interleaves();

  private WeightKernels() {}

  public static void widen(WeightFormat format, long from, long to, int n) {
    int done = whole(n);
    if (format == WeightFormat.FLOAT32) {
      copy(from, to, 4L * n);
      return;
    } else if (done > 0) {
      switch (format) {
        case BFLOAT16 -> WeightKernelsVector.widenBfloat16(from, to, done);
        case FLOAT16 -> WeightKernelsVector.widenFloat16(from, to, done);
        case Q8_0 -> WeightKernelsVector.widenQ8(from, to, done);
        default -> WeightKernelsVector.widenQ4(from, to, done);
      }
    }
    WeightKernelsScalar.widen(format, from + format.bytes(done), to + 4L * done, n - done);
  }

  /** Writes n weights as bfloat16, rounded to the nearest. */
  public static void toBfloat16(WeightFormat format, long from, long to, int n) {
    int done = whole(n);
    if (format == WeightFormat.BFLOAT16) {
      copy(from, to, 2L * n);
      return;
    } else if (done > 0) {
      switch (format) {
        case FLOAT32 -> Bfloat16Vector.narrow(from, to, done);
        case FLOAT16 -> WeightKernelsVector.narrowFloat16(from, to, done);
        case Q8_0 -> WeightKernelsVector.narrowQ8(from, to, done);
        default -> WeightKernelsVector.narrowQ4(from, to, done);
      }
    }
    WeightKernelsScalar.toBfloat16(format, from + format.bytes(done), to + 2L * done, n - done);
  }

  /** Stores n finite float32 weights in the format; blocks as {@link WeightQuantizer} does. */
  public static void store(WeightFormat format, long from, long to, int n) {
    if (format == WeightFormat.BFLOAT16) {
      toBfloat16(WeightFormat.FLOAT32, from, to, n);
    } else if (format == WeightFormat.Q8_0 && whole(n) == n && n > 0) {
      WeightKernelsVector.storeQ8(from, to, n);
    } else if (format == WeightFormat.Q4_0 && whole(n) == n && n > 0) {
      WeightKernelsVector.storeQ4(from, to, n);
    } else {
      WeightKernelsScalar.store(format, from, to, n);
    }
  }

  /**
   * The address of n floats in the order in which {@link #dotRows} takes them for a format: that of
   * x, or that of the room after writing them there.
   */
  static long arrange(WeightFormat format, long x, int n, long room) {
    if (format != WeightFormat.Q8_0 || !INTERLEAVED) {
      return x;
    }
    WeightKernelsVector.interleave(x, room, n);
    return room;
  }

  /**
   * out[r] = W[r]·x, for each row r of the dense matrix W; x and out are float32.
   *
   * @param x as {@link #arrange} returns it
   */
  static void dotRows(WeightFormat format, long weights, int rows, int columns, long x, long out) {
    if (format == WeightFormat.Q8_0 && INTERLEAVED) {
      WeightKernelsVector.dotRowsQ8(weights, rows, x, columns, out);
      return;
    }
    int done = whole(columns);
    if (done == 0) {
      WeightKernelsScalar.dotRows(format, weights, rows, columns, x, out);
      return;
    }
    long stride = format.bytes(columns);
    long rest = format.bytes(done);
    for (int r = 0; r < rows; r++) {
      long row = weights + r * stride;
      float sum =
          switch (format) {
            case FLOAT32 -> WeightKernelsVector.dotFloat32(row, x, done);
            case BFLOAT16 -> WeightKernelsVector.dotBfloat16(row, x, done);
            case FLOAT16 -> WeightKernelsVector.dotFloat16(row, x, done);
            case Q8_0 -> WeightKernelsVector.dotQ8(row, x, done);
            case Q4_0 -> WeightKernelsVector.dotQ4(row, x, done);
          };
      if (done < columns) {
        sum += WeightKernelsScalar.dot(format, row + rest, x + 4L * done, columns - done);
      }
      WeightKernelsScalar.set(out + 4L * r, sum);
    }
  }

  /**
   * out = Σ x[r]·W[r], over the rows r of W; x and out are float32.
   *
   * @param stride bytes from one row to the next
   */
  static void sumRows(
      WeightFormat format, long weights, long stride, int rows, int columns, long x, long out) {
    int done = whole(columns);
    if (done == 0) {
      WeightKernelsScalar.sumRows(format, weights, stride, rows, columns, x, out);
      return;
    }
    WeightKernelsVector.clear(out, done);
    for (int r = 0; r < rows; r++) {
      long row = weights + r * stride;
      float factor = WeightKernelsScalar.get(x + 4L * r);
      switch (format) {
        case FLOAT32 -> WeightKernelsVector.addFloat32(row, factor, out, done);
        case BFLOAT16 -> WeightKernelsVector.addBfloat16(row, factor, out, done);
        case FLOAT16 -> WeightKernelsVector.addFloat16(row, factor, out, done);
        case Q8_0 -> WeightKernelsVector.addQ8(row, factor, out, done);
        case Q4_0 -> WeightKernelsVector.addQ4(row, factor, out, done);
      }
    }
    WeightKernelsScalar.sumRows(
        format, weights + format.bytes(done), stride, rows, columns - done, x, out + 4L * done);
  }

  /** How many of n weights the vector loops take. */
  private static int whole(int n) {
    return VECTORIZED ? n & -WeightQuantizer.BLOCK : 0;
  }

  private static void copy(long from, long to, long bytes) {
    MemorySegment.copy(RawMemory.ALL, from, RawMemory.ALL, to, bytes);
  }
}
