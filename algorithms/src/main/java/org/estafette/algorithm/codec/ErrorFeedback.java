package org.estafette.algorithm.codec;

import java.lang.foreign.MemorySegment;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.estafette.algorithm.PushPart;
import org.estafette.device.CodecOps;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.jspecify.annotations.Nullable;

/**
 * Error feedback around a contractive codec C (arXiv 1809.07599): what an encoding leaves out of a
 * push Δ is added to the next one.
 *
 * <pre>
 * w = e + Δ;  sent: C(w);  e ← w − C(w)
 * </pre>
 *
 * The worker starts its next round from the server's parameters minus its unsent error, x − e, so
 * that gradients are evaluated at the point it has actually reached (step-ahead error feedback,
 * arXiv 2008.05823). With a codec that sends the parts of the model in turn, this is Streaming
 * DiLoCo: a part that is not exchanged stays as the worker left it.
 *
 * <p>The whole error can be flushed periodically, in 8 bits. The workers' individual errors are
 * then replaced by their mean in the model, which matters if their data differ (error averaging in
 * the same paper).
 *
 * <p>If a push must be whole, a codec that leaves parameters out is replaced by the 1-bit codec.
 *
 * <p>A push that had no effect goes back into e. So the parameters x and the weighted errors of all
 * workers always add up to what they would be without the codec.
 *
 * <p>A worker steps ahead by {@code exchange.step-ahead} times its error. Tuning takes 1/√K for K
 * workers, but at least 0.5, because part of the error is noise that the other workers cancel. In
 * long rounds it steps ahead in full. The error is discarded, since it may be the cause, if
 * training diverges or a push is refused as damaged, expired or in quarantine.
 */
final class ErrorFeedback implements PushCodec, Packing.Source, PartialCodec {
  /** Name of the error buffer among the codec's vectors. */
  static final String ERROR = "error";

  private static final CodecProvider FLUSH_CODEC = new EightBitProvider();

  private static final CodecProvider WHOLE_CODEC = new OneBitProvider();

  /**
   * A codec with less than a bit per parameter is assumed to need so many pushes to deliver a whole
   * step. The default top-k sends one element in 32.
   */
  private static final int SPARSE_TURNS = 32;

  private PushCodec codec;
  private final Float32Vector error;
  private final KernelCodec flushCodec;
  private final PushCodec wholeCodec;
  private final int flushEvery;
  private long round;
  private boolean whole;

  ErrorFeedback(PushCodec codec, CodecProvider.Request request) {
    this.codec = codec;
    this.error = request.errors().get();
    this.flushCodec = QuantizedProvider.nearest(8, error.length());
    this.wholeCodec = WHOLE_CODEC.create(request);
    this.flushEvery = request.flushEvery();
  }

  /** Whether the error is flushed after this round. */
  static boolean flushes(long round, int every) {
    return every > 0 && round > 0 && round % every == 0;
  }

  /** Upper limit of the bytes of a push with feedback around that codec. */
  static long maxBytes(PushCodec codec, CodecProvider.Request request) {
    return maxBytes(
        codec, WHOLE_CODEC.create(request), request.layout().length(), request.flushEvery());
  }

  private static long maxBytes(PushCodec codec, PushCodec whole, long length, int flushEvery) {
    long flushBytes = flushEvery == 0 ? 0 : CodecOps.bytes(8, length);
    return Math.max(Math.max(codec.maxBytes(), whole.maxBytes()), flushBytes);
  }

  ErrorFeedback with(PushCodec other) {
    codec = other;
    return this;
  }

  @Override
  public long maxBytes() {
    return maxBytes(codec, wholeCodec, error.length(), flushEvery);
  }

  @Override
  public void whole(boolean needed) {
    whole = needed;
  }

  @Override
  public @Nullable PushPart part() {
    return whole || flushes(round, flushEvery) ? null : partOfCodec();
  }

  private @Nullable PushPart partOfCodec() {
    PushPart fragment = FragmentsProvider.partOf(codec);
    return fragment == null && Byte.SIZE * codec.maxBytes() < error.length()
        ? new PushPart(Math.floorMod(round, SPARSE_TURNS), SPARSE_TURNS, false)
        : fragment;
  }

  private PushCodec next() {
    return flushes(round, flushEvery)
        ? flushCodec
        : whole && partOfCodec() != null ? wholeCodec : codec;
  }

  @Override
  public void round(long number, double seconds) {
    round = number;
    codec.round(number, seconds);
  }

  @Override
  public void step(double seconds, boolean overlaps) {
    codec.step(seconds, overlaps);
  }

  @Override
  public void link(double bytesPerSecond) {
    codec.link(bytesPerSecond);
  }

  @Override
  public @Nullable Packing packing() {
    Packing plain = Packing.of(next());
    return plain == null ? null : plain.with(error);
  }

  @Override
  public long encode(Float32Vector push, long key, MemorySegment to) {
    if (!push.isFinite()) {
      return AS_IS;
    }
    if (next() instanceof KernelCodec kernel) {
      return kernel.encode(error, push, to);
    }
    error.axpy(1, push);
    push.copyFrom(error);
    long bytes = codec.encode(push, key, to);
    if (bytes == AS_IS) {
      // The codec cannot encode this sum, so it stays in the error and zeros are sent.
      push.fill(0);
      return codec.encode(push, key, to);
    }
    error.axpy(-1, push);
    return bytes;
  }

  @Override
  public @Nullable CodecProvider writer() {
    return next().equals(codec)
        ? codec.writer()
        : next().equals(flushCodec) ? FLUSH_CODEC : WHOLE_CODEC;
  }

  @Override
  public SequencedMap<String, FlatVector> memory() {
    SequencedMap<String, FlatVector> memory = new LinkedHashMap<>(codec.memory());
    memory.put(ERROR, error);
    return memory;
  }

  @Override
  public void stepAhead(FlatVector parameters, double share) {
    parameters.axpy(-share, error);
  }

  @Override
  public void applied() {
    codec.applied();
  }

  @Override
  public void returned(PushReturn why, Float32Vector push) {
    codec.returned(why, push);
    error.axpy(1, push);
  }

  @Override
  public void forget() {
    codec.forget();
    error.fill(0);
  }
}
