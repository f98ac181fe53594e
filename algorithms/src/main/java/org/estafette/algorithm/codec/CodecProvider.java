package org.estafette.algorithm.codec;

import java.lang.foreign.MemorySegment;
import java.util.Optional;
import java.util.function.Supplier;
import org.apiguardian.api.API;
import org.estafette.algorithm.method.MethodProvider;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.device.CodecOps;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;

/**
 * Encodes pushes in fewer bytes; {@code estafette.exchange.codec} gives its name. The class must be
 * public, have a public no-argument constructor, and be annotated
 * {@code @AutoService(CodecProvider.class)}. Pushes go to a server, so your codec works with {@code
 * async} and {@code sync} only, which {@link #methodInfo} must state.
 */
@API(status = API.Status.STABLE)
public interface CodecProvider extends MethodProvider {
  /**
   * A codec for the pushes of one worker.
   *
   * @throws IllegalArgumentException if an option is invalid; the message should name it
   */
  PushCodec create(Request request);

  /**
   * Decodes a vector. The sender's options may differ from this node's, so the bytes must contain
   * everything needed. Several threads may call this at the same time.
   *
   * @param from exactly the bytes written by {@link PushCodec#encode}
   * @param layout the tensors of the vector
   * @param into contents undefined, except with {@link #decodesInPlace}
   * @throws IllegalArgumentException if the bytes are invalid; the message should say why. An
   *     access out of bounds has the same effect
   */
  void decode(MemorySegment from, Layout layout, Float32Vector into);

  /**
   * A codec for the server's answers to one worker, which encodes the difference between the
   * server's parameters and the worker's. What it loses is included in the next difference, so it
   * needs no memory of its own. The server keeps a copy of each worker's parameters for this. Empty
   * if answers are not encoded.
   */
  default Optional<PushCodec> createForAnswers(Request request) {
    return Optional.empty();
  }

  /**
   * Whether what the codec leaves out of a push is added to the next one: {@link ErrorFeedback}. By
   * default it is not, and the codec may track its error itself.
   */
  default FeedbackUse feedback() {
    return FeedbackUse.OWN;
  }

  /** Version of the byte format; increase it whenever that changes. */
  default int version() {
    return 1;
  }

  /**
   * Whether {@link #decode} works if the bytes start at the same address as the vector. Otherwise
   * they are copied first.
   */
  default boolean decodesInPlace() {
    return false;
  }

  /** The name and version sent with the bytes. */
  default Encoding encoding() {
    return new Encoding(methodInfo().name(), version());
  }

  /**
   * The settings with which to create a codec.
   *
   * @param layout the tensors of every push
   * @param seed the run's seed
   * @param values of the options that {@link #methodInfo} declares
   * @param feedback whether error feedback is on: errors should then be small, but may be biased
   * @param flushEvery rounds between flushes of the {@link ErrorFeedback} buffer; 0 for never
   * @param errors allocates the zeroed error buffer
   * @param kernels of the device that compresses
   */
  record Request(
      Layout layout,
      long seed,
      OptionValues values,
      boolean feedback,
      int flushEvery,
      Supplier<Float32Vector> errors,
      CodecOps kernels) {
    /** For a codec on the CPU that never flushes its error. */
    public Request(Layout layout, long seed, OptionValues values, boolean feedback) {
      this(
          layout,
          seed,
          values,
          feedback,
          0,
          () -> Float32Vector.allocate(layout.length()),
          CodecOps.host());
    }

    /** For a codec without error feedback. */
    public Request(Layout layout, long seed, OptionValues values) {
      this(layout, seed, values, false);
    }

    public Request with(boolean errorFeedback) {
      return new Request(layout, seed, values, errorFeedback, flushEvery, errors, kernels);
    }

    public Request flushing(int every) {
      return new Request(layout, seed, values, feedback, every, errors, kernels);
    }

    public Request on(CodecOps device) {
      return new Request(layout, seed, values, feedback, flushEvery, errors, device);
    }

    /** The value of an option that the codec declares. */
    public <T> T get(Option<T> option) {
      return values.get(option);
    }
  }
}
