package org.estafette.algorithm.codec;

import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Supplier;
import org.estafette.algorithm.Level;
import org.estafette.algorithm.PushFormat;
import org.estafette.algorithm.PushPart;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.train.Difference;
import org.estafette.algorithm.train.PushPreparation;
import org.estafette.algorithm.train.RoundStart;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.memory.Blocks;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.Lease;
import org.estafette.memory.PackedVector;
import org.estafette.memory.Pages;
import org.estafette.memory.Precision;
import org.estafette.memory.VectorPool;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * A codec with preallocated memory for the bytes, for the pushes of one worker or the answers to
 * it. The worker's training thread and the sending thread share it, so calls are synchronized. The
 * receiver has a {@link PushDecoder}.
 *
 * <p>A worker falls back to float32 if the server cannot read its codec, and for a vector with NaN,
 * which the server must see to refuse it.
 */
public final class PushEncoder implements PushPreparation {
  private static final long KEY = CounterRandom.key("encoded pushes");

  private final CodecProvider provider;
  private final PushCodec codec;
  private final Encoding encoding;
  private final CodecProvider.Request request;
  private final Layout layout;
  private final long key;
  private final VectorPool buffers;
  private final boolean readsAnswers;
  private final Map<Encoding, CodecProvider> writers = new HashMap<>();
  private final Deque<SentPush> unanswered = new ArrayDeque<>();

  private boolean agreed = true;
  private double bytesPerSecond = Double.POSITIVE_INFINITY;

  /** Whether the worker is about to stop, so that its next push must be whole. */
  private boolean stopping;

  private boolean holdsBack;

  private PushEncoder(CodecProvider provider, PushCodec codec, CodecProvider.Request request) {
    this.provider = provider;
    this.codec = codec;
    this.encoding = provider.encoding();
    this.readsAnswers = provider.createForAnswers(request).isPresent();
    this.request = request;
    this.layout = request.layout();
    this.key = CounterRandom.key(KEY, request.seed());
    this.buffers =
        VectorPool.unbounded("encoded pushes", Precision.FLOAT32, floats(codec.maxBytes()))
            .keeping(1);
  }

  private static long floats(long bytes) {
    return Math.ceilDiv(bytes, Float.BYTES);
  }

  /**
   * An encoder for one worker; empty if the codec never encodes.
   *
   * @throws IllegalArgumentException if an option is invalid, or the codec would make pushes larger
   */
  public static Optional<PushEncoder> of(CodecProvider provider, CodecProvider.Request request) {
    return of(provider, request, provider.create(request), request.feedback());
  }

  /**
   * What a worker holds for its codec.
   *
   * @param state bytes that are kept between pushes
   * @param push bytes for encoded pushes
   * @param changesStart whether a round starts from a changed copy of the server's answer
   * @param keepsAnswer whether an answer is kept until the next, which builds on it
   */
  public record Memory(long state, long push, boolean changesStart, boolean keepsAnswer) {
    public static final Memory NONE = new Memory(0, 0, false, false);
  }

  /**
   * The memory that an encoder would hold. This creates the codec, but no error buffer.
   *
   * @param slowLink whether a codec that adapts to the link is to count as compressing
   * @throws IllegalArgumentException as {@link #of} does
   */
  public static Memory memory(
      CodecProvider provider, CodecProvider.Request request, boolean slowLink) {
    PushCodec codec = provider.create(request);
    checkShrinks(provider, request, codec);
    codec.round(1, 1);
    boolean adapts = !codec.encodesNext();
    if (codec.maxBytes() == 0 || adapts && !slowLink) {
      return Memory.NONE;
    }
    long length = request.layout().length();
    boolean feedback = request.feedback() || adapts;
    long push =
        Float.BYTES * floats(feedback ? ErrorFeedback.maxBytes(codec, request) : codec.maxBytes());
    long own = codec.memory().values().stream().mapToLong(v -> Float.BYTES * v.length()).sum();
    // A low-rank codec computes its next factors in float32, and sends one byte per element of
    // them.
    long factors = feedback && own > 0 ? Float.BYTES * codec.maxBytes() : 0;
    return new Memory(
        own + factors + (feedback ? Float.BYTES * length : 0),
        // A small buffer stays in its pool after a repeated push has made a second one necessary.
        Pages.releases(push) ? push : 2 * push,
        feedback || own > 0,
        // Any codec with feedback may send its last pushes in one bit, and is answered likewise.
        feedback || provider.createForAnswers(request).isPresent());
  }

