package org.estafette.lab.experiment;

import org.estafette.memory.FlatVector;

/** Transforms one worker's pseudo-gradients on their way to the server. */
public interface Sender {
  /** Sends pseudo-gradients unchanged. */
  Sender UNCOMPRESSED = (push, round) -> {};

  /**
   * Replaces a pseudo-gradient by what the server receives.
   *
   * @param round from 0 on
   */
  void send(FlatVector push, long round);

  /** Moves the parameters from which the worker starts its next round. */
  default void startFrom(FlatVector parameters) {}
}
