package org.estafette.history;

import org.estafette.algorithm.Header;
import org.estafette.algorithm.PeerId;

/** Identifies a message between workers by sender, sequence number and recipient. */
public record MessageId(PushId name, int to) {
  public static MessageId of(Header h, PeerId to) {
    return new MessageId(PushId.of(h), to.slot());
  }

  WorkerIncarnation sender() {
    return WorkerIncarnation.of(name.slot(), name.incarnation());
  }

  @Override
  public String toString() {
    return name + " to worker-" + to;
  }
}
