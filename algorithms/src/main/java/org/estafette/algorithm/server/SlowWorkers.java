package org.estafette.algorithm.server;

import static org.estafette.algorithm.scheduler.Constants.NOTABLE_SECONDS;
import static org.estafette.algorithm.scheduler.Constants.STEPS_BETWEEN_TRIALS;

import java.util.List;
import java.util.Objects;
import org.estafette.algorithm.scheduler.Pace;
import org.estafette.algorithm.scheduler.Roster;
import org.estafette.algorithm.scheduler.RoundPlan;
import org.estafette.algorithm.scheduler.Wait;

/**
 * Sets aside the workers that the {@link Roster} finds too slow. The others train as if these were
 * not there. An occasional trial round shows whether such a worker has become faster.
 */
final class SlowWorkers {
  static final class Rating {
    /** Whether the worker's latest round was a trial, assigned while it was set aside. */
    boolean tried;

    /** Whether the worker has been out of use for long enough to tell the user. */
    boolean unused;

    /** The roster's latest decision to set the worker aside, with its reason. */
    Wait wait = Wait.since(0);
  }

  private final KnownWorkers workers;
  private final StepBudget budget;
  private final Roster roster;
  private double reviewedAt;

  SlowWorkers(KnownWorkers workers, StepBudget budget) {
    this.workers = workers;
    this.budget = budget;
    this.roster = workers.roster;
  }

  void replan(double now) {
    roster.replan(workers.all(), budget.coordinator.total(), now);
  }

  /** Decides anew who is set aside, by the latest plan. */
  void review(double now) {
    if (!workers.mayWait) {
      return;
    }
    for (KnownWorker w : workers.all()) {
      Wait wait = w.live() ? roster.review(w, now) : null;
      w.rating.wait = Objects.requireNonNullElse(wait, w.rating.wait);
      w.participation.setAside(wait != null);
      if (w.participation.active()) {
        w.rating.unused &= w.waiting() || w.overtaken();
      } else {
        w.rating.unused |= (wait != null && w.waiting()) || roundSeconds(w, now) > NOTABLE_SECONDS;
      }
    }
    reviewedAt = now;
  }

  private static double roundSeconds(KnownWorker worker, double now) {
    return worker.training() ? now - worker.round().assignedAt() : worker.timings.roundSeconds(1);
  }

  /**
   * Whether a slow worker must wait for its next trial. The first trial comes at once, because one
   * slow round may be a cold start or a pause.
   */
  boolean waits(KnownWorker worker, double now) {
    if (worker.participation.aside() && !worker.rating.wait.tries()) {
      return true;
    }
    if (!worker.participation.aside() || !(worker.rating.tried || worker.roundNumber() == 0)) {
      return false;
    }
    Pace pace = roster.pace(worker);
    double trial = pace.seconds(pace.smallest()) + worker.timings.exchange();
    return now < worker.timings.sentAt() + (1 + STEPS_BETWEEN_TRIALS) * trial;
  }

  /** Whether the worker has yet to show its speed or link in a run that can go on without it. */
  boolean isUntried(KnownWorker worker) {
    boolean isNew = !worker.timings.speedKnown() && !worker.hasShard();
    boolean wasLate =
        worker.activity().voided() == Activity.Voided.OVERTAKEN && hasUnknownLink(worker);
    return (isNew || wasLate)
        && worker.mayWait()
        && workers.any(w ->
            w != worker
                && w.participation.active()
                && w.timings.speedKnown()
                && (isNew || w.activity().voided() == null));
  }

  /** Whether the worker's link may yet turn out too slow for the run. */
  boolean hasUnknownLink(KnownWorker worker) {
    return worker.mayWait() && roster.link(worker) == null;
  }

  /**
   * How many seconds after a round's first push the server waits for workers on unmeasured links.
   */
  double patience(KnownWorker first) {
    long batches = budget.coordinator.total() / Math.max(1, workers.active.count());
    return Math.max(
        NOTABLE_SECONDS, RoundPlan.free(List.of(roster.pace(first)), batches).longestExchange());
  }

  /** Records that the worker gets a round, which is its trial if it is set aside. */
  static void getsRound(KnownWorker worker) {
    worker.rating.tried = worker.participation.aside();
    worker.rating.unused &= !worker.participation.active();
  }

  /**
   * Forgets the measurements of a slow slot when a new incarnation takes it. That may be a faster
   * machine, which might otherwise never get a round to show its speed.
   */
  void startsAnew(KnownWorker worker) {
    double step = worker.timings.roundSeconds(1);
    if (workers.any(w -> 2 * w.timings.roundSeconds(1) < step)) {
      worker.timings.forget();
    }
    worker.rating.tried = false;
  }

  String whyUnused(KnownWorker worker) {
    if (!worker.rating.unused || !worker.live()) {
      return "";
    }
    Wait wait = worker.setAside();
    return (wait != null ? wait : Wait.nearTheEnd(reviewedAt, worker)).reason();
  }

  double reviewedAt() {
    return reviewedAt;
  }

  void restore(ScheduleState saved) {
    reviewedAt = saved.reviewedAt();
  }
}
