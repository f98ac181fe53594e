package org.estafette.algorithm.peer;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.IntToDoubleFunction;
import java.util.stream.Stream;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.scheduler.Contribution;
import org.estafette.algorithm.scheduler.Pace;
import org.estafette.algorithm.scheduler.RoundPlan;
import org.estafette.algorithm.scheduler.Scheduler;
import org.estafette.algorithm.scheduler.StepTimes;
import org.estafette.algorithm.scheduler.Work;
import org.jspecify.annotations.Nullable;

/**
 * Shows the {@link Scheduler} how fast the workers without a server are, and turns its work and
 * weights into their paces.
 *
 * <p>An average over n workers weighs them equally. So each multiplies its update by n times the
 * weight that a server would give it.
 */
public final class PeerPaces {
  /** Factors are rounded down to powers of this, so that they seldom change. */
  private static final double GRID = 1.05;

  /** A worker that is only just fast enough would come and go, so it must be faster to return. */
  static final double MARGIN = 1.2;

  private static final int REMEMBERED_EXCHANGES = 5;

  /**
   * What the graph and the run allow.
   *
   * @param longest by the number of workers, the largest factor, beyond which a worker would
   *     overshoot before its update spreads
   * @param together the most that all updates of a round weigh
   * @param batches of the whole run
   * @param parts into which a batch can be divided
   * @param ownShards whether each worker has other data, so that all steps count alike
   */
  public record Limits(
      IntToDoubleFunction longest, double together, long batches, int parts, boolean ownShards) {}

  /**
   * What a worker can do.
   *
   * @param divides whether it can train on parts of batches
   * @param dispensable whether the others can take its samples
   * @param ownData whether nobody else has its data
   */
  record Abilities(boolean divides, boolean dispensable, boolean ownData) {}

  private static final class Measured {
    final Abilities abilities;
    final StepTimes times = new StepTimes();
    long rounds;

    /** When it reported its latest round; NaN if it is not in the graph, or has had none. */
    double at = Double.NaN;

    /** The seconds that this round took beyond its steps. */
    double overhead;

    @Nullable RoundPace pace;

    Measured(Abilities abilities) {
      this.abilities = abilities;
    }
  }

  private final Scheduler scheduler;
  private final boolean runWideSchedule;
  private final @Nullable Limits limits;
  private final Map<PeerId, Measured> workers = new TreeMap<>();

  /** The seconds of an exchange in the latest rounds. */
  private final Deque<Double> exchanges = new ArrayDeque<>();

  private double exchange;
  private double tokensOfStep = Double.NaN;
  private int reported;
  private int untilChange;

  /**
   * @param runWideSchedule whether the learning-rate schedule counts the steps of all workers, not
   *     of each
   * @param limits null for a legacy scheduler, whose paces follow each report at once
   */
  public PeerPaces(Scheduler scheduler, boolean runWideSchedule, @Nullable Limits limits) {
    this.scheduler = scheduler;
    this.runWideSchedule = runWideSchedule;
    this.limits = limits;
  }

  /** Local steps of a round as long as no speed is known. */
  public static int first(LocalSteps schedule) {
    return schedule.steps(
        new LocalSteps.Situation(
            Double.NaN, Double.NaN, Double.NaN, 0, 0, () -> LocalSteps.Share.WHOLE));
  }

  /** A worker has joined; the time of its step is NaN if it is unknown. */
  void joined(PeerId worker, Abilities abilities, double secondsPerStep) {
    left(worker);
    Measured measured = new Measured(abilities);
    measured.times.set(secondsPerStep);
    workers.put(worker, measured);
  }

  /** Forgets a worker. */
  void left(PeerId worker) {
    leftOut(worker);
    workers.remove(worker);
  }

  /** The worker stays in the run, but not in the graph. */
  void leftOut(PeerId worker) {
    Measured measured = workers.get(worker);
    if (measured != null) {
      reported -= Double.isNaN(measured.at) ? 0 : 1;
      measured.at = Double.NaN;
      measured.pace = null;
      untilChange = 0;
    }
  }

  private Measured of(PeerId worker) {
    return Objects.requireNonNull(workers.get(worker));
  }

  /** A step that does not count has shown the worker's speed. */
  void tried(PeerId worker, double secondsPerStep) {
    of(worker).times.set(secondsPerStep);
  }

  /** Takes in the direction of a worker's update. */
  void sketched(PeerId worker, byte[] sketch) {
    RoundPace pace = of(worker).pace;
    scheduler.sketched(worker, sketch, pace == null ? 1 : pace.length());
  }

  /**
   * Records a worker's finished round, and says whether it is time for new paces.
   *
   * @param share of a batch that each of its steps had
   * @param live the number of workers in the graph
   * @param at seconds since the run began
   */
  boolean finished(PeerId worker, RoundReport report, double share, int live, double at) {
    Measured measured = of(worker);
    boolean first = Double.isNaN(measured.at);
    // The start time of a first round is unknown.
    measured.overhead = first ? 0 : Math.max(0, at - measured.at - report.seconds());
    measured.at = at;
    measured.rounds++;
    reported += first ? 1 : 0;
    if (limits == null) {
      measured.times.set(report.secondsPerStep());
    } else if (share == 1 || report.tokens() > 0) { // The last part of an epoch may be empty.
      measured.times.record(new Work(report.steps(), share), report.seconds());
      tokensOfStep = report.tokens() / (share * report.steps());
    }
    if (reported < live || --untilChange > 0) {
      return false;
    }
    // Once a round is enough, and all workers then change in the same one.
    untilChange = limits == null ? 0 : live;
    measureExchange();
    return true;
  }

