package org.estafette.algorithm.server;

import org.estafette.algorithm.guard.GuardPlan;
import org.estafette.algorithm.ledger.LoopLedger;
import org.estafette.algorithm.legacy.LegacyScheduler;
import org.estafette.algorithm.legacy.LegacyScheduler.Waiting;
import org.estafette.algorithm.outer.PhasedOuter;
import org.estafette.algorithm.pace.ShardChoice;
import org.estafette.algorithm.scheduler.Agreement;
import org.estafette.algorithm.scheduler.OptimizerLimits;
import org.estafette.algorithm.scheduler.SampleScheduler;
import org.estafette.algorithm.scheduler.Scheduler;
import org.estafette.algorithm.scheduler.Timing;
import org.estafette.algorithm.train.ScaledRate;
import org.jspecify.annotations.Nullable;

/**
 * The policies of a server, and the workers that they look at. They are chosen here, once, so that
 * the server does not ask what kind of run it serves.
 *
 * @param budget which samples a round gets
 * @param sharing how many of the last ones each worker gets
 * @param scheduler how much a worker does in a round, and how much its push counts
 */
record Policies<S extends StepSharing>(
    KnownWorkers workers, StepBudget budget, S sharing, Scheduler scheduler) {

  /** With legacy weights for rewards, short rounds expire if an exchange lasts so many steps. */
  private static final double LONGEST_EXCHANGE_WITH_REWARDS = 8;

  static Policies<AsyncSharing> asynchronous(ServerPlan plan) {
    KnownWorkers workers = workersOf(plan);
    StepBudget budget = budgetOf(plan, workers);
    boolean sharesData = budget instanceof SharedSteps || plan.favoursTheFast();
    boolean waits = sharesData && !plan.localSteps().usesAll();
    workers.planned = plan.byAgreement();
    Waiting rule = budget instanceof SharedSteps ? Waiting.ADDS_LITTLE : Waiting.STALE;
    Scheduler scheduler = asynchronousScheduler(plan, waits ? rule : Waiting.NOBODY);
    SlowWorkers slow = new SlowWorkers(plan, workers, budget, scheduler, waits);
    double longestExchange =
        hasRewards(plan) && !plan.byAgreement()
            ? LONGEST_EXCHANGE_WITH_REWARDS
            : Double.POSITIVE_INFINITY;
    AsyncSharing sharing =
        waits || (sharesData && !plan.ownShards())
            ? new FinishTogether(plan, workers, budget, slow, longestExchange)
            : new FirstComeFirstServed(plan, workers, budget, slow);
    return new Policies<>(workers, budget, sharing, scheduler);
  }

  /**
   * @param phased the outer optimizer, if a round takes several exchanges
   */
  static Policies<SyncSharing> synchronous(ServerPlan plan, @Nullable PhasedOuter phased) {
    KnownWorkers workers = workersOf(plan);
    StepBudget budget = budgetOf(plan, workers);
    Scheduler scheduler =
        plan.byAgreement() ? bySamples(plan, Timing.SYNCHRONOUS) : legacy(plan, Waiting.NOBODY);
    workers.planned = plan.byAgreement();
    workers.synchronous = true;
    boolean waits = plan.byAgreement() && !plan.localSteps().usesAll();
    SlowWorkers slow = new SlowWorkers(plan, workers, budget, scheduler, waits);
    return new Policies<>(
        workers, budget, new SyncSharing(workers, budget, slow, phased), scheduler);
  }

  /** For pushes of that length. */
  HonestPushes honestPushes(ServerPlan plan, long length) {
    GuardPlan.Rewards rewards = plan.guard().rewards();
    return rewards == null
        ? new HonestPushes.Steady()
        : new RewardedPushes(plan, rewards, workers, length);
  }

  /**
   * The least rate by which the guard judges an encoded push, which also holds what earlier rounds
   * have left out. Former settings have none.
   */
  static double leastEncodedRate(ServerPlan plan) {
    return plan.byAgreement() ? plan.stepScale().peakRate(plan.rate(), plan.budget()) / 10 : 0;
  }

  /** Published schedules follow the latest measurement, unless answers make the steps vary. */
  private static KnownWorkers workersOf(ServerPlan plan) {
    return new KnownWorkers(
        plan.byAgreement() || hasRewards(plan)
            ? Timings.Estimate.SMOOTHED
            : Timings.Estimate.LATEST,
        plan.ownShards());
  }

  private static StepBudget budgetOf(ServerPlan plan, KnownWorkers workers) {
    if (plan.shards().equals(LoopLedger.CHOICE)) {
      return new ScriptSteps(plan, workers);
    }
    return plan.shards() instanceof ShardChoice.Shared
            || plan.shards() instanceof ShardChoice.InStretches
        ? new SharedSteps(plan, workers)
        : new OwnSteps(plan, workers);
  }

  private static boolean hasRewards(ServerPlan plan) {
    return plan.guard().rewards() != null;
  }

  private static Scheduler asynchronousScheduler(ServerPlan plan, Waiting waiting) {
    if (plan.byAgreement()) {
      // A window that the user has sized keeps its own meaning.
      boolean deadline = plan.grace().share() > 0 && plan.grace().quorum() == 0;
      return bySamples(plan, deadline ? Timing.DEADLINE : Timing.FREE);
    }
    if (Double.isNaN(plan.weight()) && plan.rate() instanceof ScaledRate rate) {
      return LegacyScheduler.byShareOfSteps(plan.localSteps(), waiting, rate);
    }
    return plan.weight() == ServerPlan.BY_STEPS && hasRewards(plan)
        ? LegacyScheduler.byRewardSteps(plan.localSteps(), waiting)
        : legacy(plan, waiting);
  }

  private static Scheduler bySamples(ServerPlan plan, Timing timing) {
    // A step with rewards reports the tokens of its problems, but learns from their answers.
    double peakRate =
        hasRewards(plan) ? Double.NaN : plan.stepScale().peakRate(plan.rate(), plan.budget());
    // Longer steps that may also be stale leave no room for more than their mean.
    boolean averages = plan.rate() instanceof ScaledRate && timing != Timing.SYNCHRONOUS;
    OptimizerLimits optimizer = new OptimizerLimits(peakRate, averages ? 1 : Agreement.MOST_WEIGHT);
    return new SampleScheduler(timing, plan.localSteps(), optimizer, plan.batch().leastShare());
  }

  private static Scheduler legacy(ServerPlan plan, Waiting waiting) {
    if (Double.isNaN(plan.weight())) {
      return LegacyScheduler.bySpeed(plan.localSteps(), waiting);
    }
    return plan.weight() == ServerPlan.BY_STEPS
        ? LegacyScheduler.bySteps(plan.localSteps(), waiting)
        : LegacyScheduler.fixed(plan.localSteps(), waiting, plan.weight());
  }
}
