package org.estafette.algorithm.scheduler;

import org.estafette.algorithm.PushFormat;
import org.jspecify.annotations.Nullable;

/**
 * Follows each link's {@link LinkPlan}. A link that has none, because it is not measured yet or its
 * worker is of an earlier release, is judged by its usual overhead.
 */
record PlannedLinks(LinkRules.Terms terms, ScheduledWorkers all, Scheduler scheduler)
    implements LinkRules {
  /**
   * An exchange counts as at least so many steps, which by default makes a worker's own overlapped
   * rounds four steps long. From scratch, shorter ones overshoot, since they are a whole round
   * late. A fine-tune has too few steps for such rounds, so it has no such minimum.
   */
  private static final double LEAST_EXCHANGE_STEPS = 1;

  @Override
  public double cost(ScheduledWorker worker) {
    LinkPlan plan = worker.link().plan();
    if (plan != null) {
      return plan.overlaps() && terms.mayOverlap(all) ? hidden(plan.seconds()) : plan.seconds();
    }
    return overlapsUnplanned(worker, terms.schedule().fastest())
        ? hidden(worker.link().overlapped())
        : overhead(worker);
  }

  @Override
  public boolean overlaps(ScheduledWorker worker, int steps) {
    LinkPlan plan = worker.link().plan();
    if (plan != null) {
      return terms.overlapAbove() == 0 || (plan.overlaps() && terms.mayOverlap(all));
    }
    // A round that was lengthened for the copies is too short for the rest of an exchange.
    return overlapsUnplanned(worker, leastCost() > 0 ? terms.schedule().fastest() : steps);
  }

  @Override
  public @Nullable PushFormat format(ScheduledWorker worker) {
    return worker.link().format();
  }

  private double hidden(double seconds) {
    return Math.max(Link.COST_OF_HIDDEN * seconds, leastCost());
  }

  /** Without a plan, overlap stays on, so one slow exchange must not switch it on. */
  private double overhead(ScheduledWorker worker) {
    return terms.overhead(worker, worker.link().usualOverhead());
  }

  /** Without a plan, an overlapped exchange is not measured, so a worker never switches back. */
  private boolean overlapsUnplanned(ScheduledWorker worker, int steps) {
    if (terms.overlapAbove() == 0) {
      return true;
    }
    if (terms.synchronous()) {
      return false; // Earlier releases get no plan, and expect no overlap in such rounds.
    }
    double step = worker.steps().step(scheduler.plan().share());
    return worker.round().overlaps()
        || (terms.mayOverlap(all) && overhead(worker) > terms.overlapAbove() * steps * step);
  }

  /** The cost that keeps overlapped rounds long enough for the weights and a worker's copies. */
  private double leastCost() {
    double ofWeights =
        terms.fineTunes()
            ? 0
            : LEAST_EXCHANGE_STEPS * scheduler.plan().share() / all.fastestSpeed();
    double ofCopies = terms.costOfCopies(all);
    return ofWeights > ofCopies ? ofWeights : ofCopies;
  }
}
