package org.estafette.algorithm.server;

import static org.estafette.algorithm.scheduler.Constants.MOST_WEIGHT;

import java.util.function.Function;
import org.estafette.algorithm.coordinator.RunCoordinator;
import org.estafette.algorithm.guard.GuardPlan;
import org.estafette.algorithm.ledger.LoopLedger;
import org.estafette.algorithm.ledger.SampleLedger;
import org.estafette.algorithm.outer.OuterOptimizer;
import org.estafette.algorithm.outer.PhasedOuter;
import org.estafette.algorithm.outer.RuleTraits;
import org.estafette.algorithm.pace.ShardChoice;
import org.estafette.algorithm.scheduler.OptimizerLimits;
import org.estafette.algorithm.scheduler.Scheduler;
import org.estafette.algorithm.scheduler.Timing;
import org.estafette.algorithm.scheduler.Weighting;
import org.estafette.algorithm.scheduler.fixed.ByRewardSteps;
import org.estafette.algorithm.scheduler.fixed.ByShareOfSteps;
import org.estafette.algorithm.scheduler.fixed.BySpeed;
import org.estafette.algorithm.scheduler.fixed.BySteps;
import org.estafette.algorithm.scheduler.fixed.FixedWeight;
import org.estafette.algorithm.scheduler.fixed.WholeStepRoster;
import org.estafette.algorithm.scheduler.fixed.WholeStepRoster.Estimate;
import org.estafette.algorithm.scheduler.fixed.WholeStepRoster.Waiting;
import org.estafette.algorithm.train.ScaledRate;
import org.jspecify.annotations.Nullable;

/**
 * The policies of a server. They are chosen here, once, so that the server never asks what kind of
 * run it serves.
 *
 * @param workers also hold the roster, which chooses the length of each round
 * @param budget decides which samples a round gets
 * @param pacing decides when a worker gets a round, and how many of the last steps
 * @param weighting decides how much a push counts
 */
