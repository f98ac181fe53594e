package org.estafette.lab.history.peer;

import org.estafette.algorithm.Header;
import org.estafette.algorithm.PeerId;
import org.estafette.history.PushId;

/** Identifies a message between workers by sender, sequence number and recipient. */
public record MessageId(PushId name, int to) {
  static MessageId of(Header h, PeerId to) {
    return new MessageId(PushId.of(h), to.slot());
  }

  @Override
  public String toString() {
    return name + " to worker-" + to;
  }
}
