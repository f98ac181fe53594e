package org.estafette.training.monitor;

import java.util.HashMap;
import java.util.Map;
import org.estafette.algorithm.Assignment;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.train.TrainOrder;

/** Knows what share of a whole batch the steps of each worker's rounds have. */
final class RoundShares {
  private final Map<PeerId, Double> latest = new HashMap<>();
  private final Map<PeerId, Assignment> assigned = new HashMap<>();

  void decided(Decision decision) {
    switch (decision) {
      case Decision.Assigned a -> {
        assigned.put(a.worker(), a.assignment());
        set(a.worker(), a.assignment().order().share());
      }
      case Decision.Mixed m -> set(m.worker(), m.share());
      default -> {}
    }
  }

  void set(PeerId worker, double share) {
    latest.put(worker, share);
  }

  /** A peer tells its share after the round, so an open round is taken to be like its last one. */
  double of(PeerId worker, long round) {
    Assignment assignment = assigned.get(worker);
    TrainOrder next =
        assignment != null && round > assignment.round() ? assignment.overlapped() : null;
    return next != null ? next.share() : latest(worker);
  }

  double latest(PeerId worker) {
    return latest.getOrDefault(worker, 1.0);
  }

  void forget(PeerId worker) {
    latest.remove(worker);
    assigned.remove(worker);
  }
}
