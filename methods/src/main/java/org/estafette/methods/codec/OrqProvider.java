package org.estafette.methods.codec;

import com.google.auto.service.AutoService;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Optional;
import org.estafette.algorithm.codec.CodecProvider;
import org.estafette.algorithm.codec.FeedbackUse;
import org.estafette.algorithm.codec.PushCodec;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.TensorSpec;
import org.estafette.notice.Require;
import org.estafette.notice.Texts;

/**
 * Quantizes each block of a tensor to a few levels fitted to its values: {@link OrqLevels}. Without
 * error feedback rounding is stochastic and unbiased; with it, and in answers, to the nearest
 * level.
 *
 * <p>Format: a byte with the number of levels L, then for each block its L levels and the elements'
 * level indices, packed as base-L digits into 32-bit words, lowest digit first.
 */
@AutoService(CodecProvider.class)
public final class OrqProvider implements CodecProvider {
  private static final Option<Integer> LEVELS =
      Option.integer("orq-levels", 5, Range.within(3, 9), "Levels of each block: 3, 5 or 9.");

  private static final int BLOCK = 2048;

  /** Levels are fitted to every n-th element: sorting all would take most of the time. */
  private static final int SAMPLE_STRIDE = 8;

  @Override
  public MethodInfo methodInfo() {
    return MethodInfo.of("orq", "Rounded to a few levels fitted to the values.", LEVELS)
        .only(StrategyKind.ASYNC, StrategyKind.SYNC);
  }

  @Override
  public FeedbackUse feedback() {
    return FeedbackUse.OPTIONAL;
  }

  @Override
  public PushCodec create(Request request) {
    return new Codec(request.layout(), levels(request), !request.feedback());
  }

  @Override
  public Optional<PushCodec> createForAnswers(Request request) {
    return Optional.of(new Codec(request.layout(), levels(request), false));
  }

  private static int levels(Request request) {
    int levels = request.get(LEVELS);
    Require.argument(digits(levels) > 0, "orq-levels=%s (expected 3, 5 or 9)", levels);
    return levels;
  }

  /** Level indices per 32-bit word; 0 for an unsupported number of levels. */
  private static int digits(int levels) {
    return switch (levels) {
      case 3 -> 20;
      case 5 -> 13;
      case 9 -> 10;
      default -> 0;
    };
  }

  private static long bytes(Layout layout, int levels) {
    long bytes = 1;
    for (TensorSpec t : layout.tensors()) {
      long fullBlocks = t.size() / BLOCK;
      int rest = (int) (t.size() % BLOCK);
      bytes += fullBlocks * blockBytes(BLOCK, levels) + (rest == 0 ? 0 : blockBytes(rest, levels));
    }
    return bytes;
  }

  private static long blockBytes(int n, int levels) {
    int digits = digits(levels);
    return 4L * (levels + (n + digits - 1) / digits);
  }

  private static final class Codec implements PushCodec {
    private final Layout layout;
    private final int count;
    private final boolean stochastic;
    private final OrqLevels levels;
    private final double[] sample = new double[BLOCK];

    Codec(Layout layout, int count, boolean stochastic) {
      this.layout = layout;
      this.count = count;
      this.stochastic = stochastic;
      this.levels = new OrqLevels(count);
    }

    @Override
    public long maxBytes() {
      return bytes(layout, count);
    }

    @Override
    public long encode(Float32Vector push, long key, MemorySegment to) {
      if (!push.isFinite()) {
        return AS_IS;
      }
      MemorySegment x = push.segment();
      to.set(ValueLayout.JAVA_BYTE, 0, (byte) count);
      long at = 1;
      for (TensorSpec t : layout.tensors()) {
        for (long from = 0; from < t.size(); from += BLOCK) {
          int n = (int) Math.min(BLOCK, t.size() - from);
          encode(x, t.offset() + from, n, key, to, at);
          at += blockBytes(n, count);
        }
      }
      return at;
    }

    /** Fits the levels to some elements, among them the smallest and the largest. */
    private void fit(MemorySegment x, long from, int n) {
      float min = Float.POSITIVE_INFINITY;
      float max = Float.NEGATIVE_INFINITY;
      for (int i = 0; i < n; i++) {
        float v = x.getAtIndex(ValueLayout.JAVA_FLOAT, from + i);
        min = Math.min(min, v);
        max = Math.max(max, v);
      }
      int taken = 0;
      int every = n < BLOCK ? 1 : SAMPLE_STRIDE;
      for (int i = 0; i < n; i += every) {
        sample[taken++] = x.getAtIndex(ValueLayout.JAVA_FLOAT, from + i);
      }
      if (every > 1) {
        sample[taken++] = min;
        sample[taken++] = max;
      }
      levels.fit(sample, taken);
    }

    private void encode(MemorySegment x, long from, int n, long key, MemorySegment to, long at) {
      fit(x, from, n);
      for (int l = 0; l < count; l++) {
        to.set(ValueLayout.JAVA_FLOAT_UNALIGNED, at + 4L * l, (float) levels.level(l));
      }
      int digits = digits(count);
      long word = at + 4L * count;
      for (int first = 0; first < n; first += digits) {
        long packed = 0;
        long unit = 1;
        for (int i = first; i < Math.min(n, first + digits); i++) {
          double random = stochastic ? CounterRandom.uniform(key, from + i) : 0.5;
          int level = levels.round(x.getAtIndex(ValueLayout.JAVA_FLOAT, from + i), random);
          x.setAtIndex(ValueLayout.JAVA_FLOAT, from + i, (float) levels.level(level));
          packed += unit * level;
          unit *= count;
        }
        to.set(ValueLayout.JAVA_INT_UNALIGNED, word, (int) packed);
        word += 4;
      }
    }
  }

  @Override
  public void decode(MemorySegment from, Layout layout, Float32Vector into) {
    int count = from.get(ValueLayout.JAVA_BYTE, 0);
    int digits = digits(count);
    if (digits == 0 || from.byteSize() != bytes(layout, count)) {
      throw new IllegalArgumentException(
          Texts.format(
              "levels=%d, bytes=%d (expected 3, 5 or 9 levels%s)",
              count,
              from.byteSize(),
              digits == 0 ? "" : " and " + bytes(layout, count) + " bytes"));
    }
    into.fill(0);
    long at = 1;
    for (TensorSpec t : layout.tensors()) {
      for (long block = 0; block < t.size(); block += BLOCK) {
        int n = (int) Math.min(BLOCK, t.size() - block);
        long word = at + 4L * count;
        long packed = 0;
        for (int i = 0; i < n; i++) {
          if (i % digits == 0) {
            packed = Integer.toUnsignedLong(from.get(ValueLayout.JAVA_INT_UNALIGNED, word));
            word += 4;
          }
          long level = packed % count;
          packed /= count;
          float value = from.get(ValueLayout.JAVA_FLOAT_UNALIGNED, at + 4 * level);
          into.segment().setAtIndex(ValueLayout.JAVA_FLOAT, t.offset() + block + i, value);
        }
        at += blockBytes(n, count);
      }
    }
  }
}