  /** An encoder of answers like this one, for a worker that sends fragments at that level. */
  public PushEncoder withFragments(Level level) {
    return new PushEncoder(provider, FragmentsProvider.codec(request, level), request);
  }

  public boolean isLike(PushEncoder other) {
    return encoding.equals(other.encoding) && Objects.equals(fragments(), other.fragments());
  }

  /** The level of the fragments that this encoder always sends; null for another kind of codec. */
  public @Nullable Level fragments() {
    return FragmentsProvider.levelOf(codec);
  }

  /** Like {@link #of}, for the server's answers to one worker. */
  public static Optional<PushEncoder> ofAnswers(
      CodecProvider provider, CodecProvider.Request request) {
    return provider.createForAnswers(request).flatMap(codec -> of(provider, request, codec, false));
  }

  private static Optional<PushEncoder> of(
      CodecProvider provider, CodecProvider.Request request, PushCodec codec, boolean feedback) {
    checkShrinks(provider, request, codec);
    return codec.maxBytes() == 0
        ? Optional.empty()
        : Optional.of(
            new PushEncoder(
                provider, feedback ? new ErrorFeedback(codec, request) : codec, request));
  }

  private static void checkShrinks(
      CodecProvider provider, CodecProvider.Request request, PushCodec codec) {
    long plain = Float.BYTES * request.layout().length();
    if (codec.maxBytes() < 0 || codec.maxBytes() > plain) {
      throw new IllegalArgumentException(
          Texts.format(
              "codec %s: maxBytes=%d for %s (expected 0 … %d: a push that does not shrink"
                  + " must be sent unencoded)",
              provider.methodInfo().name(), codec.maxBytes(), request.layout(), plain));
    }
  }

  public long length() {
    return layout.length();
  }

  /** Whether a server with the same codec encodes its answers. */
  public boolean readsAnswers() {
    return readsAnswers;
  }

  public Encoding encoding() {
    return encoding;
  }

  /**
   * Encodes from now on only if the receiver can decode; otherwise pushes are sent unencoded, and
   * the codec keeps its state for another receiver.
   *
   * @param readable the encodings that the receiver supports, in the form of {@link
   *     Encoding#toString}
   * @return whether it can decode
   */
  public synchronized boolean agree(Collection<String> readable) {
    agreed = readable.contains(encoding.toString());
    return agreed;
  }

  @Override
  public synchronized void prepare(Device device, DeviceVector push, int shard, long shardStep) {
    if (agreed) {
      codec.prepare(device, push, shard, shardStep);
    }
  }

  public synchronized void round(long number, double seconds) {
    codec.round(number, seconds);
  }

  public synchronized void step(double seconds, boolean overlaps) {
    codec.step(seconds, overlaps);
  }

  /**
   * See {@link PushCodec#link}.
   *
   * @param measured NaN for a link that may be slow and that the next answer will measure
   */
  public synchronized void link(double measured) {
    bytesPerSecond = measured;
    if (!Double.isNaN(measured)) {
      codec.link(measured);
    }
  }

  /**
   * Prepares the codec for the push of a round.
   *
   * @param format the format that the server asks for; null for none
   * @param seconds of the round's steps; NaN before they are taken
   * @param mayBeWhole false if the trainer has handed over only a fragment
   */
  public synchronized void round(
      long round, @Nullable PushFormat format, double seconds, boolean mayBeWhole) {
    codec.round(format == null ? round : format.turn(), seconds);
    Level level = format == null ? null : format.level();
    codec.bits(level == null ? 0 : level.perParameter());
    if (codec instanceof PartialCodec partial) {
      partial.level(level);
      partial.whole(mayBeWhole && (stopping || (format != null && format.whole())));
    }
  }

  /**
   * Makes the next push whole as soon as the trainer allows, because the worker is about to stop.
   */
  public synchronized void sendAll() {
    stopping = true;
  }

  /** Whether {@link #sendAll} has yet to take effect. */
  public synchronized boolean isStopping() {
    return stopping;
  }

  /** Whether the worker has parts of its steps that no push has carried. */
  public synchronized boolean holdsBack() {
    return holdsBack;
  }

  /** The part of the model that the latest push has carried; null for every parameter. */
  public synchronized @Nullable PushPart part() {
    return holdsBack && codec instanceof PartialCodec partial ? partial.part() : null;
  }

