package org.estafette.algorithm.server;

import org.estafette.algorithm.Level;
import org.estafette.algorithm.Pull;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.scheduler.Link;
import org.estafette.algorithm.scheduler.LinkPlan;
import org.estafette.algorithm.scheduler.LinkTimes;
import org.estafette.algorithm.scheduler.Roster;
import org.estafette.algorithm.scheduler.Round;
import org.estafette.algorithm.scheduler.StepTimes;
import org.estafette.algorithm.scheduler.Work;
import org.estafette.memory.Lease;
import org.jspecify.annotations.Nullable;

/**
 * Times one worker's rounds, reports the times to the roster, and predicts when the worker's push
 * arrives. All times are in seconds.
 */
final class Timings {

  /**
   * The push's share of an exchange: between a half through the server, and all of a direct one.
   */
  private static final double SHARE_OF_PUSH = 0.75;

  final StepTimes steps = new StepTimes();
  final Link link;
  final WorkerCodec codec;

  private final KnownWorker worker;
  private final Roster roster;
  private double sentAt;
  private double sentBefore;
  private double pushedAt;

  /** How long the server kept the latest push before it answered. */
  private double held;

  private boolean predictable;
  private boolean warmingUp;

  Timings(KnownWorker worker, Roster roster) {
    this.worker = worker;
    this.roster = roster;
    this.link = roster.newLink();
    this.codec = new WorkerCodec(link);
  }

  /** Records a pull. The speed that the pull claims counts only until one is known. */
  void pulled(Pull pull) {
    if (!speedKnown() && pull.secondsPerStep() > 0) {
      changeStep(pull.secondsPerStep());
    }
    warmingUp = pull.offer() != null;
    codec.pulled(pull);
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

  /** Records a valid push, each of whose steps had that share of a batch. */
  void pushed(RoundReport report, double share, double at) {
    pushedAt = at;
    double before = speed();
    boolean timed = predictable && report.headStart() == 0;
    roster.stepped(worker, report, share, timed ? cycle() - report.seconds() : 0);
    if (speed() != before) {
      worker.participation.speedChanged(before);
    }
  }

  /** The time of an overlapped exchange; NaN if it is not known. */
  private double hiddenExchange(RoundReport report) {
    // A guest may report any time, so the server's own clock limits it.
    return report.headStart() > 0
        ? Math.min(report.headStart(), pushedAt - sentBefore) - held
        : Double.NaN;
  }

  /**
   * Measures the link by the round that was just pushed.
   *
   * @param outlined null unless the push is in a direct exchange
   */
  void measureLink(Round round, RoundReport report, Lease push, @Nullable OutlinedPushes outlined) {
    double exchange =
        Math.max(0, round.prefetched() ? hiddenExchange(report) : cycle() - report.seconds());
    if (outlined != null) {
      codec.pushed(push, Double.NaN);
      codec.exchanged(outlined.exchange());
    } else {
      codec.pushed(push, exchange);
    }
    if (!warmingUp) {
      link.times.measured(round, cycle(), report.seconds(), exchange);
      predictable = true;
    }
    warmingUp = false;
  }

  /** Forgets the speeds of steps and link, because another machine has taken this one's place. */
  void forget() {
    changeStep(Double.NaN);
    steps.forget();
    link.times.restore(new LinkTimes.Latest(0, 0, 0), 0);
    link.restart(false);
  }

  private void changeStep(double seconds) {
    double before = speed();
    steps.set(seconds);
    worker.participation.speedChanged(before);
  }

  boolean speedKnown() {
    return !Double.isNaN(steps.step());
  }

  /** The time of a step; NaN if it is unknown, in which case all speeds and forecasts are NaN. */
  double secondsPerStep() {
    return steps.step();
  }

  double speed() {
    return 1 / steps.step();
  }

  double overhead() {
    return link.times.overhead();
  }

  /** The time that an exchange adds to a round without overlap. */
  double exchange() {
    return link.times.latest();
  }

  /** The extra time of a push of all parameters, for a worker that otherwise sends fragments. */
  double forWholePush() {
    LinkPlan plan = link.plan();
    Level level =
        link.adapts() && plan != null && plan.level().isLong() ? plan.level() : Level.QUARTER_BIT;
    double pushes = Math.clamp(1 / level.perParameter(), 1, worker.heldBack.parts());
    return (pushes - 1) * exchange() * SHARE_OF_PUSH;
  }

  double sentAt() {
    return sentAt;
  }

  double pushedAt() {
    return pushedAt;
  }

  /**
   * The time from the assignment of the latest round to its push. Valid until the next assignment.
   */
  double cycle() {
    return pushedAt - sentAt;
  }

  boolean predictable() {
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
    return sentAt + round.steps() * steps.step(round.share()) + overhead();
  }

  /** The time from the assignment of so many whole steps to their push, without overlap. */
  double roundSeconds(int count) {
    return roundSeconds(Work.whole(count), false);
  }

  double roundSeconds(Work work, boolean overlapping) {
    double training = work.steps() * steps.step(work.share());
    return overlapping ? Math.max(training, exchange()) : training + exchange();
  }

  void restore(WorkerRecord saved) {
    changeStep(saved.secondsPerStep());
    link.times.restore(new LinkTimes.Latest(Math.max(0, saved.overhead()), 0, 0), saved.overhead());
    sentAt = saved.assignedAt();
    warmingUp = saved.begins();
    predictable = saved.applied() != 0 && !saved.begins();
  }

  void restore(ScheduleState.Worker saved) {
    link.times.restore(
        new LinkTimes.Latest(saved.exchange(), saved.lastOverlap(), saved.overlapSeconds()),
        overhead());
    pushedAt = saved.pushedAt();
    predictable = saved.predictable();
    if (saved.link() != null) {
      codec.restore(saved.link());
    }
    if (saved.times() != null) {
      steps.restore(saved.times());
    }
  }
}
