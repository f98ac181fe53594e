package org.estafette.algorithm.legacy;

import org.estafette.algorithm.PushFormat;
import org.estafette.algorithm.scheduler.Link;
import org.estafette.algorithm.scheduler.LinkRules;
import org.estafette.algorithm.scheduler.ScheduledWorker;
import org.estafette.algorithm.scheduler.ScheduledWorkers;
import org.jspecify.annotations.Nullable;

/**
 * Judges a link by its latest exchange. A worker that has begun to overlap never stops, and chooses
 * its bits itself.
 */
record LatestOverhead(LinkRules.Terms terms, ScheduledWorkers all) implements LinkRules {
  @Override
  public double cost(ScheduledWorker worker) {
    return isWorthHiding(worker, terms.schedule().fastest())
        ? Math.max(Link.COST_OF_HIDDEN * worker.link().overlapped(), terms.costOfCopies(all))
        : overhead(worker);
  }

  @Override
  public boolean overlaps(ScheduledWorker worker, int steps) {
    // A round that was lengthened for the copies is too short for the rest of an exchange.
    return isWorthHiding(worker, terms.costOfCopies(all) > 0 ? terms.schedule().fastest() : steps);
  }

  @Override
  public @Nullable PushFormat format(ScheduledWorker worker) {
    return null;
  }

  private double overhead(ScheduledWorker worker) {
    return terms.overhead(worker, worker.link().overhead());
  }

  private boolean isWorthHiding(ScheduledWorker worker, int steps) {
    return terms.overlapAbove() == 0
        || worker.round().overlaps()
        || (terms.mayOverlap(all)
            && overhead(worker) > terms.overlapAbove() * steps * worker.steps().step(1));
  }
}
