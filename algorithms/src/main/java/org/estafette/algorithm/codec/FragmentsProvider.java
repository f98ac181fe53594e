package org.estafette.algorithm.codec;

import com.google.auto.service.AutoService;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.ref.Reference;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.device.CodecOps;
import org.estafette.kernel.BinQuantizer;
import org.estafette.kernel.BlockQuantizer;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.TensorSpec;
import org.jspecify.annotations.Nullable;

/**
 * Streaming DiLoCo (arXiv 2501.18512) as a codec: each push carries one fragment of the model, in
 * turn, and the answer carries the others' changes to it. Blocks are assigned to fragments
 * round-robin, so each fragment covers every layer. With {@link ErrorFeedback} a worker keeps its
 * own steps in the fragments that are not exchanged. If rounds take equally long, all workers
 * exchange the same fragment at about the same time.
 */
@AutoService(CodecProvider.class)
public final class FragmentsProvider implements CodecProvider {
  private static final Option<Integer> COUNT =
      Option.integer("fragments", 4, Range.within(1, 1000), "Number of fragments, sent in turn.");

  private static final Option<Integer> BITS =
      Option.integer("fragment-bits", 1, Range.within(1, 8), "Bits per element: 1, 2, 4 or 8.");

  private static final int HEADER_BYTES = 2 * Integer.BYTES + 1;

  @Override
  public MethodInfo methodInfo() {
    return MethodInfo.of("fragments", "One model fragment per push, quantized.", COUNT, BITS)
        .only(StrategyKind.ASYNC, StrategyKind.SYNC);
  }

  @Override
  public FeedbackUse feedback() {
    return FeedbackUse.NEEDED;
  }

  @Override
  public PushCodec create(Request request) {
    int bits = request.get(BITS);
    if (Integer.bitCount(bits) != 1) {
      throw new IllegalArgumentException("fragment-bits=" + bits + " (expected 1, 2, 4 or 8)");
    }
    return new Codec(request.kernels(), request.layout(), request.get(COUNT), bits);
  }

  @Override
  public Optional<PushCodec> createForAnswers(Request request) {
    return Optional.of(create(request));
  }

  /** Visits each block of a layout. */
  @FunctionalInterface
  private interface BlockAction {
    /**
     * @param number of the block, which decides its fragment
     * @param offset in bytes, of its first element
     */
    void on(long number, long offset, int elements);
  }

  private static void eachBlock(Layout layout, BlockAction action) {
    long number = 0;
    for (TensorSpec t : layout.tensors()) {
      for (long from = 0; from < t.size(); from += CodecOps.BLOCK) {
        int n = (int) Math.min(CodecOps.BLOCK, t.size() - from);
        action.on(number++, Float.BYTES * (t.offset() + from), n);
      }
    }
  }

  private static final class Codec extends KernelCodec {
    private final CodecOps kernels;
    private final Layout layout;
    private final int count;
    private final int bits;
    private final long maxBytes;
    private int turn;

    Codec(CodecOps kernels, Layout layout, int count, int bits) {
      this.kernels = kernels;
      this.layout = layout;
      this.count = count;
      this.bits = bits;
      long[] bytes = new long[count];
      eachBlock(
          layout, (number, offset, n) -> bytes[(int) (number % count)] += CodecOps.bytes(bits, n));
      this.maxBytes = HEADER_BYTES + Arrays.stream(bytes).max().orElseThrow();
    }

    @Override
    public long maxBytes() {
      return maxBytes;
    }

    @Override
    public void round(long number, double seconds) {
      turn = (int) Math.floorMod(number, count);
    }

    @Override
    long write(@Nullable Float32Vector error, Float32Vector push, long to) {
      MemorySegment head = MemorySegment.ofAddress(to).reinterpret(HEADER_BYTES);
      head.set(ValueLayout.JAVA_INT_UNALIGNED, 0, count);
      head.set(ValueLayout.JAVA_INT_UNALIGNED, 4, turn);
      head.set(ValueLayout.JAVA_BYTE, 8, (byte) bits);
      long at = to + HEADER_BYTES;
      long blocks = 0;
      for (TensorSpec t : layout.tensors()) {
        int first = Math.floorMod(turn - blocks, count);
        at += kernels.quantize(bits, count, first, error, push, t.offset(), t.size(), at);
        blocks += Math.ceilDiv(t.size(), CodecOps.BLOCK);
      }
      return at - to;
    }
  }

  @Override
  public void decode(MemorySegment from, Layout layout, Float32Vector into) {
    int count = from.get(ValueLayout.JAVA_INT_UNALIGNED, 0);
    int turn = from.get(ValueLayout.JAVA_INT_UNALIGNED, 4);
    int bits = from.get(ValueLayout.JAVA_BYTE, 8);
    if (count < 1
        || turn < 0
        || turn >= count
        || !(bits == 1 || bits == 2 || bits == 4 || bits == 8)) {
      throw new IllegalArgumentException(
          String.format(
              Locale.ROOT,
              "fragment=%d of %d with %d bits (expected a fragment index in range, and 1, 2, 4 or 8"
                  + " bits)",
              turn,
              count,
              bits));
    }
    into.fill(0);
    long[] at = {HEADER_BYTES};
    eachBlock(
        layout,
        (number, offset, n) -> {
          if (number % count == turn) {
            MemorySegment block = from.asSlice(at[0], CodecOps.bytes(bits, n));
            if (bits <= 2) {
              BinQuantizer.of(bits).decode(block, into.address() + offset, n);
            } else {
              BlockQuantizer.of(bits).unpack(block.address(), n, into.address() + offset);
            }
            at[0] += block.byteSize();
          }
        });
    if (at[0] != from.byteSize()) {
      throw new IllegalArgumentException("bytes=" + from.byteSize() + " (expected " + at[0] + ")");
    }
    Reference.reachabilityFence(into);
    Reference.reachabilityFence(from);
  }
}
