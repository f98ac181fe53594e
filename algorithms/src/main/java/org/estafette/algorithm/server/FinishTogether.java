package org.estafette.algorithm.server;

import static org.estafette.algorithm.scheduler.Constants.CHANCE;
import static org.estafette.algorithm.scheduler.Constants.PATIENCE;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.scheduler.Round;
import org.estafette.algorithm.scheduler.Work;

/**
 * Gives each of the last steps to whoever would deliver it first, so that all workers finish
 * together. A slow worker may get none, and a round is repeated as soon as an idle worker can be
 * seen to be quicker.
 */
final class FinishTogether extends FreeRunning {
  private static final double SHORTEST_TIMER = 0.01;

  private final Deliveries deliveries;

  /** The longest exchange, in steps of the fastest worker, at which short rounds do not expire. */
  private final double longestExchange;

  FinishTogether(ParameterServer server, double longestExchange) {
    super(server);
    this.deliveries = new Deliveries(workers, budget);
    this.longestExchange = longestExchange;
  }

  /**
   * Returned steps make short rounds, which would expire again and again on a slow link. Such steps
   * are left to a worker with a faster link.
   */
  @Override
  boolean standsBack(KnownWorker worker) {
    double exchange = worker.timings.exchange();
    return super.standsBack(worker)
        || (exchange * workers.active.fastestSpeed() > longestExchange
            && workers.anyTrusted(w ->
                w.participation.active()
                    && w.timings.predictable()
                    && w.timings.exchange() < exchange));
  }

  @Override
  int grant(KnownWorker worker, Work wanted, double at) {
    int steps = super.grant(worker, wanted, at);
    // One slow round must not rule a worker out. If it stays slow, its steps are repeated.
    boolean secondChance = worker.participation.aside() && !worker.rating.tried;
    int least = isWorthALastRound(worker) ? Math.min(1, steps) : 0;
    return secondChance
        ? steps
        : Math.max(
            least,
            deliveries.stepsFor(worker, wanted.withSteps(steps), leftFor(worker), false, at));
  }

  /** Whether the worker needs a round to send its held-back steps, which beats repeating them. */
  private boolean isWorthALastRound(KnownWorker worker) {
    double ownRound = worker.timings.roundSeconds(1) + worker.timings.forWholePush();
    return worker.heldBack.needsAnotherRound()
        && (!budget.racesRounds()
            || ownRound < worker.heldBack.steps() / workers.active.fastestSpeed());
  }

  @Override
  int grantOverlapped(KnownWorker worker, Work wanted, double at) {
    return worker.timings.predictable()
        ? deliveries.stepsFor(worker, wanted, leftFor(worker), true, at)
        : super.grantOverlapped(worker, wanted, at);
  }

  @Override
  void onRestart(KnownWorker worker) {
    slowWorkers.startsAnew(worker);
  }

  /** Any event may change who would deliver the steps first. */
  @Override
  void afterEvent(double at, Effects effects) {
    idle.employ(at, effects);
  }

  /** A worker may get no steps because others should be quicker. The timer checks that they are. */
  @Override
  void employ(double at, Effects effects) {
    idle.wake(at, effects);
    double seconds = Double.POSITIVE_INFINITY;
    for (KnownWorker w : workers.all()) {
      if (w.waiting() && leftFor(w) > 0) {
        double round = w.timings.roundSeconds(1);
        seconds = Math.min(seconds, round < PATIENCE ? round : PATIENCE);
      }
    }
    double untilLate = idle.repeatLateRounds(at, effects);
    idle.lookAgainIn(Math.max(SHORTEST_TIMER, Math.min(seconds, untilLate)), effects);
  }

  @Override
  KnownWorker backupAmong(List<KnownWorker> idle, Work work) {
    return Collections.min(
        idle, Comparator.comparingDouble(w -> w.timings.roundSeconds(work, false)));
  }

  @Override
  double repeatAt(KnownWorker holder, KnownWorker backup, double now) {
    double late = lateAt(holder, backup, now);
    // A round is repeated only once, so it is kept for a quicker worker that is still busy.
    return late > now || !deliveries.anotherIsSooner(backup, holder, now) ? late : now + PATIENCE;
  }

  private double lateAt(KnownWorker holder, KnownWorker backup, double now) {
    Round round = holder.round();
    if (!budget.racesRounds()) {
      return overdueAt(holder, backup, backup.timings, holder.timings);
    }
    // Measured times vary, so a repetition must promise to be clearly quicker.
    Work lost = round.work().withSteps(round.steps() + holder.heldBack.steps());
    double again =
        CHANCE * (backup.timings.roundSeconds(lost, false) + backup.timings.forWholePush());
    if (now + again < Deliveries.due(holder)) {
      return now;
    }
    return holder.timings.predictable() || Double.isNaN(again)
        ? overdueAt(holder, backup, backup.timings, holder.timings)
        : round.assignedAt() + again;
  }

  /** Ranks by the time of the smallest round: if that is too long, so is a slower worker's. */
  @Override
  double rank(KnownWorker worker) {
    return worker.participation.aside() || worker.standing.suspect()
        ? Double.NaN
        : worker.timings.roundSeconds(workers.roster.pace(worker).smallest(), false);
  }

  @Override
  boolean passesOverWorkers() {
    return true;
  }

  @Override
  boolean isAbsent(KnownWorker worker) {
    return worker.waiting() && coordinator.available();
  }
}
