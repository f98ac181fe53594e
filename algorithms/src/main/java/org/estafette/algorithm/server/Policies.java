package org.estafette.algorithm.server;

import org.estafette.algorithm.guard.GuardPlan;
import org.estafette.algorithm.outer.PhasedOuter;
import org.estafette.algorithm.pace.ShardChoice;
import org.estafette.algorithm.server.SlowWorkers.Criterion;
import org.estafette.algorithm.train.ScaledRate;
import org.jspecify.annotations.Nullable;

/**
 * The policies of a server, and the workers that they look at. They are chosen here, once, so that
 * the server does not ask what kind of run it serves.
 *
 * @param budget which steps a round gets
 * @param sharing how many of the last steps each worker gets
 * @param weighting how much a push counts
 */
record Policies<S extends StepSharing>(
    KnownWorkers workers, StepBudget budget, S sharing, PushWeighting weighting) {

  /** What the steps of a run learn from. */
  private enum StepKind {
    EXAMPLES(StepEstimate.LATEST, Double.POSITIVE_INFINITY),
    /** Weights and batches follow the speeds, and should not jump with each measurement. */
    EXAMPLES_BY_AGREEMENT(StepEstimate.SMOOTHED, Double.POSITIVE_INFINITY),
    REWARDS(StepEstimate.SMOOTHED, RewardWeighting.FULL_WEIGHT_AGE);

    final StepEstimate estimate;
    final double longestExchange;

    StepKind(StepEstimate estimate, double longestExchange) {
      this.estimate = estimate;
      this.longestExchange = longestExchange;
    }

    static StepKind of(ServerPlan plan) {
      if (plan.guard().rewards() != null) {
        return REWARDS;
      }
      return byAgreement(plan) ? EXAMPLES_BY_AGREEMENT : EXAMPLES;
    }
  }

  static Policies<AsyncSharing> asynchronous(ServerPlan plan) {
    StepKind steps = StepKind.of(plan);
    KnownWorkers workers = new KnownWorkers(steps.estimate);
    StepBudget budget = budgetOf(plan, workers);
    AsyncSharing sharing =
        switch (budget) {
          case OwnSteps _, StreamedSteps _ ->
              new FirstComeFirstServed(
                  plan,
                  workers,
                  budget,
                  new SlowWorkers(
                      plan, workers, plan.favoursTheFast() ? Criterion.STALE : Criterion.NOBODY));
          case SharedSteps shared ->
              new FinishTogether(
                  plan,
                  workers,
                  shared,
                  new SlowWorkers(plan, workers, Criterion.ADDS_LITTLE),
                  steps.longestExchange);
        };
    PushWeighting weighting = weightingOf(plan, workers, budget);
    if (Double.isNaN(plan.weight()) && plan.rate() instanceof ScaledRate rate) {
      weighting =
          new PushWeighting.ByShareOfSteps(workers.active, budget, sharing.slowWorkers, rate);
    } else if (weighting instanceof PushWeighting.BySteps && steps == StepKind.REWARDS) {
      weighting = new RewardWeighting(workers.active, budget, sharing.slowWorkers);
    }
    return new Policies<>(workers, budget, sharing, weighting);
  }

  /**
   * @param phased the outer optimizer, if a round takes several exchanges
   */
  static Policies<SyncSharing> synchronous(ServerPlan plan, @Nullable PhasedOuter phased) {
    KnownWorkers workers = new KnownWorkers(StepKind.of(plan).estimate);
    StepBudget budget = budgetOf(plan, workers);
    return new Policies<>(
        workers,
        budget,
        new SyncSharing(
            workers,
            budget,
            new SlowWorkers(
                plan, workers, byAgreement(plan) ? Criterion.HOLDS_UP_ROUNDS : Criterion.NOBODY),
            phased),
        weightingOf(plan, workers, budget));
  }

  /** For pushes of that length. */
  HonestPushes honestPushes(ServerPlan plan, long length) {
    GuardPlan.Rewards rewards = plan.guard().rewards();
    return rewards == null
        ? new HonestPushes.Steady()
        : new RewardedPushes(plan, rewards, workers, length);
  }

  private static StepBudget budgetOf(ServerPlan plan, KnownWorkers workers) {
    return switch (plan.shards()) {
      case ShardChoice.Shared _ -> new SharedSteps(plan, workers);
      case ShardChoice.Streamed _ -> new StreamedSteps(plan, workers);
      default -> new OwnSteps(plan, workers);
    };
  }

  private static boolean byAgreement(ServerPlan plan) {
    return plan.weight() == ServerPlan.BY_AGREEMENT;
  }

  private static PushWeighting weightingOf(
      ServerPlan plan, KnownWorkers workers, StepBudget budget) {
    if (byAgreement(plan)) {
      return new AgreementWeighting(plan, workers, budget);
    }
    if (Double.compare(plan.weight(), ServerPlan.BY_SPEED) == 0) {
      return new PushWeighting.BySpeed(workers.active);
    }
    return plan.weight() == ServerPlan.BY_STEPS
        ? new PushWeighting.BySteps(workers.active)
        : new PushWeighting.Fixed(plan.weight());
  }
}
