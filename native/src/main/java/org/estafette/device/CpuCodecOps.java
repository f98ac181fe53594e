package org.estafette.device;

import java.lang.ref.Reference;
import java.util.Objects;
import org.estafette.kernel.BinQuantizer;
import org.estafette.kernel.BlockQuantizer;
import org.estafette.kernel.KernelCall;
import org.estafette.kernel.OuterKernels;
import org.estafette.kernel.Piece;
import org.estafette.kernel.TopK;
import org.estafette.memory.Float32Vector;
import org.jspecify.annotations.Nullable;

/** Compression on the CPU. */
enum CpuCodecOps implements CodecOps {
  INSTANCE;

  @Override
  public long quantize(
      int bits,
      int every,
      int first,
      @Nullable Float32Vector error,
      Float32Vector x,
      long from,
      long length,
      long to) {
    double bytes =
        KernelCall.overElements(length)
            .split(address(error, from, length), error == null ? 0 : 1)
            .split(address(x, from, length))
            .with(to)
            .with(bits)
            .with(every)
            .with(first)
            .sum(this, CpuCodecOps::quantize);
    Reference.reachabilityFence(error);
    Reference.reachabilityFence(x);
    return (long) bytes;
  }

  private void quantize(Piece p) {
    long error = p.address();
    long x = p.address();
    long to = p.address();
    int bits = p.integer();
    int every = p.integer();
    int first = p.integer();
    for (long done = 0; done < p.size(); done += BLOCK) {
      long n = Math.min(BLOCK, p.size() - done);
      long e = error == 0 ? 0 : error + 4 * done;
      long block = x + 4 * done;
      long index = (p.from() + done) / BLOCK;
      if (index % every != first) {
        if (e != 0) {
          OuterKernels.best().axpy(e, block, n, 1);
        }
        OuterKernels.best().fill(block, n, 0);
        continue;
      }
      long at = to + CodecOps.bytes(bits, index / every * BLOCK);
      if (bits <= 2) {
        BinQuantizer.of(bits).encode(e, block, n, at);
      } else {
        BlockQuantizer.of(bits).encode(e, block, n, at);
      }
      p.add((double) CodecOps.bytes(bits, n));
    }
  }

  @Override
  public long sparsify(
      TopK top, @Nullable Float32Vector error, Float32Vector x, long from, long length, long to) {
    long bytes = top.encode(address(error, from, length), address(x, from, length), length, to);
    Reference.reachabilityFence(error);
    Reference.reachabilityFence(x);
    return bytes;
  }

  private static long address(@Nullable Float32Vector v, long from, long length) {
    return v == null
        ? 0
        : v.address() + Float.BYTES * Objects.checkFromIndexSize(from, length, v.length());
  }
}
