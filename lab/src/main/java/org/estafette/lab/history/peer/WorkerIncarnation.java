package org.estafette.lab.history.peer;

import org.estafette.algorithm.PeerId;

/** One incarnation of a worker. */
public record WorkerIncarnation(PeerId id, int incarnation) {
  @Override
  public String toString() {
    return id + "." + incarnation;
  }
}
