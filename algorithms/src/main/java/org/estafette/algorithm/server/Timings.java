package org.estafette.algorithm.server;

import java.util.function.DoubleConsumer;
import org.estafette.algorithm.Pull;
import org.estafette.algorithm.PushFormat;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.codec.Encoding;
import org.estafette.algorithm.scheduler.Link;
import org.estafette.algorithm.scheduler.LinkPlan;
import org.estafette.algorithm.scheduler.Round;
import org.estafette.algorithm.scheduler.RoundPlan;
import org.estafette.algorithm.scheduler.StepTimes;
import org.estafette.algorithm.scheduler.Work;
import org.jspecify.annotations.Nullable;

/** What a server has measured of one worker's steps and link. All times are in seconds. */
final class Timings implements Link {
  /** How the time of a worker's next step is expected from those before. */
  enum Estimate {
    /** It is that of the latest round, as in the published schedules. */
    LATEST,
    /** It is a mean, so that work and weights do not jump with each measurement. */
    SMOOTHED
  }

  final OverlapEstimator overlap = new OverlapEstimator();
  final StepTimes steps = new StepTimes();
  final PlannedLink link = new PlannedLink();

  private final Estimate estimate;
  private final DoubleConsumer speedChanged;
  private double overhead;
  private double exchange;
  private double sentAt;
  private double sentBefore;
  private double pushedAt;

  /** How long the latest push had been here when it was answered. */
  private double held;

  boolean planned;
  private boolean predictable;
  private boolean warmingUp;

  /**
   * @param speedChanged is given the former speed after each change
   */
  Timings(Estimate estimate, DoubleConsumer speedChanged) {
    this.estimate = estimate;
    this.speedChanged = speedChanged;
  }

  /** Records a pull. The speed that it claims counts only until one is known. */
  void pulled(Pull pull) {
    if (!speedKnown()) {
      measuredStep(pull.secondsPerStep());
    }
    warmingUp = !pull.codecs().isEmpty();
    link.pulled(pull);
    getsWholeModel();
  }

  /** Records that the next answer brings whole parameters, which take an unknown time. */
  void getsWholeModel() {
    predictable = false;
  }

  /** Starts the clock of a round, also of one that is sent again. */
  void sent(double at) {
    sentBefore = sentAt;
    sentAt = at;
    held = at - pushedAt;
  }

  /** Records a sound push, whose steps had that share of a batch. */
  void pushed(RoundReport report, double share, double at) {
    pushedAt = at;
    if (estimate == Estimate.LATEST) {
      measuredStep(report.secondsPerStep());
    } else if (share == 1 || report.tokens() > 0) { // The last part of an epoch may be empty.
      double before = speed();
      double delay =
          predictable && report.headStart() == 0 ? cycle() - report.seconds() - usualOverhead() : 0;
      steps.record(new Work(report.steps(), share), report.seconds(), delay);
      speedChanged.accept(before);
    }
  }

  /** NaN if the worker does not say. A guest may say anything, so the server's clock limits it. */
  private double hiddenExchange(RoundReport report) {
    return report.headStart() > 0
        ? Math.min(report.headStart(), pushedAt - sentBefore) - held
        : Double.NaN;
  }

  /** Measures the link by the round that was just pushed, which came in that encoding. */
  void measureLink(Round round, RoundReport report, @Nullable Encoding encoding) {
    double training = report.seconds();
    link.pushed(
        encoding, Math.max(0, round.prefetched() ? hiddenExchange(report) : cycle() - training));
    if (warmingUp) {
      warmingUp = false;
      return;
    }
    double cycle = cycle();
    double beyondSteps = Math.max(0, cycle - training);
    overlap.measured(cycle, training, round.overlaps());
    overhead = round.overlaps() ? cycle - training : beyondSteps;
    if (round.prefetched()) {
      if (!planned) {
        exchange = OverlapEstimator.waited(cycle, training) ? cycle : Math.min(exchange, cycle);
      } else if (!Double.isNaN(hiddenExchange(report))) {
        exchange = Math.max(0, hiddenExchange(report));
      }
    } else {
      exchange = beyondSteps;
    }
    predictable = true;
  }

  /** Forgets the speeds of steps and link. */
  void forget() {
    changeStep(Double.NaN);
    steps.forget();
    overhead = 0;
    exchange = 0;
    overlap.restore(0, 0);
    link.forget();
  }

  private void measuredStep(double seconds) {
    if (seconds > 0 && seconds != steps.step()) {
      changeStep(seconds);
    }
  }

  private void changeStep(double seconds) {
    double before = speed();
    steps.set(seconds);
    speedChanged.accept(before);
  }

  boolean speedKnown() {
    return !Double.isNaN(steps.step());
  }

  /** The time of a step; NaN if it is unknown, as are all speeds and forecasts then. */
  double secondsPerStep() {
    return steps.step();
  }

  /** Steps per second. */
  double speed() {
    return 1 / steps.step();
  }

  @Override
  public double overhead() {
    return overhead;
  }

  @Override
  public double overlapped() {
    return planned ? (plan() == null ? 0 : plan().seconds()) : overlap.seconds();
  }

  @Override
  public void replan(RoundPlan run, double longestStall) {
    link.replan(run, longestStall);
  }

  @Override
  public @Nullable LinkPlan plan() {
    return link.plan();
  }

  @Override
  public @Nullable PushFormat format() {
    return link.format();
  }

  @Override
  public double usualOverhead() {
    LinkPlan plan = plan();
    return plan == null ? 0 : plan.seconds();
  }

  /** What an exchange adds to a round that does not hide it. */
  double exchange() {
    return exchange;
  }

  double sentAt() {
    return sentAt;
  }

  double pushedAt() {
    return pushedAt;
  }

  /** The time from sending a round to its push, until the next round is sent. */
  double cycle() {
    return pushedAt - sentAt;
  }

  @Override
  public boolean predictable() {
    return predictable;
  }

  /**
   * Whether the round began with whole parameters while later answers are encoded, so that it says
   * nothing about the link.
   */
  boolean warmingUp() {
    return warmingUp;
  }

  /** When the push of the round that was last sent should arrive. */
  double expectedArrival(Round round) {
    return sentAt + round.steps() * steps.step(round.share()) + overhead;
  }

  /** The time from the assignment of so many steps to their push, with a wait for the exchange. */
  double roundSeconds(int count) {
    return roundSeconds(Work.whole(count), false);
  }

  double roundSeconds(Work work, boolean overlapping) {
    double training = work.steps() * steps.step(work.share());
    return overlapping ? Math.max(training, exchange) : training + exchange;
  }

  void restore(WorkerRecord saved) {
    changeStep(saved.secondsPerStep());
    overhead = saved.overhead();
    exchange = Math.max(0, saved.overhead());
    sentAt = saved.assignedAt();
    warmingUp = saved.begins();
    predictable = saved.applied() != 0 && !saved.begins();
  }

  void restore(ScheduleState.Worker saved) {
    overlap.restore(saved.lastOverlap(), saved.overlapSeconds());
    exchange = saved.exchange();
    pushedAt = saved.pushedAt();
    predictable = saved.predictable();
    if (saved.link() != null) {
      link.restore(saved.link());
    }
    if (saved.times() != null) {
      steps.restore(saved.times());
    }
  }
}
