package org.estafette.algorithm.scheduler;

import static org.estafette.algorithm.scheduler.Constants.COLD_SECONDS;

import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * The links of a server's workers. Each has its own plan, and a slow one delays only its worker.
 *
 * @param longestStall the steps for which a worker rather waits for an exchange than overlaps it
 */
record OwnLinks(double longestStall) implements Links {
  @Override
  public @Nullable LinkPlan plan(TimedWorker worker) {
    return worker.link().plan();
  }

  @Override
  public Pace over(TimedWorker worker, Pace pace) {
    LinkPlan plan = plan(worker);
    if (plan == null) {
      return pace;
    }
    double margin = PlannedRoster.marginOf(worker);
    return (worker.mayWait() && plan.seconds() > COLD_SECONDS ? pace.dispensable() : pace)
        .withExchange(margin * plan.stall(), margin * worker.link().hidden())
        .withDirect(worker.link().isDirect());
  }

  @Override
  public void replan(Collection<? extends TimedWorker> workers, RoundPlan run) {
    for (TimedWorker worker : workers) {
      Link link = worker.link();
      link.replan(run, link.mayOverlap() ? longestStall : Double.POSITIVE_INFINITY);
    }
  }
}
