package org.estafette.algorithm.server;

import org.estafette.algorithm.scheduler.LinkPlan;
import org.estafette.algorithm.scheduler.Scheduler;
import org.estafette.algorithm.train.ScaledRate;
import org.jspecify.annotations.Nullable;

/** What a worker's link costs it in each round, and whether it hides that by overlapping. */
final class LinkCosts {
  /**
   * An exchange counts as at least so many steps, which by default makes a worker's own overlapped
   * rounds four steps long. From scratch, shorter ones overshoot, since they are a whole round
   * late. A fine-tune has too few steps for such rounds, so it has no such minimum.
   */
  private static final double LEAST_EXCHANGE_STEPS = 1;

  private final ServerPlan plan;
  private final ActiveWorkers active;
  private final SharedModel model;
  private final Scheduler scheduler;
  private final boolean synchronous;

  LinkCosts(ServerPlan plan, Policies<?> policies, SharedModel model) {
    this.scheduler = policies.scheduler();
    this.synchronous = policies.sharing() instanceof SyncSharing;
    this.plan = plan;
    this.active = policies.workers().active;
    this.model = model;
  }

  /** The seconds that an exchange costs the worker, or what they are worth if it overlaps. */
  double seconds(KnownWorker worker) {
    LinkPlan link = planned(plan, worker);
    if (link != null) {
      return link.overlaps() && mayOverlap()
          ? Math.max(OverlapEstimator.cost(link.seconds()), leastCost())
          : link.seconds();
    }
    if (!shouldOverlap(worker, plan.localSteps().fastest())) {
      return overhead(worker);
    }
    return Math.max(worker.timings.overlap.cost(), leastCost());
  }

  /** Whether the worker overlaps its exchanges from a round of so many steps on. */
  boolean overlaps(KnownWorker worker, int steps) {
    LinkPlan link = planned(plan, worker);
    if (link != null) {
      return plan.overlapAbove() == 0 || (link.overlaps() && mayOverlap());
    }
    // A round that was lengthened for the copies is too short for the rest of an exchange.
    return shouldOverlap(worker, leastCost() > 0 ? plan.localSteps().fastest() : steps);
  }

  /** Null until the link is measured, and in runs whose scheduler does not plan links. */
  static @Nullable LinkPlan planned(ServerPlan plan, KnownWorker worker) {
    return plan.byAgreement() ? worker.timings.link.plan() : null;
  }

  /** The seconds that an overlapped round must last for the sake of a worker's copies. */
  double shortestOverlap() {
    return costOfCopies() / CopyCost.USUAL_SHARE;
  }

  private boolean mayOverlap() {
    return synchronous || !(active.count() == 1 && plan.localSteps().longRoundsAlone());
  }

  /** Until a link is measured, the copies alone spare a fast worker more rounds of one step. */
  private double overhead(KnownWorker worker) {
    // Without a plan, overlap stays on, so one slow exchange must not switch it on.
    double measured =
        plan.byAgreement() ? worker.timings.usualOverhead() : worker.timings.overhead();
    return measured == 0
            && !worker.timings.predictable()
            && plan.overlaps()
            && copies().seconds() > worker.timings.secondsPerStep()
        ? copies().seconds()
        : measured;
  }

  /** Without a plan, an overlapped exchange is not measured, so a worker never switches back. */
  private boolean shouldOverlap(KnownWorker worker, int steps) {
    if (plan.overlapAbove() == 0) {
      return true;
    }
    if (synchronous && plan.byAgreement()) {
      return false; // Earlier releases get no plan, and expect no overlap in such rounds.
    }
    return worker.round().overlaps()
        || (mayOverlap()
            && overhead(worker)
                > plan.overlapAbove() * steps * worker.timings.steps.step(usualShare()));
  }

  private double usualShare() {
    return scheduler.plan().share();
  }

  /** The cost that keeps overlapped rounds long enough for the weights and a worker's copies. */
  private double leastCost() {
    boolean fineTunes = plan.rate() instanceof ScaledRate || plan.guard().rewards() != null;
    double ofWeights =
        plan.byAgreement() && !fineTunes
            ? LEAST_EXCHANGE_STEPS * usualShare() / active.fastestSpeed()
            : 0;
    return ofWeights > costOfCopies() ? ofWeights : costOfCopies();
  }

  private double costOfCopies() {
    if (active.count() == 1 && !plan.localSteps().longRoundsAlone()) {
      return copies().alone();
    }
    return copies().amongSeveral(plan.budget() / active.fastestSpeed());
  }

  private CopyCost copies() {
    return new CopyCost(model.parameters().length());
  }
}
