package org.estafette.device.cuda;

import java.lang.foreign.MemorySegment;
import java.util.function.Consumer;
import org.estafette.device.CodecOps;
import org.estafette.kernel.TopK;
import org.estafette.memory.Float32Vector;
import org.jspecify.annotations.Nullable;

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

  private final GpuContext gpu;
  private int[] chosen = {};
  private boolean closed;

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
    if (closed) {
      return CodecOps.host().quantize(bits, every, first, error, x, from, length, to);
    }
    long at = to;
    try (Transfer piece = new Transfer(error, x)) {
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
            .and(n)
            .and(bits)
            .and(every)
            .and(firstHere)
            .run(bits <= 2 ? "encode_bins" : "encode_grid", Math.ceilDiv(n, BLOCK), 1, 1, WARP, 0);
        piece.stream.staging.download(piece.output, MemorySegment.ofAddress(at).reinterpret(bytes));
        piece.download(from + done, n);
        at += bytes;
      }
    }
    return at - to;
  }

  /** The GPU chooses the elements; the host writes their Rice code, which is sequential. */
  @Override
  public synchronized long sparsify(
      TopK top, @Nullable Float32Vector error, Float32Vector x, long from, long length, long to) {
    if (closed) {
      return CodecOps.host().sparsify(top, error, x, from, length, to);
    }
    int size = PIECE / top.section() * top.section();
    int chunk = top.chunk();
    int most = top.most(chunk);
    long at = to;
    try (Transfer piece = new Transfer(error, x)) {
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
            .and(n)
            .and(chunk)
            .and(most)
            .and(top.most(n - (chunks - 1) * chunk))
            .run("choose_largest", chunks, 1, 1, WARP, 0);
        piece.stream.staging.download(piece.output, table);
        at += top.encodeChosen(chosen, n, at);
        piece.stream.staging.upload(table, piece.output);
        piece.launch().and((long) entries).runOver("release_chosen", entries, false);
        piece.download(from + done, n);
      }
    }
    return at - to;
  }

  /**
   * Waits for a call in progress. Later ones use the CPU: a last push may follow the end of
   * training.
   */
  synchronized void close() {
    closed = true;
  }

  /** Copies pieces of the two vectors to the working space and back. */
  private final class Transfer implements AutoCloseable {
    final ThreadStream stream = gpu.threadStream();
    final long output = stream.scratch(16L * PIECE);
    private final @Nullable Mirror error;
    private final Mirror x;

    /** A vector of the host, and where its current piece is on the GPU. */
    private record Mirror(Float32Vector vector, long address, boolean pinned) {}

    Transfer(@Nullable Float32Vector error, Float32Vector x) {
      this.error = error == null ? null : mirror(error, output + 8L * PIECE);
      this.x = mirror(x, output + 12L * PIECE);
    }

    private Mirror mirror(Float32Vector vector, long address) {
      return new Mirror(vector, address, gpu.runtime.pinned().pin(gpu, vector, false));
    }

    /** Starts a launch with the parameters that all kernels begin with. */
    ThreadStream launch() {
      return stream.with(error == null ? 0 : error.address).and(x.address).and(output);
    }

    void upload(long from, int n) {
      each(m -> {
        MemorySegment part = m.vector.segment().asSlice(4 * from, 4L * n);
        if (m.pinned) {
          gpu.runtime.driver().copyToDevice(m.address, part.address(), 4L * n, stream.stream);
        } else {
          stream.staging.upload(part, m.address);
        }
      });
    }

    void download(long from, int n) {
      each(m -> {
        MemorySegment part = m.vector.segment().asSlice(4 * from, 4L * n);
        if (m.pinned) {
          gpu.runtime.driver().copyToHost(part.address(), m.address, 4L * n, stream.stream);
        } else {
          stream.staging.download(m.address, part);
        }
      });
    }

    private void each(Consumer<Mirror> action) {
      if (error != null) {
        action.accept(error);
      }
      action.accept(x);
    }

    @Override
    public void close() {
      stream.synchronize();
      each(m -> {
        if (m.pinned) {
          gpu.runtime.pinned().copied(gpu, m.vector);
        }
      });
    }
  }
}