  /** Whether the codec sends the bits that the server asks for. */
  public boolean adapts() {
    return provider instanceof AutoProvider;
  }

  /** The bandwidth last given to {@link #link}; infinite before that. */
  public synchronized double bytesPerSecond() {
    return bytesPerSecond;
  }

  /**
   * Encodes a push before it is first sent.
   *
   * @param slot of the worker
   * @param incarnation of the worker; unique together with {@code sequence}
   * @return the bytes, to be closed once the codec has been told the outcome; null if it need not
   *     be told: a codec without memory, an unencoded push, or one that was sent before
   */
  public synchronized EncodedVector.@Nullable Payload encode(
      EncodedVector push, int slot, int incarnation, long sequence) {
    if (push.settled()) {
      return null;
    }
    boolean encodes = agreed && codec.encodesNext();
    Lease source = push.source();
    Packing packing = encodes && source != null ? Packing.of(codec) : null;
    if (source != null && packing != null && (source instanceof Difference || fits(source))) {
      pack(push, source, packing);
    } else {
      push.setPayload(
          encodes && fits(push)
              ? encode(
                  (Float32Vector) push.vector(),
                  CounterRandom.key(key, slot, incarnation, sequence))
              : null);
    }
    EncodedVector.Payload payload = EncodedVector.payload(push);
    holdsBack = payload != null && codec instanceof PartialCodec partial && partial.part() != null;
    stopping &= holdsBack;
    return payload == null || codec.memory().isEmpty() ? null : payload.retain(0);
  }

  private boolean fits(Lease push) {
    return push.vector() instanceof Float32Vector vector && vector.length() == layout.length();
  }

  /**
   * Packs a push in one pass. A push that is not finite stays unencoded, and the error is dropped.
   */
  private void pack(EncodedVector push, Lease source, Packing packing) {
    Lease memory = buffers.lease();
    PackedVector packed = packing.begin(bytes(memory, packing.bytes()));
    Float32Vector error = packing.error();
    boolean onlyFragment = source instanceof Difference d && packing.blocks().equals(d.fragment());
    Difference.Reader<Boolean> encoder =
        (start, end) ->
            packed.encode(start, end, error)
                && (onlyFragment || error == null || packed.holdBack(start, end, error));
    boolean finite =
        source instanceof Difference difference
            ? difference.read(packing.blocks(), encoder)
            : encoder.read((Float32Vector) source.vector(), null);
    if (finite) {
      push.pack(payload(memory, packing.bytes()), packed);
    } else {
      memory.close();
      codec.forget();
      push.setPayload(null);
    }
  }

  /**
   * Begins a round from the parameters that the server has sent.
   *
   * @param parameters taken over
   * @param format the format that the server asks for in the round's push
   * @return the same lease, which is a {@link RoundStart} if the push needs no preparation
   */
  public synchronized Lease start(Lease parameters, long round, @Nullable PushFormat format) {
    if (!agreed || !(codec instanceof Packing.Source)) {
      return parameters;
    }
    if (codec.memory().isEmpty()) {
      return adapts() ? new RoundStart(parameters, null, false) : parameters;
    }
    round(round, format, Double.NaN, true);
    Packing next = Packing.of(codec);
    if (next == null) {
      return parameters;
    }
    // Unless the server names a level, the automatic codec chooses by the round's duration, which
    // is not known yet.
    boolean certain = !adapts() || (format != null && format.level() != null);
    return new RoundStart(
        parameters, certain && next.blocks().isFragment() ? next.blocks() : null, true);
  }

  /** Whether its worker can read a {@link Series}. */
  public boolean readsSeries() {
    return adapts() || provider instanceof PackedProvider;
  }

  /** Records the push just encoded as unanswered; call before sending it. */
  public synchronized void sent(SentPush push) {
    unanswered.add(push);
  }

