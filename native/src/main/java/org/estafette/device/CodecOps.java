package org.estafette.device;

import org.estafette.kernel.BinQuantizer;
import org.estafette.kernel.BlockQuantizer;
import org.estafette.kernel.TopK;
import org.estafette.memory.Float32Vector;
import org.jspecify.annotations.Nullable;

/**
 * Compression of a part of a vector x with error feedback: e ← e + x, x ← C(e), e ← e − x. Without
 * an error vector, x ← C(x). All devices give the same bits.
 *
 * <p>Vectors and bytes are in host memory, because errors must outlive a worker's process. x must
 * be finite. Threads may call at the same time if they share no vector and no {@link TopK}.
 */
public interface CodecOps {
  /** Elements that {@link #quantize} sends or holds back together. */
  int BLOCK = BinQuantizer.BLOCK;

  static CodecOps host() {
    return CpuCodecOps.INSTANCE;
  }

  /** Bytes that {@link #quantize} writes for this number of sent elements. */
  static long bytes(int bits, long elements) {
    return bits <= 2
        ? BinQuantizer.of(bits).bytes(elements)
        : BlockQuantizer.of(bits).packedBytes(elements);
  }

  /**
   * Rounds the blocks {@code first}, {@code first + every}, … of the part. The others are held
   * back: C maps them to zero.
   *
   * @param bits 1 or 2 ({@link BinQuantizer}), 4 or 8 ({@link BlockQuantizer#encode})
   * @param first less than {@code every}
   * @param from first element of the part
   * @param to address for the bytes
   * @return bytes written
   */
  long quantize(
      int bits,
      int every,
      int first,
      @Nullable Float32Vector error,
      Float32Vector x,
      long from,
      long length,
      long to);

  /**
   * Keeps the largest elements of the part.
   *
   * @param from first element of the part
   * @param to address of {@link TopK#maxBytes} bytes
   * @return bytes written
   */
  long sparsify(
      TopK top, @Nullable Float32Vector error, Float32Vector x, long from, long length, long to);
}
