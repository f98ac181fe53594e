package org.estafette.algorithm.codec;

import com.google.auto.service.AutoService;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Optional;
import java.util.stream.IntStream;
import org.estafette.algorithm.Level;
import org.estafette.algorithm.PushPart;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.device.CodecOps;
import org.estafette.memory.Blocks;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.PackedVector;
import org.estafette.memory.TensorSpec;
import org.estafette.notice.Require;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * Streaming DiLoCo (arXiv 2501.18512) as a codec: each push carries one fragment of the model, in
 * turn, and the answer carries the others' changes to it. Blocks are assigned to fragments
 * round-robin, so each fragment covers every layer. With {@link ErrorFeedback} a worker keeps its
 * own steps in the fragments that are not exchanged. If rounds take equally long, all workers
 * exchange the same fragment at about the same time.
 */
@AutoService(CodecProvider.class)
public final class FragmentsProvider implements PackedProvider {
  private static final Option<Integer> COUNT =
      Option.integer(
          "fragments", 4, Range.within(1, PushPart.MOST), "Number of fragments, sent in turn.");

  private static final Option<Integer> BITS =
      Option.integer("fragment-bits", 1, Range.within(1, 8), "Bits per element: 1, 2, 4 or 8.");

  private static final String NAME = "fragments";
  private static final int HEADER_BYTES = 2 * Integer.BYTES + 1;

  @Override
  public MethodInfo methodInfo() {
    return MethodInfo.of(NAME, "One model fragment per push, quantized.", COUNT, BITS)
        .only(StrategyKind.ASYNC, StrategyKind.SYNC);
  }

  @Override
  public FeedbackUse feedback() {
    return FeedbackUse.NEEDED;
  }

  @Override
  public PushCodec create(Request request) {
    int bits = request.get(BITS);
    Require.argument(Integer.bitCount(bits) == 1, "fragment-bits=%s (expected 1, 2, 4 or 8)", bits);
    return new Codec(request.kernels(), request.layout(), request.get(COUNT), bits);
  }

  @Override
  public Optional<PushCodec> createForAnswers(Request request) {
    return Optional.of(create(request));
  }

  static PushCodec codec(Request request, Level level) {
    return new Codec(request.kernels(), request.layout(), level.fragments(), level.bits());
  }

  /** The level of encoded bytes; null unless they are a fragment. */
  static @Nullable Level levelOf(EncodedVector.Payload payload) {
    return payload.encoding().codec().equals(NAME)
        ? new Level(
            payload.segment().get(ValueLayout.JAVA_BYTE, 8),
            payload.segment().get(ValueLayout.JAVA_INT_UNALIGNED, 0))
        : null;
  }

  /** The level of a codec; null unless it is of this kind. */
  static @Nullable Level levelOf(PushCodec codec) {
    return codec instanceof Codec own ? new Level(own.bits, own.count) : null;
  }

  /** The part that a codec sends next; null unless it sends fragments. */
  static @Nullable PushPart partOf(PushCodec codec) {
    return codec instanceof Codec own && own.count > 1
        ? new PushPart(own.turn, own.count, false)
        : null;
  }

  private static final class Codec extends KernelCodec implements Packing.Source {
    private final Blocks all;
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
      this.all = Blocks.of(layout);
      this.maxBytes =
          HEADER_BYTES
              + IntStream.range(0, count)
                  .mapToLong(i -> PackedVector.bytes(all.fragment(i, count), bits))
                  .max()
                  .orElseThrow();
    }

    @Override
    public long maxBytes() {
      return maxBytes;
    }

    @Override
    public void round(long number, double seconds) {
      turn = Math.floorMod(number, count);
    }

    private MemorySegment header() {
      MemorySegment head = MemorySegment.ofArray(new byte[HEADER_BYTES]);
      head.set(ValueLayout.JAVA_INT_UNALIGNED, 0, count);
      head.set(ValueLayout.JAVA_INT_UNALIGNED, 4, turn);
      head.set(ValueLayout.JAVA_BYTE, 8, (byte) bits);
      return head;
    }

    @Override
    public @Nullable Packing packing() {
      return kernels.equals(CodecOps.host())
          ? new Packing(header(), all.fragment(turn, count), bits, null)
          : null;
    }

    @Override
    long write(@Nullable Float32Vector error, Float32Vector push, long to) {
      MemorySegment.ofAddress(to).reinterpret(HEADER_BYTES).copyFrom(header());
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
  public PackedVector view(MemorySegment from, Layout layout) {
    int count = from.get(ValueLayout.JAVA_INT_UNALIGNED, 0);
    int turn = from.get(ValueLayout.JAVA_INT_UNALIGNED, 4);
    int bits = from.get(ValueLayout.JAVA_BYTE, 8);
    if (count > PushPart.MOST
        || turn < 0
        || turn >= count
        || !(bits == 1 || bits == 2 || bits == 4 || bits == 8)) {
      throw new IllegalArgumentException(
          Texts.format(
              "fragment=%d of %d with %d bits (expected one of at most %d, and 1, 2, 4 or 8"
                  + " bits)",
              turn, count, bits, PushPart.MOST));
    }
    return PackedProvider.view(from, HEADER_BYTES, Blocks.of(layout).fragment(turn, count), bits);
  }
}