  /**
   * Encodes the difference between the server's parameters and a worker's.
   *
   * @param known the worker's parameters, which are updated to what it will have after this answer
   * @param scratch provides a vector, if the codec needs one
   * @return null if the codec cannot encode it; {@code known} is undefined then
   */
  public synchronized EncodedVector.@Nullable Payload encodeAnswer(
      Float32Vector parameters,
      Float32Vector known,
      int slot,
      long sequence,
      Supplier<Lease> scratch) {
    Packing packing = Packing.of(codec);
    if (packing != null) {
      Lease memory = buffers.lease();
      if (packing.begin(bytes(memory, packing.bytes())).approach(parameters, known)) {
        return payload(memory, packing.bytes());
      }
      memory.close();
      return null;
    }
    try (Lease lease = scratch.get()) {
      Float32Vector difference = (Float32Vector) lease.vector();
      difference.difference(parameters, known);
      EncodedVector.Payload payload = encode(difference, CounterRandom.key(key, slot, sequence));
      known.axpy(1, difference);
      return payload;
    }
  }

  private EncodedVector.@Nullable Payload encode(Float32Vector push, long random) {
    Lease memory = buffers.lease();
    long bytes = PushCodec.AS_IS;
    try {
      bytes = codec.encode(push, random, bytes(memory, codec.maxBytes()));
      return bytes == PushCodec.AS_IS ? null : payload(memory, bytes);
    } finally {
      if (bytes == PushCodec.AS_IS) {
        memory.close();
      }
    }
  }

  private EncodedVector.Payload payload(Lease memory, long bytes) {
    CodecProvider other = codec.writer();
    CodecProvider writer = other == null ? provider : other;
    writers.putIfAbsent(writer.encoding(), writer);
    return new EncodedVector.Payload(writer.encoding(), memory, bytes, 0);
  }

  private static MemorySegment bytes(Lease memory, long count) {
    return ((Float32Vector) memory.vector()).segment().asSlice(0, count);
  }

  /** Decodes bytes written by this encoder into a new vector. */
  public synchronized Float32Vector decode(EncodedVector.Payload payload) {
    Float32Vector into = Float32Vector.allocate(layout.length());
    writers
        .getOrDefault(payload.encoding(), provider)
        .decode(bytes(payload.memory(), payload.bytes()), layout, into);
    return into;
  }

  /**
   * Writes where a round starts from the server's parameters; see {@link PushCodec#stepAhead}.
   *
   * @param blocks the only ones that have changed since {@code start} was written; null for all
   */
  public synchronized void stepAhead(
      FlatVector parameters, double share, FlatVector start, @Nullable Blocks blocks) {
    if (codec instanceof Packing.Source
        && codec.memory().size() == 1
        && codec.memory().get(ErrorFeedback.ERROR) instanceof Float32Vector error) {
      (blocks == null ? Blocks.of(layout.length()) : blocks)
          .sum((Float32Vector) start, (Float32Vector) parameters, -share, error);
    } else {
      start.copyFrom(parameters);
      codec.stepAhead(start, share);
    }
  }

  /** Pushes whose outcome the codec has not been told yet, in the order in which they were sent. */
  public Deque<SentPush> unanswered() {
    return unanswered;
  }

  /** The vector of an unanswered push, as the receiver decodes it. */
  public Float32Vector vector(SentPush push) {
    return push.payload() == null ? Objects.requireNonNull(push.vector()) : decode(push.payload());
  }

  public synchronized void applied(SentPush push) {
    codec.applied();
    free(push);
  }

  public synchronized void returned(SentPush push, PushReturn why) {
    Float32Vector vector = vector(push);
    codec.returned(why, vector);
    if (push.payload() != null) {
      Pages.release(vector); // This vector was decoded only for this call.
    }
    free(push);
  }

  /**
   * Adds a share of one {@linkplain Blocks#slice slice} of an applied push to the error, because
   * that slice never reached the model.
   */
  public synchronized void takeBack(PackedVector push, int slice, int slices, double share) {
    if (codec.memory().get(ErrorFeedback.ERROR) instanceof Float32Vector error) {
      push.slice(slice, slices).addTo(push.blocks().cut(error, slice, slices), share);
      holdsBack = true;
    }
  }

  /** Drops the unanswered pushes and calls {@link PushCodec#forget}. */
  public synchronized void forget() {
    unanswered.forEach(PushEncoder::free);
    unanswered.clear();
    codec.forget();
    holdsBack = false;
  }

  private static void free(SentPush push) {
    if (push.payload() != null) {
      push.payload().memory().close();
    }
  }

  public synchronized void restore(SequencedMap<String, FlatVector> saved) {
    codec.restore(saved);
  }

  /** The codec's vectors kept between pushes; not copied. */
  public synchronized SequencedMap<String, FlatVector> memory() {
    return codec.memory();
  }
}
