package org.estafette.algorithm.peer;

import org.estafette.algorithm.mailbox.Mailbox.Arrival;
import org.estafette.memory.FlatVector;

/** Sees what a {@link PeerWorker} gives its mailbox and what comes of it, to check a method. */
public interface PeerObserver {
  default void rewired(Neighbourhood around, long generation) {}

  default void began(FlatVector x) {}

  default void trained(FlatVector x, FlatVector delta, double rate) {}

  /** The mailbox has applied or taken a neighbour's update. */
  default void taken(Arrival update) {}

  /** An exchange has ended, and is the last of its round unless there are {@code more}. */
  default void averaged(FlatVector x, double mass, boolean more) {}
}
