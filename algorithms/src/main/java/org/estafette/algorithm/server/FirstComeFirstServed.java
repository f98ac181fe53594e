package org.estafette.algorithm.server;

import java.util.List;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.pace.LocalSteps;

/**
 * Gives the last steps to whoever asks first. Each worker may have data of its own, so none is set
 * aside, and a round gets the time that its worker's speed needs. Only a timer looks for late
 * rounds.
 */
final class FirstComeFirstServed extends AsyncSharing {
  FirstComeFirstServed(LocalSteps schedule, KnownWorkers workers, OwnSteps budget) {
    super(workers, budget, new SlowWorkers(schedule, workers, /* enabled= */ false));
  }

  @Override
  void onIdle(IdleWorkers idle, Effects effects) {
    if (!idle.timerSet() && !budget.exhausted() && budget.nearsItsEnd()) {
      idle.lookAgainIn(PATIENCE, effects);
    }
  }

  @Override
  void employ(IdleWorkers idle, double at, Effects effects) {
    double untilLate = idle.repeatLateRounds(at, effects);
    idle.lookAgainIn(Math.max(PATIENCE, untilLate), effects);
  }

  @Override
  KnownWorker backupAmong(List<KnownWorker> idle, int steps) {
    return idle.getFirst();
  }

  @Override
  double repeatAt(KnownWorker holder, KnownWorker backup, double now) {
    return overdueAt(holder.round(), backup, holder.timings, backup.timings);
  }
}
