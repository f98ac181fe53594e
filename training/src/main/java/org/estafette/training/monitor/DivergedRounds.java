package org.estafette.training.monitor;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Refusal;

/**
 * Notices when the rounds of all workers keep diverging. Without an accepted push the model never
 * changes, so they would diverge forever.
 */
final class DivergedRounds {
  /**
   * A worker needs fewer rounds than this to leave quarantine, and so does the guard to adapt to
   * new norms.
   */
  private static final int MAX_ROUNDS = 30;

  private static final double MIN_SECONDS = 10;

  /** Rounds that diverged since the last push that was applied, by worker. */
  private final Map<PeerId, Integer> diverged = new HashMap<>();

  private double firstAt;

  /** It stays when the workers leave, since the end of the run asks for it too. */
  private String reason = "";

  /** {@code live} are the run's current workers. */
  void refused(double at, Decision.Refused r, Set<PeerId> live) {
    if (r.reason().badTraining() || r.reason() == Refusal.QUARANTINED) {
      firstAt = diverged.isEmpty() ? at : firstAt;

      diverged.merge(r.header().sender(), 1, Integer::sum);
      // Every worker must have diverged, because one that has just started may do better.
      if (at - firstAt >= MIN_SECONDS
          && !live.isEmpty()
          && live.stream().allMatch(worker -> diverged.getOrDefault(worker, 0) >= MAX_ROUNDS)) {
        reason = Divergence.reason(diverged.values().stream().mapToInt(n -> n).sum());
      }
    }
  }

  /** A push was applied, so the count begins again. */
  void applied() {
    diverged.clear();
    reason = "";
  }

  void forget(PeerId worker) {
    diverged.remove(worker);
  }

  /** Why the run should be aborted; empty if it should go on. */
  String reason() {
    return reason;
  }
}
