package org.estafette.algorithm.server;

import org.estafette.algorithm.guard.GuardPlan;
import org.estafette.algorithm.outer.StalenessPolicy;
import org.estafette.algorithm.pace.BatchSize;
import org.estafette.algorithm.pace.GraceWindow;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.pace.ShardChoice;
import org.estafette.algorithm.train.LearningRate;
import org.estafette.algorithm.train.ScaledRate;
import org.estafette.algorithm.train.StepScale;
import org.estafette.notice.Require;

/**
 * Settings of a server.
 *
 * @param run number of the run; messages of other runs are refused
 * @param weight w, the plan's factor on every push, applied before the staleness policy's; {@link
 *     #BY_SPEED}, {@link #BY_STEPS} or {@link #BY_AGREEMENT} for one that follows the workers'
 *     speeds
 * @param staleness how staleness changes a push's weight
 * @param compensation λ of delay compensation; 0 for none
 * @param localSteps how many local steps a round has
 * @param grace window in which arrivals are grouped
 * @param shards how shards are chosen
 * @param shardSizes size of each shard
 * @param budget local steps of the whole run, over all workers; {@link Long#MAX_VALUE} for no limit
 * @param schedule what the learning-rate schedule counts
 * @param seed of shard choices
 * @param guard how pushes are validated
 * @param overlapAbove exchanges that take more than this share of a round are overlapped: each
 *     round is then assigned together with the one before it, so that the worker can start it
 *     before its push is answered; 0 for always, infinite for never
 * @param rate the workers' learning rate, for schedules of local steps and the guard
 * @param stepScale how the size of the workers' steps depends on that rate
 * @param batch the samples of a whole step
 */
public record ServerPlan(
    long run,
    double weight,
    StalenessPolicy staleness,
    double compensation,
    LocalSteps localSteps,
    GraceWindow grace,
    ShardChoice shards,
    long[] shardSizes,
    long budget,
    ScheduleScope schedule,
    long seed,
    GuardPlan guard,
    double overlapAbove,
    LearningRate rate,
    StepScale stepScale,
    BatchSize batch) {

  /**
   * Stands for the fastest worker's share of the total speed. With that weight, each local step
   * counts equally, and all pushes of a round move the model as far as the fastest worker alone.
   */
  public static final double BY_SPEED = Double.NaN;

  /** Stands for weights that sum a few simultaneous steps, and average many. */
  public static final double BY_STEPS = Double.POSITIVE_INFINITY;

  /**
   * Stands for weights at which the pushes in flight move the model no farther than one of them.
   */
  public static final double BY_AGREEMENT = Double.MAX_VALUE;

  /** What the learning-rate schedule counts. */
  public enum ScheduleScope {
    /** Local steps on the current shard: one schedule per shard, as published. */
    SHARD,
    /** Local steps of the whole run: the rate decays equally for slow and fast workers. */
    RUN
  }

  /** A plan with the standard guard and without overlap. */
  public ServerPlan(
      long run,
      double weight,
      StalenessPolicy staleness,
      double compensation,
      LocalSteps localSteps,
      GraceWindow grace,
      ShardChoice shards,
      long[] shardSizes,
      long budget,
      ScheduleScope schedule,
      long seed) {
    this(
        run,
        weight,
        staleness,
        compensation,
        localSteps,
        grace,
        shards,
        shardSizes,
        budget,
        schedule,
        seed,
        GuardPlan.STANDARD,
        Double.POSITIVE_INFINITY,
        LearningRate.constant(Double.NaN),
        StepScale.UNKNOWN,
        BatchSize.INDIVISIBLE);
  }

  public ServerPlan with(GuardPlan other) {
    return with(shards, other, overlapAbove, rate, stepScale);
  }

  public ServerPlan withShards(ShardChoice other) {
    return with(other, guard, overlapAbove, rate, stepScale);
  }

  public ServerPlan with(LearningRate other) {
    return with(other, stepScale);
  }

  public ServerPlan with(LearningRate other, StepScale scale) {
    return with(shards, guard, overlapAbove, other, scale);
  }

  public ServerPlan withOverlap(boolean given) {
    return withOverlap(given ? 0 : Double.POSITIVE_INFINITY);
  }

  /** This plan with rounds overlapped if exchanges take more than this share of a round. */
  public ServerPlan withOverlap(double share) {
    return with(shards, guard, share, rate, stepScale);
  }

  boolean ownShards() {
    return shards instanceof ShardChoice.Own && shardSizes.length > 1;
  }

  /** Whether the scheduler plans rounds and weights from measurements, not by fixed formulas. */
  boolean byAgreement() {
    return weight == BY_AGREEMENT;
  }

  /** Whether weights follow the speeds, so that no fast worker need wait for a slow one. */
  boolean favoursTheFast() {
    return byAgreement() || (Double.isNaN(weight) && rate instanceof ScaledRate && !ownShards());
  }

  public boolean overlaps() {
    return Double.isFinite(overlapAbove);
  }

  private ServerPlan with(
      ShardChoice choice, GuardPlan other, double given, LearningRate followed, StepScale scale) {
    return new ServerPlan(
        run,
        weight,
        staleness,
        compensation,
        localSteps,
        grace,
        choice,
        shardSizes,
        budget,
        schedule,
        seed,
        other,
        given,
        followed,
        scale,
        batch);
  }

  public ServerPlan {
    shardSizes = shardSizes.clone();
    Require.argument(shardSizes.length != 0, "shards=0 (expected at least one shard of data)");
    Require.argument(weight > 0 || Double.isNaN(weight), "push weight=%s (expected > 0)", weight);
    Require.argument(
        overlapAbove >= 0, "overlap above %s of a round (expected >= 0)", overlapAbove);
    Require.argument(budget >= 1, "budget=%s local steps (expected >= 1)", budget);
  }
}
