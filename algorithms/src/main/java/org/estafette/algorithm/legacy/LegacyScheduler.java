package org.estafette.algorithm.legacy;

import java.util.Arrays;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.scheduler.Contribution;
import org.estafette.algorithm.scheduler.LinkRules;
import org.estafette.algorithm.scheduler.Pace;
import org.estafette.algorithm.scheduler.PaceRules;
import org.estafette.algorithm.scheduler.RoundPlan;
import org.estafette.algorithm.scheduler.ScheduledWorkers;
import org.estafette.algorithm.scheduler.Scheduler;
import org.estafette.algorithm.scheduler.Work;
import org.estafette.algorithm.train.ScaledRate;
import org.jspecify.annotations.Nullable;

/** Gives each worker the whole steps that the schedule names. Subclasses choose the weights. */
public abstract class LegacyScheduler implements Scheduler {
  /** Which workers wait. */
  public enum Waiting {
    NOBODY,
    /** Those that add less than a tenth to the workers that are twice as fast. */
    ADDS_LITTLE,
    /** Those whose step outlasts 32 of the fastest worker's. */
    STALE;

    /** The most seconds that a step may take, among known steps in ascending order. */
    double limit(double[] steps) {
      if (this == STALE && steps.length > 0) {
        return 32 * steps[0];
      }
      double limit = Double.POSITIVE_INFINITY;
      double speeds = 0;
      for (double step : steps) {
        speeds += 1 / step;
        limit = Math.min(limit, Math.max(2 * step, 10 / speeds));
      }
      return limit;
    }
  }

  final LocalSteps schedule;
  private final Waiting waiting;
  private RoundPlan plan = RoundPlan.NONE;

  LegacyScheduler(LocalSteps schedule, Waiting waiting) {
    this.schedule = schedule;
    this.waiting = waiting;
  }

  /** For {@code outer.weight} as a number. */
  public static Scheduler fixed(LocalSteps schedule, Waiting waiting, double weight) {
    return new FixedWeight(schedule, waiting, weight);
  }

  /** For {@code outer.weight = by-speed}. */
  public static Scheduler bySpeed(LocalSteps schedule, Waiting waiting) {
    return new BySpeed(schedule, waiting);
  }

  /** The same in an asynchronous run whose rate grows with the number of workers. */
  public static Scheduler byShareOfSteps(LocalSteps schedule, Waiting waiting, ScaledRate rate) {
    return new ByShareOfSteps(schedule, waiting, rate);
  }

  /** For {@code outer.weight = by-steps}. */
  public static Scheduler bySteps(LocalSteps schedule, Waiting waiting) {
    return new BySteps(schedule, waiting);
  }

  /** The same in an asynchronous run with rewards. */
  public static Scheduler byRewardSteps(LocalSteps schedule, Waiting waiting) {
    return new ByRewardSteps(schedule, waiting);
  }

  /** Whether any worker may have to wait. */
  final boolean waits() {
    return waiting != Waiting.NOBODY;
  }

  @Override
  public final void replan(Supplier<List<Pace>> paces, long batches) {
    if (waits()) {
      List<Pace> all = paces.get();
      double[] steps = all.stream().filter(Pace::known).mapToDouble(Pace::step).sorted().toArray();
      plan = RoundPlan.free(all, batches).withFixedLimit(waiting.limit(steps));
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
  public final LinkRules linkRules(LinkRules.Terms terms, ScheduledWorkers all) {
    return new LatestOverhead(terms, all);
  }

  @Override
  public final PaceRules paceRules() {
    return new PromptPaces();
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
