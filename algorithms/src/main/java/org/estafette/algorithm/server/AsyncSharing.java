package org.estafette.algorithm.server;

import static org.estafette.algorithm.scheduler.Constants.PATIENCE;

import java.util.List;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.pace.GraceWindow;
import org.estafette.algorithm.scheduler.Round;
import org.estafette.algorithm.scheduler.Work;

/**
 * Shares steps among workers that do not wait for each other. Some of them run out of work while
 * others still train, so the policy also says when {@link IdleWorkers} repeat late rounds.
 */
abstract sealed class AsyncSharing extends StepSharing
    permits FirstComeFirstServed, FinishTogether {
  private final GraceWindow grace;

  /** False for runs that began when a window was as long as its slowest worker liked. */
  private final boolean limitsWaits;

  AsyncSharing(ServerPlan plan, KnownWorkers workers, StepBudget budget, SlowWorkers slowWorkers) {
    super(workers, budget, slowWorkers);
    this.grace = plan.grace();
    this.limitsWaits =
        grace.share() > 0 && (budget instanceof SharedSteps || plan.favoursTheFast());
  }

  @Override
  boolean standsBack(KnownWorker worker) {
    return worker.standing.suspect() && workers.anyTrusted(other -> true);
  }

  /** Finds work for the idle workers, and sets the timer for the next attempt. */
  abstract void employ(IdleWorkers idle, double at, Effects effects);

  /** Called when a worker may have been left without work. */
  void onIdle(IdleWorkers idle, Effects effects) {}

  /** Called when the server has handled an event. */
  void afterEvent(IdleWorkers idle, double at, Effects effects) {}

  /**
   * The idle worker that would repeat a round with that work.
   *
   * @param idle the fastest first
   */
  abstract KnownWorker backupAmong(List<KnownWorker> idle, Work work);

  /** The time from which the backup should repeat the holder's round. */
  abstract double repeatAt(KnownWorker holder, KnownWorker backup, double now);

  /**
   * The worker's rank in the competition for steps. If it gets none, neither does a worker whose
   * rank is as high or higher. NaN if it does not compete.
   */
  double rank(KnownWorker worker) {
    return Double.NaN;
  }

  /**
   * Whether a grace window that holds these answers should stay open for the other's push. A window
   * that is a share of a round lets no worker wait for more than that share of its own round, or of
   * the steps that it waits for. A push that is overdue by as much is not expected any more.
   */
  boolean isWorthWaitingFor(KnownWorker other, List<HeldAnswers.Answer> held, double at) {
    if (!limitsWaits) {
      return true;
    }
    int steps = other.assignedSteps();
    double arrives = at + Math.abs(other.timings.expectedArrival(other.round()) - at);
    for (HeldAnswers.Answer answer : held) {
      KnownWorker w = answer.worker();
      double round = Math.min(w.timings.cycle(), w.timings.roundSeconds(steps));
      if (w.participation.active()
          && arrives - w.timings.pushedAt() > grace.seconds(round) + HeldAnswers.TIE) {
        return false;
      }
    }
    return other.participation.active();
  }

  /** Whether {@link #isAbsent} can ever be true. */
  boolean passesOverWorkers() {
    return false;
  }

  /** Whether the worker gets no steps although some are left. */
  boolean isAbsent(KnownWorker worker) {
    return false;
  }

  /**
   * When a round has taken twice as long as it should over the backup's link, and some seconds
   * more.
   *
   * @param standard whose speed the round should have
   * @param fallback whose speed counts if that one is unknown
   */
  static double overdueAt(
      KnownWorker holder, KnownWorker backup, Timings standard, Timings fallback) {
    Round round = holder.round();
    Timings known = standard.speedKnown() ? standard : fallback;
    double training = known.speedKnown() ? round.steps() * known.steps.step(round.share()) : 0;
    // A push that brings earlier steps too is awaited longer, unless they are quicker to repeat.
    double ofHeldBack =
        known.speedKnown()
            ? Math.min(
                holder.heldBack.steps() * known.secondsPerStep(),
                holder.timings.exchange() + holder.timings.forWholePush())
            : 0;
    return round.assignedAt()
        + 2 * (training + ofHeldBack + Math.max(0, backup.timings.overhead()))
        + PATIENCE;
  }
}
