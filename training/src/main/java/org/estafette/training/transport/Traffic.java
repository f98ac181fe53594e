package org.estafette.training.transport;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.estafette.algorithm.DirectShare;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Update;
import org.estafette.algorithm.codec.EncodedVector;
import org.estafette.algorithm.codec.Encoding;
import org.estafette.training.wire.Payloads;
import org.estafette.training.wire.UpdateCodec;
import org.jspecify.annotations.Nullable;

/** Counts the bytes of tensors for each worker at a port. Thread-safe. */
public final class Traffic {
  private final Map<Integer, AtomicReference<Count>> counters = new ConcurrentHashMap<>();

  /** A worker's bytes, and its last tensor's codec: "none" for float32, null before the first. */
  public record Count(long sent, long received, @Nullable String codec) {
    public static final Count NONE = new Count(0, 0, null);
  }

  Traffic() {}

  /** Adds a worker's bytes to that counter, until {@link #unregister}. */
  public void register(PeerId worker, AtomicReference<Count> counter) {
    counters.put(worker.slot(), counter);
  }

  /** Does nothing if another worker at this port has taken the slot meanwhile. */
  public void unregister(PeerId worker, AtomicReference<Count> counter) {
    counters.remove(worker.slot(), counter);
  }

  /** Call this before the update is packed. */
  void sent(Update update) {
    AtomicReference<Count> counter = counters.get(update.header().sender().slot());
    if (counter != null) {
      long bytes = Payloads.packedBytes(update);
      Encoding encoding = EncodedVector.encoding(UpdateCodec.payload(update));
      String codec =
          update instanceof DirectShare ? null : encoding == null ? "none" : encoding.codec();
      counter.updateAndGet(
          c -> new Count(c.sent() + bytes, c.received(), codec == null ? c.codec() : codec));
    }
  }

  void received(int slot, long bytes) {
    AtomicReference<Count> counter = counters.get(slot);
    if (counter != null) {
      counter.updateAndGet(c -> new Count(c.sent(), c.received() + bytes, c.codec()));
    }
  }
}
