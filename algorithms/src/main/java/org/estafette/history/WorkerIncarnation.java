package org.estafette.history;

import org.estafette.algorithm.PeerId;

/** One incarnation of a worker. */
public record WorkerIncarnation(PeerId id, int incarnation) {
  static WorkerIncarnation of(int slot, int incarnation) {
    return new WorkerIncarnation(new PeerId(slot), incarnation);
  }

  @Override
  public String toString() {
    return id + "." + incarnation;
  }
}
