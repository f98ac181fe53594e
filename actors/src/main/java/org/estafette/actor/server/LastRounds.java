package org.estafette.actor.server;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.estafette.algorithm.PeerId;

/**
 * The rounds for which an interrupted run waits. Its workers have probably had the same signal, and
 * leave after their next push. A worker that pushes twice has not, and is no longer awaited.
 */
final class LastRounds {
  private final Map<PeerId, Integer> pushesLeft = new HashMap<>();

  LastRounds(List<PeerId> busy) {
    busy.forEach(worker -> pushesLeft.put(worker, 2));
  }

  void pushed(PeerId worker) {
    pushesLeft.computeIfPresent(worker, (_, left) -> left == 1 ? null : left - 1);
  }

  boolean areIn(WorkerRegistry workers) {
    return pushesLeft.keySet().stream().allMatch(worker -> workers.find(worker) == null);
  }
}
