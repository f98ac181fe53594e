package org.estafette.algorithm.server;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.scheduler.ExchangeTimes;
import org.estafette.algorithm.scheduler.LinkPlan;
import org.estafette.algorithm.scheduler.Pace;
import org.estafette.algorithm.scheduler.Round;
import org.estafette.algorithm.scheduler.RoundPlan;
import org.estafette.algorithm.scheduler.Scheduler;
import org.estafette.algorithm.scheduler.StepTimes;
import org.estafette.algorithm.scheduler.Transfer;
import org.estafette.algorithm.server.Activity.Voided;

/**
 * Shows the scheduler the workers' paces, and sets those aside that its plan finds too slow. They
 * wait, apart from a step now and then that shows whether they have become faster, and the others
 * train as if they were not there.
 */
final class SlowWorkers {
  /** A worker waits as long as so many of its steps take, and so takes below 1 % of all steps. */
  private static final double STEPS_BETWEEN_TRIALS = 10;

  /** A wait or a round that is shorter may be a cold start or the end, and is not worth a word. */
  private static final double NOTABLE_SECONDS = 30;

  /** A link that is only just fast enough would come and go, so it must be faster to return. */
  private static final double LINK_MARGIN = 1.2;

  /** An exchange that takes longer proves a slow link, even while the code is being compiled. */
  private static final double COLD_EXCHANGE_SECONDS = 4;

  /** What the reviews have found of one worker. */
  static final class Rating {
    /** Whether it was set aside when it got its latest round. */
    boolean tried;

    /** Whether it has been out of use for more than a moment. */
    boolean unused;

    /** When the plan last found it too slow. */
    double slowAt;
  }

  /** Whether any worker may have to wait. */
  final boolean enabled;

  private final KnownWorkers workers;
  private final StepBudget budget;
  private final Scheduler scheduler;
  private final int parts;
  private final double overlapAbove;

  private double reviewedAt;

  SlowWorkers(
      ServerPlan plan,
      KnownWorkers workers,
      StepBudget budget,
      Scheduler scheduler,
      boolean enabled) {
    this.workers = workers;
    this.budget = budget;
    this.scheduler = scheduler;
    this.parts = scheduler.parts(plan.batch().samples());
    this.enabled = enabled;
    this.overlapAbove = plan.overlapAbove();
  }

  /** The worker's pace, as it has been measured. */
  Pace pace(KnownWorker worker) {
    return pace(worker, 0);
  }

  private Pace pace(KnownWorker worker, double leastStep) {
    LinkPlan link = worker.timings.plan();
    StepTimes.Terms terms =
        new StepTimes.Terms(
            Math.min(parts, workers.parts(worker)),
            link == null ? Math.max(0, worker.timings.usualOverhead()) : link.seconds(),
            worker.round().overlaps() && link == null,
            enabled && !workers.hasOwnData(worker));
    Pace pace = worker.timings.steps.pace(terms, worker.roundNumber(), leastStep);
    if (link == null) {
      return pace;
    }
    if (terms.dispensable() && link.seconds() > COLD_EXCHANGE_SECONDS) {
      pace = pace.dispensable();
    }
    double margin = worker.participation.aside() ? LINK_MARGIN : 1;
    return pace.withExchange(margin * link.stall(), margin * worker.timings.link.hidden());
  }

  /** A round that is still out shows how slow a worker is before its push does. */
  private Pace paceAt(KnownWorker worker, double now) {
    return pace(worker, worker.training() ? leastStep(worker, now) : 0);
  }

  private Pace withMargin(KnownWorker worker, Pace pace) {
    return workers.planned && worker.participation.aside()
        ? pace.withStep(LINK_MARGIN * pace.step())
        : pace;
  }

  private static double leastStep(KnownWorker worker, double now) {
    Round round = worker.round();
    return worker.timings.steps.wholeStep(
        round.work(), now - round.assignedAt() - worker.timings.exchange());
  }

  /** Has the scheduler plan anew, for the workers whose updates are usable. */
  void replan(double now) {
    scheduler.replan(
        () ->
            workers.all().stream()
                .filter(w -> w.live() && !w.distrusted())
                .map(w -> paceToPlan(w, now))
                .toList(),
        budget.total(),
        run -> workers.all().forEach(w -> w.link().replan(run, overlapAbove)));
  }

  /** A fast worker whose pushes are of no use must not displace the sound ones. */
  private Pace paceToPlan(KnownWorker worker, double now) {
    // Without those on slow links, the run would look longer, and long enough for these links.
    boolean overtaken =
        worker.activity() == Voided.OVERTAKEN && !scheduler.plan().isTooFar(pace(worker));
    if (worker.standing.suspect() || overtaken) {
      return pace(worker).withStep(Double.NaN);
    }
    return worker.timings.speedKnown()
        ? withMargin(worker, paceAt(worker, now))
        : pace(worker)
            .withStepOfAtLeast(
                worker.training() ? leastStep(worker, now) : Double.POSITIVE_INFINITY);
  }

