package org.estafette.channel;

import org.agrona.collections.Hashing;
import org.agrona.collections.Long2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/** The windows of a media driver's incoming UDP streams. Used by the driver's one thread. */
final class IncomingStreams {
  private static final long RECOUNT_NANOS = 10_000_000;

  /** A stream that has been silent for so long leaves its share to the others. */
  private static final long SILENCE_NANOS = 200_000_000;

  private final Long2ObjectHashMap<CongestionWindow> windows = new Long2ObjectHashMap<>();
  private final int buffer;
  private int sending;
  private long countedAt;

  /**
   * @param buffer bytes that may wait in the socket
   */
  IncomingStreams(int buffer) {
    this.buffer = buffer;
  }

  int buffer() {
    return buffer;
  }

  /** The part of the buffer for each stream that is sending. */
  int share(long now) {
    if (sending == 0 || now - countedAt > RECOUNT_NANOS) {
      countedAt = now;
      sending = 0;
      for (CongestionWindow window : windows.values()) {
        sending += window.hasReceivedSince(now - SILENCE_NANOS) ? 1 : 0;
      }
    }
    return buffer / Math.max(1, sending);
  }

  /** Makes a window, which is found until it is removed or its stream gets a newer one. */
  CongestionWindow open(int session, int stream, int mtu, int term, long now) {
    CongestionWindow window = new CongestionWindow(mtu, term, now, this);
    windows.put(Hashing.compoundKey(session, stream), window);
    return window;
  }

  @Nullable CongestionWindow find(int session, int stream) {
    return windows.get(Hashing.compoundKey(session, stream));
  }

  void remove(CongestionWindow window) {
    windows.values().remove(window);
  }
}
