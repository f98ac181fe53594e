package org.estafette.algorithm.server;

import java.util.Collection;

/**
 * A round's claim to weight, and the highest totals of the claims that were in flight with it. A
 * weight that is measured against these totals keeps a bound for all pushes that are in flight at
 * any one moment, whoever joins later, and however wrong the speeds behind the claims were.
 */
final class Claim {
  double own;
  double sum;
  double squares;

  /** Gives the round that a worker has just begun its claim. */
  static void stake(KnownWorker worker, double own, Collection<KnownWorker> all) {
    worker.claim.own = own;
    worker.claim.sum = 0;
    worker.claim.squares = 0;
    double sum = 0;
    double squares = 0;
    for (KnownWorker w : all) {
      if (w.training()) {
        sum += w.claim.own;
        squares += w.claim.own * w.claim.own;
      }
    }
    for (KnownWorker w : all) {
      if (w.training()) {
        w.claim.sum = Math.max(w.claim.sum, sum);
        w.claim.squares = Math.max(w.claim.squares, squares);
      }
    }
  }

  /** False for a round that a former server has assigned. */
  boolean known() {
    return own > 0;
  }
}
