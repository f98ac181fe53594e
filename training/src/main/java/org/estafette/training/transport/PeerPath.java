package org.estafette.training.transport;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.IntConsumer;

/**
 * What is known about the path from a member to another: the size of the packets that get through.
 * Frames wait for the first finding, since a stream into a bad path swallows them. Thread-safe.
 */
final class PeerPath {
  /** The size for a path on which nothing arrives. */
  static final int CUT = 0;

  /** What a waiting frame is told if its peer is gone. */
  static final int GONE = -1;

  /** How long each probe waits. All must agree before a path counts as bad. */
  private static final Duration[] PATIENCE = {Duration.ofSeconds(2), Duration.ofSeconds(4)};

  /** Sends packets along the path. */
  interface Probe {
    /** Blocks, and returns {@code size} if such packets arrive, or else the largest that do. */
    int largest(int size, Duration patience);
  }

  private final Queue<IntConsumer> waiting = new ArrayDeque<>();
  private final int usual;

  /** It only shrinks, so that a path does not swallow frames again and again. */
  private volatile int size;

  private boolean known;
  private boolean cut;
  private boolean gone;

  /** {@code usual} is the size of the packets that both ends would use. */
  PeerPath(int usual) {
    this.usual = usual;
    this.size = usual;
  }

  /** Tells a frame, now or later and in order, the size of its packets. */
  synchronized void send(IntConsumer frame) {
    if (known || gone) {
      frame.accept(gone ? GONE : packets());
    } else {
      waiting.add(frame);
    }
  }

  /** Probes the path, and releases the frames that wait. Blocks. */
  void check(Probe probe) {
    int before = size;
    int best = CUT;
    for (int i = 0; i < PATIENCE.length && best < before; i++) {
      best = Math.max(best, probe.largest(before, PATIENCE[i]));
    }
    synchronized (this) {
      known = true;
      cut = best == CUT;
      size = cut ? before : best;
      release();
    }
  }

  private void release() {
    for (IntConsumer frame = waiting.poll(); frame != null; frame = waiting.poll()) {
      send(frame);
    }
  }

  /** The size of the packets that get through; the usual one before the first check. */
  synchronized int packets() {
    return cut ? CUT : size;
  }

  /** The size of the packets of its stream, which a cut does not change. */
  int size() {
    return size;
  }

  boolean isBad() {
    return packets() < usual;
  }

  synchronized void end() {
    gone = true;
    release();
  }
}
