package org.estafette.device.cuda;

import java.lang.foreign.MemorySegment;
import org.estafette.device.CodecOps;
import org.estafette.device.DeviceMemoryException;
import org.estafette.kernel.TopK;
import org.estafette.memory.Float32Vector;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compression on a GPU. Vectors pass through the calling thread's working space in pieces, so a
 * large model needs no more of the GPU's memory than a small one.
 */
final class CudaCodecOps implements CodecOps {
  /**
   * Elements of a piece. Its errors, its elements and 8 bytes of output for each fit the working
   * space.
   */
  private static final int PIECE = 1 << 20;

  private static final int WARP = 32;
  private static final Logger LOG = LoggerFactory.getLogger(CudaCodecOps.class);

  private final GpuContext gpu;
  private int[] chosen = {};
  private boolean useCpu;

  CudaCodecOps(GpuContext gpu) {
    this.gpu = gpu;
  }

  @Override
  public synchronized long quantize(
      int bits,
      int every,
      int first,
      @Nullable Float32Vector error,
      Float32Vector x,
      long from,
      long length,
      long to) {
    if (!usable()) {
      return CodecOps.host().quantize(bits, every, first, error, x, from, length, to);
    }
    long at = to;
    Transfer piece = new Transfer(error, x);
    for (long done = 0; done < length; done += PIECE) {
      int n = (int) Math.min(PIECE, length - done);
      int firstHere = Math.floorMod(first - done / BLOCK, every);
      long bytes = 0;
      for (long start = (long) firstHere * BLOCK; start < n; start += (long) every * BLOCK) {
        bytes += CodecOps.bytes(bits, Math.min(BLOCK, n - start));
      }
      piece.upload(from + done, n);
      piece
          .launch()
          .and(n, bits, every)
          .and(firstHere)
          .run(bits <= 2 ? "encode_bins" : "encode_grid", Math.ceilDiv(n, BLOCK), 1, 1, WARP, 0);
      piece.stream.staging.download(piece.output, MemorySegment.ofAddress(at).reinterpret(bytes));
      piece.download(from + done, n);
      at += bytes;
    }
    return at - to;
  }

  /** The GPU chooses the elements; the host writes their Rice code, which is sequential. */
  @Override
  public synchronized long sparsify(
      TopK top, @Nullable Float32Vector error, Float32Vector x, long from, long length, long to) {
    if (!usable()) {
      return CodecOps.host().sparsify(top, error, x, from, length, to);
    }
    // Whole chunks, so that there are no more entries than a piece has elements.
    int size = PIECE / top.section() * top.section();
    int chunk = top.chunk();
    int most = top.most(chunk);
    long at = to;
    Transfer piece = new Transfer(error, x);
    for (long done = 0; done < length; done += size) {
      int n = (int) Math.min(size, length - done);
      int chunks = Math.ceilDiv(n, chunk);
      int entries = chunks * most;
      if (chosen.length < 2 * entries) {
        chosen = new int[2 * entries];
      }
      MemorySegment table = MemorySegment.ofArray(chosen).asSlice(0, 8L * entries);
      piece.upload(from + done, n);
      piece
          .launch()
          .and(n, chunk, most)
          .and(top.most(n - (chunks - 1) * chunk))
          .run("choose_largest", chunks, 1, 1, WARP, 0);
      piece.stream.staging.download(piece.output, table);
      at += top.encodeChosen(chosen, n, at);
      piece.stream.staging.upload(table, piece.output);
      piece.launch().and((long) entries).runOver("release_chosen", entries, false);
      piece.download(from + done, n);
    }
    return at - to;
  }

  /**
   * Waits for a call in progress. Later ones use the CPU: a last push may follow the end of
   * training.
   */
  synchronized void close() {
    useCpu = true;
  }

  /** Whether the calling thread has its working space. The model may have left no room for it. */
  private boolean usable() {
    if (!useCpu) {
      try {
        gpu.threadStream();
      } catch (DeviceMemoryException e) {
        useCpu = true;
        LOG.warn("compressing on the CPU from now on: {}", e.getMessage());
      }
    }
    return !useCpu;
  }

  /**
   * Copies pieces of the two vectors to the working space and back. They are not pinned, which
   * would displace the trainers' vectors.
   */
  private final class Transfer {
    final ThreadStream stream = gpu.threadStream();
    final long output = stream.scratch(16L * PIECE);
    private final long errorOnGpu = output + 8L * PIECE;
    private final long xOnGpu = output + 12L * PIECE;
    private final @Nullable Float32Vector error;
    private final Float32Vector x;

    Transfer(@Nullable Float32Vector error, Float32Vector x) {
      this.error = error;
      this.x = x;
    }

    /** Starts a launch with the parameters that all kernels begin with. */
    ThreadStream launch() {
      return stream.with(error == null ? 0 : errorOnGpu).and(xOnGpu).and(output);
    }

    void upload(long from, int n) {
      if (error != null) {
        stream.staging.upload(error.segment().asSlice(4 * from, 4L * n), errorOnGpu);
      }
      stream.staging.upload(x.segment().asSlice(4 * from, 4L * n), xOnGpu);
    }

    void download(long from, int n) {
      if (error != null) {
        stream.staging.download(errorOnGpu, error.segment().asSlice(4 * from, 4L * n));
      }
      stream.staging.download(xOnGpu, x.segment().asSlice(4 * from, 4L * n));
    }
  }
}
