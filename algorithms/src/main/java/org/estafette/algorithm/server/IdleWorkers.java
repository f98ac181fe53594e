package org.estafette.algorithm.server;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.estafette.algorithm.Assignment;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.scheduler.Round;
import org.estafette.algorithm.scheduler.Work;

/**
 * Finds work for the waiting workers of an asynchronous server: steps that have come back, or the
 * rounds that hold up the end of a run, like the backup tasks of MapReduce. {@link FreeRunning}
 * decides when.
 *
 * <p>A round is repeated after twice the time that the idle worker would need plus five seconds, or
 * at once if that worker is clearly quicker. Giving the last steps to any idle worker would waste a
 * round in every run, and change the results of simulations in which nothing is wrong.
 */
final class IdleWorkers {
  static final String TIMER = "late";

  private final ParameterServer server;
  private final FreeRunning pacing;

  private boolean timerSet;

  IdleWorkers(ParameterServer server, FreeRunning pacing) {
    this.server = server;
    this.pacing = pacing;
  }

  void onTimer(double at, Effects effects) {
    timerSet = false;
    employ(at, effects);
  }

  void employ(double at, Effects effects) {
    if (!server.finished() && !server.coordinator.exhausted()) {
      pacing.employ(at, effects);
    }
  }

  /** Offers the unassigned steps to the workers that wait. */
  void wake(double at, Effects effects) {
    if (server.finished()) {
      return;
    }
    // Each offer costs a pass over all workers, so a worker that ranks behind one without steps is
    // skipped. The quickest on a whole batch always gets steps, so it is never skipped.
    double loser = Double.POSITIVE_INFINITY;
    double loserOnWhole = Double.POSITIVE_INFINITY;
    for (KnownWorker w : server.workers.all()) {
      if (w.waiting() && pacing.leftFor(w) > 0) {
        double rank = pacing.rank(w);
        double onWhole = w.timings.roundSeconds(Work.whole(1), false);
        boolean behind = rank >= loser && onWhole >= loserOnWhole;
        Assignment round = behind ? null : server.scheduler.next(w, at);
        if (round != null) {
          send(w, round, effects);
          loser = Double.POSITIVE_INFINITY;
          loserOnWhole = Double.POSITIVE_INFINITY;
        } else if (!Double.isNaN(rank)) {
          loser = Math.min(loser, rank);
          loserOnWhole = Math.min(loserOnWhole, onWhole);
        }
      }
    }
  }

  /**
   * Once all steps are assigned, has idle workers repeat the rounds of late ones.
   *
   * @return seconds until the next round is late; infinite if none will be, or no worker is idle
   */
  double repeatLateRounds(double now, Effects effects) {
    if (!server.budget.nearsItsEnd()) {
      return Double.POSITIVE_INFINITY;
    }
    List<KnownWorker> idle =
        server.workers.all().stream()
            .filter(w -> w.waiting() && !w.standing.suspect())
            .sorted(
                Comparator.comparingDouble(w -> w.timings.secondsPerStep() + w.timings.overhead()))
            .collect(Collectors.toCollection(ArrayList::new));
    Map<Work, KnownWorker> byWork = new HashMap<>();
    double next = Double.POSITIVE_INFINITY;
    for (KnownWorker holder : server.workers.all()) {
      if (idle.isEmpty()) {
        break;
      }
      if (holder.training() && holder.rival() == null && !server.mailbox.keeps(holder)) {
        Round late = holder.round();
        KnownWorker backup =
            byWork.computeIfAbsent(late.work(), work -> pacing.backupAmong(idle, work));
        if (!server.budget.canRepeat(backup, late)) {
          List<KnownWorker> able =
              idle.stream().filter(w -> server.budget.canRepeat(w, late)).toList();
          if (able.isEmpty()) {
            continue;
          }
          backup = pacing.backupAmong(able, late.work());
        }
        double repeatAt = pacing.repeatAt(holder, backup, now);
        if (repeatAt > now) {
          next = Math.min(next, repeatAt);
        } else {
          idle.remove(backup);
          byWork.clear();
          send(backup, server.scheduler.repeat(backup, holder, now), effects);
        }
      }
    }
    return idle.isEmpty() ? Double.POSITIVE_INFINITY : next - now;
  }

  private void send(KnownWorker worker, Assignment round, Effects effects) {
    server.answer(
        worker, worker.receipts.lastSequence(), worker.receipts.lastOutcome(), round, effects);
  }

  void lookAgainIn(double seconds, Effects effects) {
    if (Double.isFinite(seconds)) {
      timerSet = true;
      effects.setTimer(TIMER, seconds);
    }
  }

  void cancelTimer(Effects effects) {
    if (timerSet) {
      timerSet = false;
      effects.cancelTimer(TIMER);
    }
  }

  boolean timerSet() {
    return timerSet;
  }

  void restoreTimer(boolean set) {
    timerSet = set;
  }
}
