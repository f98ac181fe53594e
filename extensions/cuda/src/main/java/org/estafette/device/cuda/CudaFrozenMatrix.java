package org.estafette.device.cuda;

import java.util.ArrayList;
import java.util.List;
import org.estafette.device.DeviceVector;
import org.estafette.device.FrozenMatrix;
import org.estafette.device.OperandChecks;
import org.estafette.kernel.WeightFormat;
import org.estafette.memory.StoredMatrix;
import org.estafette.notice.Texts;

/**
 * A frozen matrix on a GPU, in the formats in which it is stored. cuBLAS reads it in place if that
 * is the format of the products. Otherwise one slab of rows after another is unpacked into the
 * calling thread's working space.
 */
final class CudaFrozenMatrix implements FrozenMatrix {
  /** The most elements that are unpacked at a time. */
  private static final long SLAB = ThreadStream.SCRATCH / Float.BYTES;

  /** The most elements that cuBLAS, whose sizes are ints, reads in one call. */
  private static final long SLAB_IN_PLACE = 1L << 30;

  /** Slabs have a multiple of so many rows, so that the tensor cores get aligned operands. */
  private static final int SLAB_ROWS = 128;

  private static final int ALIGNMENT = 256;
  private static final int WARPS = GpuContext.BLOCK / 32;

  private final GpuContext gpu;
  private final int rows;
  private final int columns;
  private final Run[] runs;
  private final CudaArena arena;
  private final boolean inPlace;
  private final int slabRows;

  /**
   * Consecutive rows of one format.
   *
   * @param offset in bytes from the start of the arena
   */
  private record Run(WeightFormat format, int first, int rows, long offset) {
    /** The format's number in frozen.cu. */
    int code() {
      return switch (format) {
        case FLOAT32 -> 0;
        case BFLOAT16 -> 1;
        case FLOAT16 -> 2;
        case Q8_0 -> 3;
        case Q4_0 -> 4;
      };
    }
  }

  CudaFrozenMatrix(GpuContext gpu, List<StoredMatrix> parts) {
    this.gpu = gpu;
    this.rows = OperandChecks.stackedRows(parts);
    this.columns = parts.getFirst().columns();
    List<Run> all = new ArrayList<>();
    long[] offsets = new long[parts.size()];
    long end = 0;
    int row = 0;
    for (int i = 0; i < offsets.length; i++) {
      StoredMatrix part = parts.get(i);
      if (i > 0 && all.getLast().format() == part.format()) {
        Run last = all.removeLast();
        all.add(new Run(last.format(), last.first(), last.rows() + part.rows(), last.offset()));
      } else {
        end = Math.ceilDiv(end, ALIGNMENT) * ALIGNMENT;
        all.add(new Run(part.format(), row, part.rows(), end));
      }
      offsets[i] = end;
      end += part.bytes().byteSize();
      row += part.rows();
    }
    this.runs = all.toArray(Run[]::new);
    WeightFormat ofProducts = gpu.mixed ? WeightFormat.BFLOAT16 : WeightFormat.FLOAT32;
    this.inPlace = runs.length == 1 && runs[0].format() == ofProducts;
    long fitting = Math.max(1, (inPlace ? SLAB_IN_PLACE : SLAB) / Math.max(1, columns));
    this.slabRows = (int) (fitting < SLAB_ROWS ? fitting : fitting / SLAB_ROWS * SLAB_ROWS);
    String purpose = Texts.format("a frozen matrix of %,d × %,d", rows, columns);
    this.arena = gpu.allocateUnconverted(purpose, end);
    try {
      ThreadStream stream = gpu.threadStream();
      for (int i = 0; i < offsets.length; i++) {
        stream.staging.upload(parts.get(i).bytes(), arena.all().address() + offsets[i]);
      }
      // The streams of other threads do not wait for this one.
      stream.synchronize();
    } catch (RuntimeException e) {
      arena.close();
      throw e;
    }
  }

  @Override
  public int rows() {
    return rows;
  }

  @Override
  public int columns() {
    return columns;
  }

