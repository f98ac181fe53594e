package org.estafette.algorithm.codec;

import com.google.auto.service.AutoService;
import java.lang.foreign.MemorySegment;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.stream.Stream;
import org.estafette.algorithm.Level;
import org.estafette.algorithm.PushPart;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.Lease;
import org.jspecify.annotations.Nullable;

/**
 * Compresses as much as a worker's link needs: the first of float32, 8 bits, 2 bits, 1 bit and
 * fragments with which a push and its answer take at most a tenth of the round. Fast links
 * therefore carry uncompressed pushes. The driver measures the link.
 *
 * <p>An exchange may take most of a step instead in two cases. The first is a worker that overlaps,
 * which merges the answer only after that step anyway. The second is the last level before
 * fragments, because fragments hold most of a push back for several rounds, which costs more than
 * such a wait.
 *
 * <p>That rule holds until the server's scheduler has measured the exchanges, and names a {@link
 * Level}. The worker then only decides whether to begin compressing, since only the worker can tell
 * a slow link from slow copies. It also begins if the run takes long rounds.
 */
@AutoService(CodecProvider.class)
public final class AutoProvider implements CodecProvider {
  private static final CodecProvider FRAGMENTS = new FragmentsProvider();

  /** The codecs for a whole model, by their bits. */
  private static final Map<Integer, CodecProvider> WHOLE =
      Map.of(
          8,
          new EightBitProvider(),
          4,
          new FourBitProvider(),
          2,
          new TwoBitProvider(),
          1,
          new OneBitProvider());

  private static final Level FINEST = new Level(8, 1);
  private static final Level ONE_BIT = new Level(1, 1);

  /** All levels that it can write. */
  static final List<Level> LEVELS =
      Stream.concat(
              Stream.of(ONE_BIT, Level.QUARTER_BIT),
              Stream.iterate(1, count -> count <= Level.MOST_FRAGMENTS, count -> 2 * count)
                  .flatMap(count -> Stream.of(8, 4, 2).map(bits -> new Level(bits, count))))
          .toList();

  private static final double SHARE_OF_ROUND = 0.1;

  /**
   * The share of a step that a transfer may take. The rest is for latency, encoding, and steps that
   * are shorter than the last.
   */
  private static final double SHARE_OF_STEP = 0.7;

  /** The level of a push, if it is in an encoding that this codec writes; otherwise null. */
  public static @Nullable Level levelOf(Lease push) {
    Encoding encoding = EncodedVector.encoding(push);
    if (FRAGMENTS.encoding().equals(encoding)) {
      // A saved simulation does not keep the shape of the pushes that are on their way.
      return Objects.requireNonNullElse(EncodedVector.level(push), Level.QUARTER_BIT);
    }
    return WHOLE.entrySet().stream()
        .filter(whole -> whole.getValue().encoding().equals(encoding))
        .map(whole -> new Level(whole.getKey(), 1))
        .findAny()
        .orElse(null);
  }

  /** The kind of codec that writes a level. */
  static CodecProvider provider(Level level) {
    return level.fragments() > 1 ? FRAGMENTS : Objects.requireNonNull(WHOLE.get(level.bits()));
  }

  /** Creates the codec of a level, for use with error feedback. */
  static PushCodec codec(Level level, Request request) {
    CodecProvider provider = provider(level);
    OptionValues defaults = OptionValues.of(provider.methodInfo().options(), Map.of());
    Request own =
        new Request(request.layout(), request.seed(), defaults, true).on(request.kernels());
    return level.fragments() > 1 ? FragmentsProvider.codec(own, level) : provider.create(own);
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
    private final Request request;
    private final Map<Level, PushCodec> codecs = new HashMap<>();

    /** One error buffer shared by all codecs; null until a push has been compressed. */
    private @Nullable ErrorFeedback feedback;

    private @Nullable CodecProvider writer;

    /** Whether the next push flushes the accumulated error, with the finest level. */
    private boolean flushes;

    private double seconds = Double.NaN;
    private double stepSeconds;
    private boolean overlaps;
    private boolean whole;
    private long turn;
    private @Nullable Level wanted;
    private double bytesPerSecond = Double.POSITIVE_INFINITY;

    Codec(Request request) {
      this.request = request;
    }

    private PushCodec of(Level level) {
      return codecs.computeIfAbsent(level, _ -> codec(level, request));
    }

    @Override
    public long maxBytes() {
      // The header of each block can make a level with fewer bits the longest, if tensors are tiny.
      return LEVELS.stream()
          .filter(level -> level.fragments() <= 2)
          .mapToLong(level -> of(level).maxBytes())
          .max()
          .orElseThrow();
    }

    @Override
    public void round(long number, double roundSeconds) {
      seconds = roundSeconds;
      flushes = ErrorFeedback.flushes(number, request.flushEvery());
      turn = number;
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
    public void level(@Nullable Level chosen) {
      wanted = chosen != null && LEVELS.contains(chosen) ? chosen : null;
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

    /** The level that the worker takes while the server has named none. */
    private Level ownChoice() {
      return Stream.of(FINEST, new Level(2, 1), ONE_BIT)
          .filter(level -> fitsLink(of(level).maxBytes(), overlaps || level.equals(ONE_BIT)))
          .findFirst()
          .orElse(Level.QUARTER_BIT);
    }

    /** An accumulated error must still be sent, so there is no way back to float32. */
    @Override
    public boolean encodesNext() {
      return feedback != null
          || (wanted != null && wanted.isLong())
          || !fitsLink(Float.BYTES * request.layout().length(), overlaps);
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
      Level usual = flushes ? FINEST : wanted != null ? wanted : ownChoice();
      Level chosen = whole && usual.fragments() > 1 ? ONE_BIT : usual;
      writer = provider(chosen);
      of(chosen).round(turn, seconds);
      return ensureFeedback().with(of(chosen));
    }

    private ErrorFeedback ensureFeedback() {
      if (feedback == null) {
        feedback = new ErrorFeedback(of(FINEST), request.flushing(0));
      }
      return feedback;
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
