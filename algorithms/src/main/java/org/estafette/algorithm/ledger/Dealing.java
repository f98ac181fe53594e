package org.estafette.algorithm.ledger;

import java.util.Map;
import org.estafette.algorithm.scheduler.Work;
import org.jspecify.annotations.Nullable;

/** A way to choose a worker's samples among those of a {@link SampleQueue}. */
interface Dealing {
  /** The number of samples that are left for that choice. */
  long left(Choice choice);

  /** See {@link SampleLedger#endless}. */
  default boolean endless() {
    return false;
  }

  /** Takes consecutive samples for that work, or for less; null if there are none. */
  @Nullable Samples take(int worker, Work work, Choice choice);

  /** Where each worker stands, by its slot, if an exact checkpoint is to store that. */
  default Map<Integer, Long> places() {
    return Map.of();
  }

  /** Begins anew with the workers at these {@link #places}. */
  default void restore(Map<Integer, Long> places) {}
}