  @Override
  public void multiply(
      boolean transposed, int count, DeviceVector in, boolean accumulate, DeviceVector out) {
    if (transposed && count == 1) {
      dotRows(in, accumulate, out);
      return;
    }
    boolean mixed = gpu.mixed;
    int inWidth = transposed ? columns : rows;
    int outWidth = transposed ? rows : columns;
    long size = (long) count * outWidth;
    // Sums over several slabs are not rounded in between.
    boolean bfloatResult = mixed && !accumulate && (transposed || rows <= slabRows);
    long left = gpu.input(mixed, "in", in, (long) count * inWidth);
    long to =
        accumulate ? gpu.floatInput("out", out, size) : gpu.output(bfloatResult, "out", out, size);
    for (int first = 0, n; first < rows && count > 0; first += n) {
      n = Math.min(slabRows, rows - first);
      long slab = inPlace ? address(runs[0], first) : unpack(first, n);
      // A slab of Wᵀ gives some columns of the result. A slab of W takes some columns of the input.
      long a = transposed ? left : left + first * bytes(mixed);
      long c = transposed ? to + first * bytes(bfloatResult) : to;
      float beta = accumulate || (!transposed && first > 0) ? 1 : 0;
      gpu.multiplyBlocks(
          false,
          transposed,
          count,
          transposed ? n : columns,
          transposed ? columns : n,
          a,
          inWidth,
          slab,
          columns,
          mixed,
          beta,
          c,
          outWidth,
          bfloatResult);
    }
    gpu.wrote(bfloatResult, out, size);
  }

  /** With one row the time goes into reading the weights, so they are not unpacked first. */
  private void dotRows(DeviceVector in, boolean accumulate, DeviceVector out) {
    long x = gpu.floatInput("in", in, columns);
    long to = accumulate ? gpu.floatInput("out", out, rows) : gpu.floatOutput("out", out, rows);
    for (Run run : runs) {
      int blocks = Math.clamp(Math.ceilDiv(run.rows(), WARPS), 1, 16 * gpu.multiprocessors);
      gpu.threadStream()
          .with(to + 4L * run.first())
          .and(address(run, run.first()))
          .and(run.code())
          .and(x)
          .and(run.rows(), columns)
          .and(accumulate)
          .and(columns % 4 == 0 && GpuContext.wide(x))
          .run("frozen_dot_rows", blocks, 1, 1, GpuContext.BLOCK, 0);
    }
    gpu.wroteFloat(out, rows);
  }

  /** Writes some rows to the working space in the format of the products, and returns where. */
  private long unpack(int first, int count) {
    ThreadStream stream = gpu.threadStream();
    long rowBytes = columns * bytes(gpu.mixed);
    long slab = stream.scratch(count * rowBytes);
    boolean wide = columns % 4 == 0;
    for (Run run : runs) {
      int from = Math.max(first, run.first());
      long n = (long) (Math.min(first + count, run.first() + run.rows()) - from) * columns;
      if (n > 0) {
        stream
            .with(slab + (from - first) * rowBytes)
            .and(address(run, from))
            .and(run.code())
            .and(n)
            .and(wide)
            .runOver(gpu.mixed ? "frozen_unpack_b" : "frozen_unpack_f", n, wide);
      }
    }
    return slab;
  }

  @Override
  public void lookup(DeviceVector out, DeviceVector indices, int count) {
    long n = (long) count * columns;
    long which = gpu.floatInput("indices", indices, count);
    long to = gpu.floatOutput("out", out, n);
    boolean wide = columns % 4 == 0 && GpuContext.wide(to);
    for (Run run : runs) {
      gpu.threadStream()
          .with(to, which)
          .and(address(run, run.first()))
          .and(run.code(), run.first(), run.rows())
          .and(n)
          .and(columns)
          .and(wide)
          .runOver("frozen_lookup", n, wide);
    }
    gpu.wroteFloat(out, n);
  }

  private long address(Run run, int row) {
    return arena.all().address() + run.offset() + (row - run.first()) * run.format().bytes(columns);
  }

  private static long bytes(boolean bfloat16) {
    return bfloat16 ? Short.BYTES : Float.BYTES;
  }

  @Override
  public void close() {
    arena.close();
  }
}
