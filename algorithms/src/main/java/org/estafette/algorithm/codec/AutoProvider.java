package org.estafette.algorithm.codec;

import com.google.auto.service.AutoService;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.IntStream;
import org.estafette.algorithm.PushPart;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.jspecify.annotations.Nullable;

/**
 * Compresses as much as a worker's link needs: the first of float32, 8 bits, 2 bits, 1 bit and
 * fragments with which a push and its answer take at most a tenth of the round. Fast links
 * therefore carry uncompressed pushes. The driver measures the link.
 *
 * <p>An exchange may take most of a step instead in two cases. A worker that overlaps merges the
 * answer only after that step anyway. And fragments hold most of a push back for several rounds,
 * which costs more than such a wait, or than the overlap that it brings about.
 *
 * <p>That rule holds until the server's scheduler has measured the exchanges, and names the
 * {@linkplain PushCodec#bits bits}. The worker then only decides whether to begin compressing,
 * since only it can tell a slow link from slow copies.
 */
@AutoService(CodecProvider.class)
public final class AutoProvider implements CodecProvider {
  static final List<CodecProvider> CODECS =
      List.of(
          new EightBitProvider(),
          new FourBitProvider(),
          new TwoBitProvider(),
          new OneBitProvider(),
          new FragmentsProvider(),
          new FragmentsProvider());

  /** The bits that each of these codecs sends for a parameter. */
  static final List<Double> BITS = List.of(8.0, 4.0, 2.0, 1.0, 0.5, 0.25);

  /** Only the scheduler chooses these, and halves only for a direct exchange. */
  private static final Set<Double> SCHEDULED_BITS = Set.of(4.0, 0.5);

  private static final double SHARE_OF_ROUND = 0.1;

  /** The rest is for latency, encoding, and steps that are shorter than the last. */
  private static final double SHARE_OF_STEP = 0.7;

  /** The fewest bits for a parameter in an encoding that this codec writes; NaN for any other. */
  public static double bitsOf(Encoding encoding) {
    int last = CODECS.stream().map(CodecProvider::encoding).toList().lastIndexOf(encoding);
    return last < 0 ? Double.NaN : BITS.get(last);
  }

  /** The codec at that place of the list, for a vector of which the rest is kept. */
  static PushCodec codec(int index, Request request) {
    CodecProvider provider = CODECS.get(index);
    Request own =
        new Request(
                request.layout(),
                request.seed(),
                OptionValues.of(provider.methodInfo().options(), Map.of()))
            .with(true)
            .on(request.kernels());
    return BITS.get(index) < 1
        ? FragmentsProvider.inOneBit(own, (int) (1 / BITS.get(index)))
        : provider.create(own);
  }

  @Override
  public MethodInfo methodInfo() {
    return MethodInfo.of(
        "auto", "As many bits as the worker's link can take, from none down to fragments.");
  }

  @Override
  public PushCodec create(Request request) {
    return new Codec(request);
  }

  @Override
  public Optional<PushCodec> createForAnswers(Request request) {
    return Optional.of(create(request)); // Answers are encoded as pushes are.
  }

  private static final class Codec implements PushCodec, Packing.Source, PartialCodec {
    private final Layout layout;
    private final Request request;
    private final List<PushCodec> codecs;
    private final int flushEvery;

    /** One error buffer shared by all codecs; null until a push has been compressed. */
    private @Nullable ErrorFeedback feedback;

    private @Nullable CodecProvider writer;

    /** Whether the next push flushes the accumulated error, using the first codec. */
    private boolean flushes;

    private double seconds = Double.NaN;
    private double stepSeconds;
    private boolean overlaps;
    private boolean whole;
    private double bits;
    private double bytesPerSecond = Double.POSITIVE_INFINITY;

    Codec(Request request) {
      this.layout = request.layout();
      this.flushEvery = request.flushEvery();
      this.request = request;
      this.codecs =
          IntStream.range(0, CODECS.size()).mapToObj(index -> codec(index, request)).toList();
    }

    @Override
    public long maxBytes() {
      return codecs.stream().mapToLong(PushCodec::maxBytes).max().orElseThrow();
    }

    @Override
    public void round(long number, double roundSeconds) {
      seconds = roundSeconds;
      flushes = ErrorFeedback.flushes(number, flushEvery);
      codecs.forEach(c -> c.round(number, roundSeconds));
    }

    @Override
    public void step(double secondsOfStep, boolean overlapping) {
      stepSeconds = secondsOfStep;
      overlaps = overlapping;
    }

    @Override
    public void link(double measured) {
      bytesPerSecond = measured;
    }

    @Override
    public void bits(double chosen) {
      bits = chosen;
    }

    @Override
    public void whole(boolean needed) {
      whole = needed;
    }

    @Override
    public @Nullable PushPart part() {
      return feedback == null ? null : feedback.part();
    }

    /** Whether a round trip of that many bytes is quick enough. */
    private boolean fitsLink(long bytes, boolean mayTakeStep) {
      double ofStep = mayTakeStep ? SHARE_OF_STEP * stepSeconds : 0;
      return 2 * bytes / bytesPerSecond <= Math.max(SHARE_OF_ROUND * seconds, ofStep);
    }

    private boolean suits(int codec) {
      return bits > 0
          ? BITS.get(codec) <= bits
          : !SCHEDULED_BITS.contains(BITS.get(codec))
              && fitsLink(codecs.get(codec).maxBytes(), overlaps || BITS.get(codec) == 1);
    }

    /** An accumulated error must still be sent, so there is no way back to float32. */
    @Override
    public boolean encodesNext() {
      return feedback != null || !fitsLink(Float.BYTES * layout.length(), overlaps);
    }

    @Override
    public long encode(Float32Vector push, long key, MemorySegment to) {
      return encodesNext() ? choose().encode(push, key, to) : AS_IS;
    }

    @Override
    public @Nullable Packing packing() {
      return encodesNext() ? choose().packing() : null;
    }

    private ErrorFeedback choose() {
      int chosen = 0;
      int last = whole ? BITS.indexOf(1.0) : codecs.size() - 1;
      while (!flushes && chosen < last && !suits(chosen)) {
        chosen++;
      }
      writer = CODECS.get(chosen);
      return ensureFeedback().with(codecs.get(chosen));
    }

    private ErrorFeedback ensureFeedback() {
      ErrorFeedback started = feedback;
      if (started == null) {
        started = new ErrorFeedback(codecs.getFirst(), request.flushing(0));
        feedback = started;
      }
      return started;
    }

    @Override
    public @Nullable CodecProvider writer() {
      return writer;
    }

    @Override
    public SequencedMap<String, FlatVector> memory() {
      return feedback == null ? PushCodec.super.memory() : feedback.memory();
    }

    @Override
    public void restore(SequencedMap<String, FlatVector> saved) {
      if (saved.containsKey(ErrorFeedback.ERROR)) {
        ensureFeedback().restore(saved);
      }
    }

    @Override
    public void stepAhead(FlatVector parameters, double share) {
      if (feedback != null) {
        feedback.stepAhead(parameters, share);
      }
    }

    @Override
    public void forget() {
      if (feedback != null) {
        feedback.forget();
      }
    }

    @Override
    public void returned(PushReturn why, Float32Vector push) {
      ensureFeedback().returned(why, push);
    }
  }

  @Override
  public void decode(MemorySegment from, Layout layout, Float32Vector into) {
    throw new IllegalArgumentException(
        "payload encoded as auto (expected the name of the codec that auto selected)");
  }
}
