package org.estafette.algorithm.robust;

import org.apiguardian.api.API;
import org.estafette.memory.FlatVector;

/**
 * Combines several pseudo-gradients into one. Their order does not matter, except for rounding. A
 * user's own rule implements this, is public, has a public no-argument constructor, and is named as
 * {@code estafette.outer.aggregation.rule}; it is used by one thread at a time, and should allocate
 * nothing after its first use.
 */
@API(status = API.Status.STABLE)
public interface Aggregation {
  /**
   * into ← the aggregate.
   *
   * @param deltas Δ_1 … Δ_count, finite, all of the length of {@code into}; not modified
   * @param weights their weights, which sum to at most 1; a rule that selects pushes overwrites
   *     them with the weights it used
   * @param count how many there are, at least 1: workers that left or are in quarantine are missing
   */
  void aggregate(FlatVector into, FlatVector[] deltas, double[] weights, int count);

  /**
   * Whether another synchronous round may begin; otherwise the run ends. Called before each round.
   *
   * @param round number of the round, from 0
   */
  default boolean allows(long round) {
    return true;
  }

  /** Whether a worker takes part in a synchronous round. */
  default boolean selects(long round, int worker) {
    return true;
  }

  /** Whether a round without any pushes is aggregated as well. */
  default boolean aggregatesEmptyRounds() {
    return false;
  }

  /** Minimum number of pushes for the rule's guarantee; reported for runs with fewer workers. */
  default int least() {
    return 1;
  }
}
