package org.estafette.algorithm.ledger;

import java.util.Map;
import org.estafette.algorithm.scheduler.Work;
import org.jspecify.annotations.Nullable;

/** A policy that chooses a worker's samples among those of a {@link SampleQueue}. */
interface Dealing {
  /** The number of samples that are left for that choice. */
  long left(Choice choice);

  /** See {@link SampleLedger#endless}. */
  default boolean endless() {
    return false;
  }

  /** Takes consecutive samples for that work, or for less; null if there are none. */
  @Nullable Samples take(int worker, Work work, Choice choice);

  /** By slot, each worker's next sample, if an exact checkpoint must store that. */
  default Map<Integer, Long> places() {
    return Map.of();
  }

  /** Restores saved {@link #places}. */
  default void restore(Map<Integer, Long> places) {}
}
