package org.estafette.algorithm.codec;

import java.lang.foreign.MemorySegment;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.apiguardian.api.API;
import org.estafette.algorithm.train.PushPreparation;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the pushes of one worker. It may keep vectors between pushes, as error feedback does, and
 * is notified of each push's outcome.
 *
 * <p>Per round: {@link #prepare} on the training thread, {@link #encode} when the push is sent, and
 * {@link #applied}, {@link #returned} or {@link #forget} when the outcome is known. A round may be
 * discarded after {@code prepare}, so changes to the codec's state must take effect only in {@code
 * encode}. The calls never overlap, and each sees the writes of the earlier ones.
 */
@API(status = API.Status.STABLE)
public interface PushCodec extends PushPreparation {
  /** Returned by {@link #encode} if the vector is to be sent unencoded. */
  long AS_IS = -1;

  /**
   * Upper limit of the bytes that {@link #encode} writes: at most four per element, the size of the
   * unencoded vector. 0 for a codec that never encodes.
   */
  long maxBytes();

  /**
   * Does part of the encoding on the device, on the worker's training thread. Does nothing by
   * default.
   */
  @Override
  default void prepare(Device device, DeviceVector push, int shard, long shardStep) {}

  /**
   * Called before {@link #encode} with the worker's round, for codecs that send parts of the model
   * in turn, or adapt to the link's throughput. Does nothing by default.
   *
   * @param number of the round
   * @param seconds duration of its local steps; NaN for an answer
   */
  default void round(long number, double seconds) {}

  /**
   * Called after {@link #round} for a push. Does nothing by default.
   *
   * @param seconds duration of one local step
   * @param overlaps whether the worker trains on while the push is under way
   */
  default void step(double seconds, boolean overlaps) {}

  /** The throughput of the worker's link, as last measured. Does nothing by default. */
  default void link(double bytesPerSecond) {}

  /**
   * The bits per parameter that the server asks for in the next push; 0 if it leaves that to the
   * worker. Does nothing by default.
   */
  default void bits(double chosen) {}

  /**
   * False if the next push is known to be sent unencoded, so that {@link #encode} is not called and
   * no memory is needed for its bytes. Until {@link #link} is called, the link counts as fast.
   */
  default boolean encodesNext() {
    return true;
  }

  /**
   * Encodes a pseudo-gradient and replaces {@code push} by exactly what {@link
   * CodecProvider#decode} will return, since that is what the worker counts as sent.
   *
   * @param key seeds the random numbers of this push; see {@link
   *     org.estafette.algorithm.random.CounterRandom}
   * @param to {@link #maxBytes} bytes, contents undefined, aligned to 64
   * @return number of bytes written, or {@link #AS_IS} if {@code push} cannot be encoded, for
   *     example because of NaN; the codec then keeps its state and is not told the outcome of this
   *     push
   */
  long encode(Float32Vector push, long key, MemorySegment to);

  /** The codec that wrote the bytes, if it differs from the one that created this; else null. */
  default @Nullable CodecProvider writer() {
    return null;
  }

  /** The vectors kept between pushes, by name; none for a codec without memory. */
  default SequencedMap<String, FlatVector> memory() {
    return Collections.unmodifiableSequencedMap(new LinkedHashMap<>());
  }

  /**
   * Restores what {@link #memory} returned when a simulation was saved. By default vectors of the
   * same names are overwritten.
   */
  default void restore(SequencedMap<String, FlatVector> saved) {
    memory()
        .forEach((name, here) -> {
          FlatVector before = saved.get(name);
          if (before != null) {
            here.copyFrom(before);
          }
        });
  }

  /**
   * Changes the parameters from which the worker is about to start a round: a codec that has an
   * error buffer can apply this share of it here. Does nothing by default.
   */
  default void stepAhead(FlatVector parameters, double share) {}

  /** The server has applied the push. Called only for codecs with memory. */
  default void applied() {}

  /**
   * The push had no effect on the server, so an error buffer should add it again. Called only for
   * codecs with memory.
   *
   * @param push as {@link #encode} left it; valid during this call
   */
  default void returned(PushReturn why, Float32Vector push) {}

  /**
   * The accumulated error must be dropped, along with all pushes in flight: it may have made a push
   * corrupt, or the run has assigned its steps again.
   */
  default void forget() {}
}
