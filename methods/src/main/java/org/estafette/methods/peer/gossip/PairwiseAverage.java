package org.estafette.methods.peer.gossip;

import org.estafette.memory.FlatVector;

/**
 * Two workers replace both their models by the mean, without blocking (AD-PSGD; Lian et al., 2018).
 * One sends its model; the other moves half of the difference towards it and answers with that
 * half, which the first adds. The sum over all workers is preserved even if their models change in
 * the meantime; if they do not, both hold the mean.
 */
public final class PairwiseAverage {
  private final FlatVector x;

  /**
   * @param x changed in place
   */
  public PairwiseAverage(FlatVector x) {
    this.x = x;
  }

  public FlatVector parameters() {
    return x;
  }

  /** Writes the request: this worker's current model. */
  public void ask(FlatVector into) {
    into.copyFrom(x);
  }

  /**
   * Answers a request: half ← (x − theirs)/2, x ← x − half.
   *
   * @return ‖x − theirs‖ before
   */
  public double answer(FlatVector theirs, FlatVector half) {
    half.difference(x, theirs);
    double distance = Math.sqrt(half.squaredNorm());
    half.scale(0.5);
    x.axpy(-1, half);
    return distance;
  }

  /** Applies the reply to this worker's request: x ← x + half. */
  public void take(FlatVector half) {
    x.axpy(1, half);
  }

  /** Applies a gradient that was computed on an older model: x ← x − Δ. */
  public void trained(FlatVector delta) {
    x.axpy(-1, delta);
  }
}
