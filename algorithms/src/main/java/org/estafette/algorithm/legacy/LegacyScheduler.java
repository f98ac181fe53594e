package org.estafette.algorithm.legacy;

import java.util.Arrays;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.scheduler.Contribution;
import org.estafette.algorithm.scheduler.Pace;
import org.estafette.algorithm.scheduler.RoundPlan;
import org.estafette.algorithm.scheduler.Scheduler;
import org.estafette.algorithm.scheduler.Work;
import org.estafette.algorithm.train.ScaledRate;
import org.jspecify.annotations.Nullable;

/** Gives each machine the whole steps that the schedule names. Subclasses choose the weights. */
public abstract class LegacyScheduler implements Scheduler {
  final LocalSteps schedule;

  /** Whether a machine that would add little waits. */
  final boolean waits;

  private RoundPlan plan = RoundPlan.NONE;

  LegacyScheduler(LocalSteps schedule, boolean waits) {
    this.schedule = schedule;
    this.waits = waits;
  }

  /** For {@code outer.weight} as a number. */
  public static Scheduler fixed(LocalSteps schedule, boolean waits, double weight) {
    return new FixedWeight(schedule, waits, weight);
  }

  /** For {@code outer.weight = by-speed}. */
  public static Scheduler bySpeed(LocalSteps schedule, boolean waits) {
    return new BySpeed(schedule, waits);
  }

  /** The same in an asynchronous run whose rate grows with the number of machines. */
  public static Scheduler byShareOfSteps(LocalSteps schedule, boolean waits, ScaledRate rate) {
    return new ByShareOfSteps(schedule, waits, rate);
  }

  /** For {@code outer.weight = by-steps}. */
  public static Scheduler bySteps(LocalSteps schedule, boolean waits) {
    return new BySteps(schedule, waits);
  }

  /** The same in an asynchronous run with rewards. */
  public static Scheduler byRewardSteps(LocalSteps schedule, boolean waits) {
    return new ByRewardSteps(schedule, waits);
  }

  @Override
  public final void replan(Supplier<List<Pace>> paces, long batches) {
    if (waits) {
      plan = RoundPlan.free(paces.get(), batches);
    }
  }

  @Override
  public final RoundPlan plan() {
    return plan;
  }

  @Override
  public final @Nullable Work sharedWork(Pace pace, double seconds) {
    return null;
  }

  @Override
  public final Work ownWork(Pace pace, LocalSteps.Situation situation) {
    return Work.whole(schedule.steps(situation));
  }

  @Override
  public final void restore(RoundPlan saved) {
    plan = saved;
  }

  static IntSummaryStatistics steps(List<Contribution> round) {
    return round.stream().mapToInt(part -> part.work().steps()).summaryStatistics();
  }

  static double[] equal(List<Contribution> round, double weight) {
    double[] weights = new double[round.size()];
    Arrays.fill(weights, weight);
    return weights;
  }

  /** Weights that add up to 1. If no update has a size, all count equally. */
  static double[] proportional(List<Contribution> round, ToDoubleFunction<Contribution> size) {
    double[] weights = new double[round.size()];
    double total = 0;
    for (int j = 0; j < weights.length; j++) {
      weights[j] = size.applyAsDouble(round.get(j));
      total += weights[j];
    }
    for (int j = 0; j < weights.length; j++) {
      weights[j] = total > 0 ? weights[j] / total : 1.0 / weights.length;
    }
    return weights;
  }
}
