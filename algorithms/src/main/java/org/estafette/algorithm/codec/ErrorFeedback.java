package org.estafette.algorithm.codec;

import java.lang.foreign.MemorySegment;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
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
 * <p>A push that had no effect goes back into e. So the parameters x and the weighted errors of all
 * workers always add up to what they would be without the codec.
 *
 * <p>A worker steps ahead by {@code exchange.step-ahead} times its error. Tuning takes 1/√K for K
 * workers, but at least 0.5, because part of the error is noise that the other workers cancel. The
 * error is discarded, since it may be the cause, if training diverges or a push is refused as
 * damaged, expired or in quarantine.
 */
final class ErrorFeedback implements PushCodec, Packing.Source {
  /** Name of the error buffer among the codec's vectors. */
  static final String ERROR = "error";

  private static final CodecProvider FLUSH_CODEC = new EightBitProvider();

  private PushCodec codec;
  private final Float32Vector error;
  private final KernelCodec flushCodec;
  private final int flushEvery;

  /** Whether the next push flushes the error. */
  private boolean flushes;

  /**
   * Feedback around a codec.
   *
   * @param error the zeroed error buffer
   * @param flushEvery rounds between flushes of the error; 0 for never
   */
  ErrorFeedback(PushCodec codec, Float32Vector error, int flushEvery) {
    this.codec = codec;
    this.error = error;
    this.flushCodec = QuantizedProvider.nearest(8, error.length());
    this.flushEvery = flushEvery;
  }

  /** Whether the error is flushed after this round. */
  static boolean flushes(long round, int every) {
    return every > 0 && round > 0 && round % every == 0;
  }

  /** Upper limit of the bytes of a push of {@code length} elements. */
  static long maxBytes(PushCodec codec, long length, int flushEvery) {
    long flushBytes = flushEvery == 0 ? 0 : CodecOps.bytes(8, length);
    return Math.max(codec.maxBytes(), flushBytes);
  }

  /** Switches to another codec and keeps the error. */
  ErrorFeedback with(PushCodec other) {
    codec = other;
    return this;
  }

  @Override
  public long maxBytes() {
    return maxBytes(codec, error.length(), flushEvery);
  }

  @Override
  public void round(long number, double seconds) {
    flushes = flushes(number, flushEvery);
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
    Packing plain = Packing.of(flushes ? flushCodec : codec);
    return plain == null ? null : plain.with(error);
  }

  @Override
  public long encode(Float32Vector push, long key, MemorySegment to) {
    if (!push.isFinite()) {
      return AS_IS;
    }
    if (flushes) {
      return flushCodec.encode(error, push, to);
    }
    if (codec instanceof KernelCodec kernel) {
      return kernel.encode(error, push, to);
    }
    error.axpy(1, push);
    push.copyFrom(error);
    long bytes = codec.encode(push, key, to);
    if (bytes == AS_IS) {
      // Such a vector cannot be sent. The error keeps it, and the push is empty.
      push.fill(0);
      return codec.encode(push, key, to);
    }
    error.axpy(-1, push);
    return bytes;
  }

  @Override
  public @Nullable CodecProvider writer() {
    return flushes ? FLUSH_CODEC : codec.writer();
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
