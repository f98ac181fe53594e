package org.estafette.training.monitor;

import java.util.HashMap;
import java.util.Map;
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
  private double lastAt;

  void refused(double at, Decision.Refused r) {
    if (r.reason().badTraining() || r.reason() == Refusal.QUARANTINED) {
      firstAt = diverged.isEmpty() ? at : firstAt;
      lastAt = at;
      diverged.merge(r.header().sender(), 1, Integer::sum);
    }
  }

  /** A push was applied, so the count begins again. */
  void applied() {
    diverged.clear();
  }

  void forget(PeerId worker) {
    diverged.remove(worker);
  }

  /** Why a run with that many live workers should be aborted; empty if it should go on. */
  String reason(int liveWorkers) {
    boolean soon = lastAt - firstAt < MIN_SECONDS;
    // Every worker must have diverged, because one that has just started may do better.
    boolean others = diverged.size() < liveWorkers;
    return soon || others || diverged.values().stream().anyMatch(n -> n < MAX_ROUNDS)
        ? ""
        : Divergence.reason(diverged.values().stream().mapToInt(n -> n).sum());
  }
}