  /**
   * The shortest wait is pure communication time. When paces change, one worker arrives late and
   * measures no exchange at all, so new runs take the median of several rounds.
   */
  private void measureExchange() {
    exchanges.add(
        workers.values().stream()
            .filter(w -> !Double.isNaN(w.at))
            .mapToDouble(w -> w.overhead)
            .min()
            .orElse(0));
    if (exchanges.size() > (limits == null ? 1 : REMEMBERED_EXCHANGES)) {
      exchanges.remove();
    }
    exchange = exchanges.stream().sorted().toList().get(exchanges.size() / 2);
  }

  private Pace pace(PeerId worker) {
    Measured measured = of(worker);
    int parts = limits != null && measured.abilities.divides() ? limits.parts() : 1;
    return measured.times.pace(
        new StepTimes.Terms(parts, exchange, false, measured.abilities.dispensable()),
        measured.rounds,
        0);
  }

  private Pace paceToReturn(PeerId worker) {
    Pace pace = pace(worker);
    return pace.withStep(MARGIN * pace.step());
  }

  /** Has the scheduler plan for the sound workers in the graph, and those that could return. */
  void replan(List<PeerId> inGraph, List<PeerId> leftOut) {
    scheduler.replan(
        () ->
            Stream.concat(
                    inGraph.stream().map(this::pace), leftOut.stream().map(this::paceToReturn))
                .toList(),
        limits == null ? Long.MAX_VALUE : limits.batches());
  }

  /** The whole batches that the worker trains in a second; NaN if that is unknown. */
  double speed(PeerId worker) {
    return 1 / of(worker).times.step();
  }

  /** Whether a worker in the graph should leave it. */
  boolean isTooSlow(PeerId worker) {
    return scheduler.plan().waits(pace(worker));
  }

  /** Why a worker that is left out is too slow to return; empty if it is not. */
  String whyTooSlow(PeerId worker) {
    RoundPlan plan = scheduler.plan();
    Pace pace = paceToReturn(worker);
    return plan.waits(pace) ? plan.whyWaits(plan.waits(pace(worker)) ? pace(worker) : pace) : "";
  }

  /** Whether the workers' first paces can be chosen before they have reported a round. */
  boolean knowsSpeeds(List<PeerId> inGraph) {
    return limits != null && inGraph.stream().allMatch(worker -> pace(worker).known());
  }

  /** The paces that have changed, of the workers in the graph whose speeds are known. */
  Map<PeerId, RoundPace> changes(List<PeerId> inGraph) {
    List<PeerId> known = inGraph.stream().filter(worker -> pace(worker).known()).toList();
    if (known.isEmpty()) {
      return Map.of();
    }
    DoubleSummaryStatistics speeds = known.stream().mapToDouble(this::speed).summaryStatistics();
    List<Contribution> round = known.stream().map(worker -> contribution(worker, speeds)).toList();
    double batches = round.stream().mapToDouble(part -> part.work().batches()).sum();
    double[] weights = scheduler.weigh(round);
    double factor = factor(weights);
    Map<PeerId, RoundPace> changed = new TreeMap<>();
    for (int i = 0; i < weights.length; i++) {
      Work work = round.get(i).work();
      double length = limits == null ? factor * weights[i] : onGrid(factor * weights[i]);
      RoundPace pace =
          new RoundPace(
              work.steps(), length, runWideSchedule ? batches / work.steps() : 1, work.share());
      Measured measured = of(known.get(i));
      if (!pace.equals(measured.pace)) {
        measured.pace = pace;
        changed.put(known.get(i), pace);
      }
    }
    return changed;
  }

  private Contribution contribution(PeerId worker, DoubleSummaryStatistics speeds) {
    Pace pace = pace(worker);
    Work work = scheduler.sharedWork(pace, scheduler.plan().seconds());
    if (work == null) {
      work =
          scheduler.ownWork(
              pace,
              new LocalSteps.Situation(
                  speed(worker),
                  speeds.getMax(),
                  speeds.getMin(),
                  0,
                  exchange,
                  () -> LocalSteps.Share.WHOLE));
    }
    boolean ownData = of(worker).abilities.ownData() || (limits != null && limits.ownShards());
    return new Contribution(work, work.batches() * tokensOfStep, 1, ownData);
  }

  /** The factor on all weights, which is the number of workers unless the graph forbids that. */
  private double factor(double[] weights) {
    if (limits == null) {
      return weights.length;
    }
    DoubleSummaryStatistics all = Arrays.stream(weights).summaryStatistics();
    return Math.min(
        weights.length * Math.min(1, limits.together() / all.getSum()),
        limits.longest().applyAsDouble(weights.length) / all.getMax());
  }

  private static double onGrid(double factor) {
    return Math.pow(GRID, Math.floor(Math.log(factor) / Math.log(GRID)));
  }
}
