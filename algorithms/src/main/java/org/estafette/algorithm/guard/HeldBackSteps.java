package org.estafette.algorithm.guard;

import java.util.HashMap;
import java.util.Map;
import org.estafette.algorithm.PeerId;

/**
 * Estimates how many steps a compressed push holds. Error feedback sends a part of each round with
 * later ones, so a short round after long ones has a long push.
 */
public final class HeldBackSteps {
  /** The share that is left for the next push, as with four fragments. */
  private static final double KEPT = 0.75;

  private final Map<PeerId, Double> heldBack = new HashMap<>();

  /** The held-back steps that are assumed for a worker that has not pushed to this server. */
  private double initial;

  /** Records a push, and returns its own steps plus those that earlier pushes may have left. */
  public int add(PeerId worker, int steps, boolean compressed) {
    double all = steps + (compressed ? heldBack.getOrDefault(worker, initial) : 0);
    heldBack.put(worker, KEPT * all);
    return (int) Math.ceil(all);
  }

  /**
   * Assumes that each worker holds back as much as the longest saved round, since workers keep
   * their errors when the server is replaced.
   */
  public void restore(GuardState state) {
    heldBack.clear();
    initial = state.norms().stream().mapToInt(GuardState.Norm::steps).max().orElse(0);
  }
}
