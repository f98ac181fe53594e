package org.estafette.actor.server;

import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.scheduler.ExchangeTimes;

/** What a {@link ModelSource} has measured of its workers' exchanges, and what follows from it. */
public interface ModelLinks {
  /** Why the run goes on without that worker, and what would help; empty if it is of use. */
  default String whyUnused(PeerId worker) {
    return "";
  }

  /** The measured durations of the workers' exchanges. */
  default ExchangeTimes exchangeTimes() {
    return ExchangeTimes.NONE;
  }

  /** Records the processor time that a worker reports for an exchange. */
  default void computes(PeerId worker, double seconds) {}

  /** The seconds that the coordinator's processor takes for an exchange with that worker. */
  default double computing(PeerId worker) {
    return 0;
  }

  /** The share of a push and an answer that an exchange puts on the worker's link. */
  default double load(PeerId worker) {
    return 1;
  }

  /** The number of the worker's last round that should end after its current step; 0 for none. */
  default long roundToEnd(PeerId worker) {
    return 0;
  }
}
