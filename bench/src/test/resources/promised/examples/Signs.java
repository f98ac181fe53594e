package org.example;

import static java.lang.foreign.ValueLayout.JAVA_FLOAT_UNALIGNED;
import static java.lang.foreign.ValueLayout.JAVA_INT_UNALIGNED;

import java.lang.foreign.MemorySegment;
import java.util.Optional;
import org.estafette.algorithm.codec.CodecProvider;
import org.estafette.algorithm.codec.FeedbackUse;
import org.estafette.algorithm.codec.PushCodec;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;

/** Sends each block of 32 elements as its mean magnitude (4 bytes) and its signs (4 bytes). */
public final class Signs implements CodecProvider {
  private static final int BLOCK = 32;
  private static final int BLOCK_BYTES = 8;

  @Override
  public MethodInfo methodInfo() {
    return MethodInfo.of("signs", "The signs and the mean magnitude of each block.")
        .only(StrategyKind.ASYNC, StrategyKind.SYNC);
  }

  @Override
  public FeedbackUse feedback() {
    return FeedbackUse.NEEDED;
  }

  @Override
  public PushCodec create(Request request) {
    Layout layout = request.layout();
    return new PushCodec() {
      @Override
      public long maxBytes() {
        return bytes(layout);
      }

      @Override
      public long encode(Float32Vector push, long key, MemorySegment to) {
        if (!push.isFinite()) {
          return AS_IS; // The server must see NaN, so that it can refuse the push.
        }
        for (long start = 0; start < push.length(); start += BLOCK) {
          int count = (int) Math.min(BLOCK, push.length() - start);
          double sum = 0;
          int signs = 0;
          for (int i = 0; i < count; i++) {
            double value = push.get(start + i);
            sum += Math.abs(value);
            signs |= value < 0 ? 1 << i : 0;
          }
          long at = start / BLOCK * BLOCK_BYTES;
          to.set(JAVA_FLOAT_UNALIGNED, at, (float) (sum / count));
          to.set(JAVA_INT_UNALIGNED, at + 4, signs);
        }
        // Leave in the push what the receiver will see.
        decode(to.asSlice(0, bytes(layout)), layout, push);
        return bytes(layout);
      }
    };
  }

  @Override
  public Optional<PushCodec> createForAnswers(Request request) {
    return Optional.of(create(request));
  }

  @Override
  public void decode(MemorySegment from, Layout layout, Float32Vector into) {
    if (from.byteSize() != bytes(layout)) {
      throw new IllegalArgumentException(
          "bytes=" + from.byteSize() + " (expected " + bytes(layout) + ")");
    }
    for (long i = 0; i < into.length(); i++) {
      long at = i / BLOCK * BLOCK_BYTES;
      float magnitude = from.get(JAVA_FLOAT_UNALIGNED, at);
      boolean negative = (from.get(JAVA_INT_UNALIGNED, at + 4) >> i % BLOCK & 1) == 1;
      into.set(i, negative ? -magnitude : magnitude);
    }
  }

  private static long bytes(Layout layout) {
    return Math.ceilDiv(layout.length(), BLOCK) * BLOCK_BYTES;
  }
}