record Policies(
    KnownWorkers workers,
    StepBudget budget,
    Function<ParameterServer, Pacing> pacing,
    Weighting weighting) {

  /**
   * With rewards and weights by steps, short rounds expire if an exchange lasts this many steps.
   */
  private static final double LONGEST_EXCHANGE_WITH_REWARDS = 8;

  /**
   * @param outer null for a shared model that has its own outer optimizers
   */
  static Policies asynchronous(ServerPlan plan, @Nullable OuterOptimizer outer) {
    boolean sharesData = sharesSteps(plan) || plan.favoursTheFast();
    boolean waits = sharesData && !plan.localSteps().usesAll();
    Waiting rule = sharesSteps(plan) ? Waiting.ADDS_LITTLE : Waiting.STALE;
    // A grace window that the user has set in seconds or by a quorum is no round's deadline.
    boolean deadline = plan.grace().share() > 0 && plan.grace().quorum() == 0;
    Scheduler scheduler =
        plan.byAgreement()
            ? planned(plan, outer, deadline ? Timing.DEADLINE : Timing.FREE)
            : wholeSteps(plan, waits ? rule : Waiting.NOBODY, asynchronousFormula(plan, waits));
    double longestExchange =
        hasRewards(plan) && !plan.byAgreement()
            ? LONGEST_EXCHANGE_WITH_REWARDS
            : Double.POSITIVE_INFINITY;
    Function<ParameterServer, Pacing> pacing =
        waits || (sharesData && !plan.ownShards())
            ? server -> new FinishTogether(server, longestExchange)
            : FirstComeFirstServed::new;
    return of(plan, scheduler, waits, pacing);
  }

  static Policies synchronous(ServerPlan plan, RoundTerms terms, @Nullable OuterOptimizer outer) {
    PhasedOuter phased = outer instanceof PhasedOuter several ? several : null;
    Scheduler scheduler =
        plan.byAgreement()
            ? planned(plan, outer, Timing.SYNCHRONOUS)
            : wholeSteps(plan, Waiting.NOBODY, formula(plan));
    boolean waits = plan.byAgreement() && !plan.localSteps().usesAll();
    return of(plan, scheduler, waits, server -> new Lockstep(server, terms, phased));
  }

  private static Policies of(
      ServerPlan plan,
      Scheduler scheduler,
      boolean waits,
      Function<ParameterServer, Pacing> pacing) {
    SampleLedger shared =
        sharesSteps(plan) ? new SampleLedger(plan.shards(), 1, plan.batch().samples()) : null;
    RunCoordinator coordinator = new RunCoordinator(plan.batch(), plan.budget(), shared);
    KnownWorkers workers =
        new KnownWorkers(coordinator.members(), scheduler.roster(), waits, plan.ownShards());
    return new Policies(
        workers, budgetOf(plan, coordinator, workers), pacing, scheduler.weighting());
  }

  HonestPushes honestPushes(ServerPlan plan, long length) {
    GuardPlan.Rewards rewards = plan.guard().rewards();
    return rewards == null
        ? new HonestPushes.Steady()
        : new RewardedPushes(plan, rewards, workers, length);
  }

  /**
   * The least learning rate by which the guard judges an encoded push, since error feedback adds
   * earlier rounds to it. Only runs with weights by agreement have such a floor.
   */
  static double leastEncodedRate(ServerPlan plan) {
    return plan.byAgreement() ? plan.stepScale().peakRate(plan.rate(), plan.budget()) / 10 : 0;
  }

  private static boolean sharesSteps(ServerPlan plan) {
    return plan.shards().equals(LoopLedger.CHOICE)
        || plan.shards() instanceof ShardChoice.Shared
        || plan.shards() instanceof ShardChoice.InStretches;
  }

  private static StepBudget budgetOf(
      ServerPlan plan, RunCoordinator coordinator, KnownWorkers workers) {
    if (plan.shards().equals(LoopLedger.CHOICE)) {
      return new ScriptSteps(plan, coordinator, workers);
    }
    return coordinator.sharesData()
        ? new SharedSteps(plan, coordinator, workers)
        : new OwnSteps(plan, coordinator, workers);
  }

  private static boolean hasRewards(ServerPlan plan) {
    return plan.guard().rewards() != null;
  }

  private static Scheduler planned(ServerPlan plan, @Nullable OuterOptimizer outer, Timing timing) {
    // With rewards, the reported tokens are the problems', not the answers' that a step learns
    // from, so the scheduler gets no rate to relate to them.
    double peakRate =
        hasRewards(plan) ? Double.NaN : plan.stepScale().peakRate(plan.rate(), plan.budget());
    // Steps at a scaled-up rate that may also be stale overshoot unless they are averaged.
    boolean averages = plan.rate() instanceof ScaledRate && timing != Timing.SYNCHRONOUS;
    // An outer rule's rate and momentum are tuned for the mean, and overshoot with more.
    boolean plain = outer != null && RuleTraits.of(outer).plain();
    averages |= outer != null && !plain;
    // Long rounds worsen training with rewards, and fine-tunes, which have a scaled rate.
    boolean longRounds = plain && !(plan.rate() instanceof ScaledRate) && !hasRewards(plan);
    OptimizerLimits optimizer =
        new OptimizerLimits(peakRate, averages ? 1 : MOST_WEIGHT, longRounds);
    return Scheduler.ofServer(
        timing, plan.localSteps(), plan.batch(), optimizer, plan.overlapAbove());
  }

  private static Scheduler wholeSteps(ServerPlan plan, Waiting waiting, Weighting weighting) {
    Estimate estimate = hasRewards(plan) ? Estimate.SMOOTHED : Estimate.LATEST;
    return new Scheduler(new WholeStepRoster(plan.localSteps(), waiting, estimate), weighting);
  }

  private static Weighting asynchronousFormula(ServerPlan plan, boolean waits) {
    if (Double.isNaN(plan.weight()) && plan.rate() instanceof ScaledRate rate) {
      return new ByShareOfSteps(plan.localSteps(), rate, waits);
    }
    return plan.weight() == ServerPlan.BY_STEPS && hasRewards(plan)
        ? new ByRewardSteps(plan.localSteps())
        : formula(plan);
  }

  private static Weighting formula(ServerPlan plan) {
    if (Double.isNaN(plan.weight())) {
      return new BySpeed(plan.localSteps());
    }
    return plan.weight() == ServerPlan.BY_STEPS
        ? new BySteps(plan.localSteps())
        : new FixedWeight(plan.localSteps(), plan.weight());
  }
}
