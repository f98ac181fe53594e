package org.estafette.algorithm.scheduler;

import org.estafette.algorithm.PushFormat;
import org.jspecify.annotations.Nullable;

/**
 * Follows each link's {@link LinkPlan}. A link that has none, because it is not measured yet or its
 * worker is of an earlier release, is judged by its usual overhead.
 */
record PlannedLinks(LinkRules.Terms terms, ScheduledWorkers all, Scheduler scheduler)
    implements LinkRules {

  @Override
  public double cost(ScheduledWorker worker) {
    LinkPlan plan = worker.link().plan();
    if (plan == null) {
      return terms.overhead(worker, 0);
    }
    return plan.overlaps() && terms.mayOverlap(all)
        ? Math.max(Link.COST_OF_HIDDEN * plan.seconds(), terms.costOfCopies(all))
        : plan.seconds();
  }

  @Override
  public boolean overlaps(ScheduledWorker worker, int steps) {
    LinkPlan plan = worker.link().plan();
    return terms.overlapAbove() == 0
        || (plan == null ? worker.round().overlaps() : plan.overlaps() && terms.mayOverlap(all));
  }

  @Override
  public @Nullable PushFormat format(ScheduledWorker worker) {
    return worker.link().format();
  }
}
