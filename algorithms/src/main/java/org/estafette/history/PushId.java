package org.estafette.history;

import org.estafette.algorithm.Header;

/** Identifies a push across retransmissions. */
public record PushId(long run, int slot, int incarnation, long sequence) {
  public static PushId of(Header h) {
    return new PushId(h.run(), h.sender().slot(), h.incarnation(), h.sequence());
  }

  @Override
  public String toString() {
    return "worker-" + slot + "." + incarnation + "#" + sequence;
  }
}