  /** Decides anew who is set aside, by the latest plan. */
  void review(double now) {
    if (!enabled) {
      return;
    }
    for (KnownWorker w : workers.all()) {
      boolean aside = w.live() && isTooSlow(w, now);
      w.participation.setAside(aside);
      if (w.participation.active()) {
        w.rating.unused &= w.waiting() || w.activity() == Voided.OVERTAKEN;
      } else {
        w.rating.unused |= (aside && w.waiting()) || roundSeconds(w, now) > NOTABLE_SECONDS;
      }
    }
    reviewedAt = now;
  }

  /** One slow step of the fastest worker must not end a wait, so it lasts for a step longer. */
  private boolean isTooSlow(KnownWorker worker, double now) {
    Pace pace = withMargin(worker, paceAt(worker, now));
    RoundPlan plan = scheduler.plan();
    if (plan.waits(pace)) {
      worker.rating.slowAt = now;
      return true;
    }
    return !workers.planned
        && worker.participation.aside()
        && pace.step() > 2 * plan.fastestStep()
        && now < worker.rating.slowAt + pace.seconds(pace.smallest());
  }

  private static double roundSeconds(KnownWorker worker, double now) {
    return worker.training() ? now - worker.round().assignedAt() : worker.timings.roundSeconds(1);
  }

  /** Whether the worker gets no round now. One slow round may be a cold start or a pause. */
  boolean waits(KnownWorker worker, double now) {
    if (!worker.participation.aside() || !(worker.rating.tried || worker.roundNumber() == 0)) {
      return false;
    }
    Pace pace = pace(worker);
    double trial = pace.seconds(pace.smallest()) + worker.timings.exchange();
    return now < worker.timings.sentAt() + (1 + STEPS_BETWEEN_TRIALS) * trial;
  }

  /** Whether the worker has yet to show its speed or link in a run that can go on without it. */
  boolean isUntried(KnownWorker worker) {
    boolean isNew = !worker.timings.speedKnown() && !worker.hasShard();
    boolean wasLate = worker.activity().voided() == Voided.OVERTAKEN && hasUnknownLink(worker);
    return enabled
        && (isNew || wasLate)
        && !workers.hasOwnData(worker)
        && workers.any(w ->
            w != worker
                && w.participation.active()
                && w.timings.speedKnown()
                && (isNew || w.activity().voided() == null));
  }

  /** Whether the worker's link may yet turn out too slow for the run. */
  boolean hasUnknownLink(KnownWorker worker) {
    return enabled && !workers.hasOwnData(worker) && !worker.timings.link.isMeasured();
  }

  /** The seconds after a round's first push for which a worker with such a link is awaited. */
  double patience(KnownWorker first) {
    Pace pace = pace(first);
    double link =
        RoundPlan.free(List.of(pace), budget.total() / Math.max(1, workers.active.count()))
            .longestExchange();
    return Math.max(NOTABLE_SECONDS, link);
  }

  /** The planned exchanges of all live workers. */
  ExchangeTimes exchangeTimes() {
    Map<PeerId, Transfer> times = new TreeMap<>();
    for (KnownWorker w : workers.all()) {
      Transfer exchange = w.timings.link.exchange();
      if (w.live() && exchange != null) {
        times.put(w.id(), exchange);
      }
    }
    return new ExchangeTimes(scheduler.plan().fastestStep(), times);
  }

  /** Records that the worker gets a round, which is its trial if it is set aside. */
  static void getsRound(KnownWorker worker) {
    worker.rating.tried = worker.participation.aside();
    worker.rating.unused &= !worker.participation.active();
  }

  /**
   * Lets a new incarnation, which may be another machine, begin like any new worker if its slot was
   * slow. It might otherwise never get the round that shows its own speed.
   */
  void startsAnew(KnownWorker worker) {
    double step = worker.timings.roundSeconds(1);
    if (workers.any(w -> 2 * w.timings.roundSeconds(1) < step)) {
      worker.timings.forget();
    }
    worker.rating.tried = false;
  }

  /** See {@link Server#whyUnused}. */
  String whyUnused(KnownWorker worker) {
    if (!worker.rating.unused || !worker.live()) {
      return "";
    }
    RoundPlan plan = scheduler.plan();
    boolean slow = plan.waits(withMargin(worker, pace(worker)));
    if (worker.participation.aside() && (!worker.training() || slow)) {
      return slow ? plan.whyWaits(pace(worker)) : "";
    }
    if (worker.participation.aside()) {
      return roundSeconds(worker, reviewedAt) < 1
          ? ""
          : String.format(
              Locale.ROOT,
              "its round is not back after %.0f s, in which the others have taken %,d steps; a"
                  + " faster link, a GPU or more free cores would help",
              reviewedAt - worker.round().assignedAt(),
              budget.done() - worker.round().doneBefore());
    }
    return "the others will be done before its next step would arrive; "
        + (worker.timings.exchange() > worker.timings.secondsPerStep()
            ? "a faster link would help"
            : "a GPU or more free cores would help");
  }

  double reviewedAt() {
    return reviewedAt;
  }

  void restore(ScheduleState saved) {
    reviewedAt = saved.reviewedAt();
  }
}
