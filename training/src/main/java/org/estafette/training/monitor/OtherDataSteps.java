package org.estafette.training.monitor;

import java.util.Map;
import java.util.TreeMap;
import org.estafette.training.record.WorkerMachine;
import org.jspecify.annotations.Nullable;

/** Counts the steps that nodes have taken on data of their own, by host name. Thread-safe. */
final class OtherDataSteps {
  /** Nodes choose their names, so there could be any number. */
  private static final int MAX_HOSTS = 256;

  private final Map<String, Long> steps = new TreeMap<>();

  /** Counts a round, unless its machine has the run's data or does not say. */
  synchronized void count(@Nullable WorkerMachine machine, long round) {
    if (machine != null && Boolean.TRUE.equals(machine.ownData())) {
      boolean named = steps.size() < MAX_HOSTS || steps.containsKey(machine.host());
      steps.merge(named ? machine.host() : "other machines", round, Long::sum);
    }
  }

  synchronized void restore(Map<String, Long> saved) {
    steps.putAll(saved);
  }

  synchronized Map<String, Long> byHost() {
    return new TreeMap<>(steps);
  }
}
