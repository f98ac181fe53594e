package org.estafette.device;

import java.lang.ref.Reference;
import java.util.Objects;
import org.estafette.kernel.BinQuantizer;
import org.estafette.kernel.BlockQuantizer;
import org.estafette.kernel.OuterKernels;
import org.estafette.kernel.TopK;
import org.estafette.memory.Float32Vector;
import org.jspecify.annotations.Nullable;

/** Compression on the calling thread. */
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
    long at = to;
    for (long done = 0; done < length; done += BLOCK) {
      long n = Math.min(BLOCK, length - done);
      long e = address(error, from + done, n);
      long block = address(x, from + done, n);
      if (done / BLOCK % every != first) {
        if (e != 0) {
          OuterKernels.best().axpy(e, block, n, 1);
        }
        OuterKernels.best().fill(block, n, 0);
        continue;
      }
      if (bits <= 2) {
        BinQuantizer.of(bits).encode(e, block, n, at);
      } else {
        BlockQuantizer.of(bits).encode(e, block, n, at);
      }
      at += CodecOps.bytes(bits, n);
    }
    Reference.reachabilityFence(error);
    Reference.reachabilityFence(x);
    return at - to;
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
