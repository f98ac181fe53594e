package org.estafette.training.monitor;

import java.util.Map;
import java.util.TreeMap;
import org.estafette.training.record.WorkerMachine;
import org.jspecify.annotations.Nullable;

/**
 * Counts the steps that nodes have taken on data of their own, by host name. A step on a part of a
 * batch counts as that part. Thread-safe.
 */
final class OtherDataSteps {
  /** Nodes choose their names, so there could be any number. */
  private static final int MAX_HOSTS = 256;

  private final Map<String, Double> steps = new TreeMap<>();

  /** Counts a round, unless its machine has the run's data or does not say. */
  synchronized void count(@Nullable WorkerMachine machine, double batches) {
    if (machine != null && Boolean.TRUE.equals(machine.ownData())) {
      boolean named = steps.size() < MAX_HOSTS || steps.containsKey(machine.host());
      steps.merge(named ? machine.host() : "other machines", batches, Double::sum);
    }
  }

  synchronized void restore(Map<String, Long> saved) {
    saved.forEach((host, count) -> steps.put(host, (double) count));
  }

  synchronized Map<String, Long> byHost() {
    Map<String, Long> whole = new TreeMap<>();
    // A host that has trained at all must not be listed with 0.
    steps.forEach((host, count) -> whole.put(host, Math.max(1, Math.round(count))));
    return whole;
  }
}
