package org.estafette.training.exchange;

import static org.estafette.algorithm.scheduler.Constants.SLACK;

import java.util.Arrays;
import org.estafette.algorithm.guard.GuardPlan;
import org.estafette.algorithm.outer.StalenessPolicy;
import org.estafette.algorithm.pace.BatchSize;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.pace.ShardChoice;
import org.estafette.algorithm.server.ServerPlan;
import org.estafette.algorithm.train.StepScale;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.section.RewardsSection;
import org.estafette.training.config.section.StalenessSection;
import org.estafette.training.feed.Feed;
import org.estafette.training.method.ConfiguredMethods;
import org.estafette.training.plan.Capability;
import org.estafette.training.plan.ExchangeKind;
import org.estafette.training.plan.FeedKind;
import org.estafette.training.plan.Round;
import org.estafette.training.plan.RunPlan;

/** Translates a run's plan into that of its server. */
public final class ServerPlans {
  /** Fraction of a round that an exchange must take for {@code overlap = auto} to overlap it. */
  private static final double OVERLAP_THRESHOLD = 0.1;

  private ServerPlans() {}

  /** The plan of a server whose run has {@code budget} local steps in all. */
  public static ServerPlan of(RunPlan plan, long run, long budget, long[] shardSizes) {
    return of(plan, run, budget, shardSizes, BatchSize.INDIVISIBLE, shardChoice(plan));
  }

  /** The plan of a server whose workers train on that feed. */
  static ServerPlan of(RunPlan plan, long run, Feed feed) {
    long[] sizes = new long[feed.dataset().shards()];
    Arrays.setAll(sizes, feed.dataset()::shardTokens);
    ShardChoice choice = feed.shared() ? feed.sharing() : shardChoice(plan);
    return of(plan, run, feed.budget().steps(), sizes, feed.budget().batch(), choice);
  }

  private static ShardChoice shardChoice(RunPlan plan) {
    if (scriptHasLikeShards(plan)) {
      return (slot, sizes, _, _) -> slot % sizes.length;
    }
    return plan.feed() == FeedKind.EPOCHS
        ? new ShardChoice.Shared()
        : ConfiguredMethods.shardChoice(plan.config());
  }

  /**
   * Whether a script's shards count as identically distributed. A script keeps its shard, because
   * it may have read only that one. If slow workers may be left idle, no shard needs to count in
   * full, so the shards must be alike.
   */
  static boolean scriptHasLikeShards(RunPlan plan) {
    RunConfig config = plan.config();
    return plan.feed() == FeedKind.PROGRAMS_OWN
        && config.server().outer().byAgreement()
        && config.hasDefault("shards.choice")
        && !ConfiguredMethods.localSteps(config).usesAll();
  }

  private static ServerPlan of(
      RunPlan plan, long run, long budget, long[] shardSizes, BatchSize batch, ShardChoice choice) {
    RunConfig config = plan.config();
    StalenessSection s = config.server().staleness();
    StalenessPolicy policy = ConfiguredMethods.staleness(config);
    if (s.max().isPresent()) {
      policy = new StalenessPolicy.Threshold(s.max().getAsLong(), policy);
    }
    LocalSteps steps = localSteps(config);
    return new ServerPlan(
        run,
        config.server().outer().weight(),
        policy,
        s.compensation(),
        steps,
        config.server().grace().window(),
        choice,
        shardSizes,
        budget,
        config.schedule().scope(),
        config.seed(),
        guard(plan),
        switch (config.exchange().overlap()) {
          case OFF -> Double.POSITIVE_INFINITY;
          case AUTO -> config.server().outer().byAgreement() ? SLACK : OVERLAP_THRESHOLD;
          case ON -> 0;
        },
        ConfiguredMethods.rate(config, budget),
        stepScale(plan),
        batch);
  }

  /** A checkpoint has only what was pushed, so a lone worker must push at least as often. */
  private static LocalSteps localSteps(RunConfig config) {
    LocalSteps steps = ConfiguredMethods.localSteps(config);
    double every = config.output().checkpoint().every().toMillis() / 1e3;
    return steps instanceof LocalSteps.ByCost s
        ? new LocalSteps.ByCost(s.minSteps(), s.share(), s.shareAlone(), s.usesAll(), every)
        : steps;
  }

  /** Tells a guard what to expect if the run learns from rewards. */
  public static GuardPlan forObjective(GuardPlan guard, RunConfig config) {
    RewardsSection rewards = config.rewards();
    return rewards.enabled()
        ? guard.withRewards(
            new GuardPlan.Rewards(
                (long) rewards.group() * config.model().context(), rewards.method().beta() > 0))
        : guard;
  }

  private static GuardPlan guard(RunPlan plan) {
    GuardPlan given = forObjective(plan.config().server().guard(), plan.config());
    GuardPlan guard =
        !plan.sharedModel().offers(Capability.SINGLE_MODEL) ? given.withoutOutliers() : given;
    // Vectors from different phases of a round have no common norm or direction. And if pushes are
    // hidden, judging one push by the others would leak information about them.
    return plan.has(Round.PHASES) || plan.hidesPushes() ? guard.withoutComparing() : guard;
  }

  private static StepScale stepScale(RunPlan plan) {
    // Scripts have their own schedules, and a subserver does not know the length of the run.
    boolean follows =
        plan.feed() != FeedKind.PROGRAMS_OWN
            && (plan.has(ExchangeKind.ASYNC) || plan.has(ExchangeKind.SYNC));
    return follows ? ConfiguredMethods.optimizer(plan.config()).stepScale() : StepScale.UNKNOWN;
  }
}
