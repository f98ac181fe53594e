package org.estafette.algorithm.server;

import java.util.List;
import org.estafette.algorithm.Effects;

/**
 * Gives the last steps to whoever asks first. A worker that may have data of its own gets the time
 * that its speed needs.
 */
final class FirstComeFirstServed extends AsyncSharing {
  FirstComeFirstServed(
      ServerPlan plan, KnownWorkers workers, StepBudget budget, SlowWorkers slowWorkers) {
    super(plan, workers, budget, slowWorkers);
  }

  @Override
  void onIdle(IdleWorkers idle, Effects effects) {
    if (!idle.timerSet()
        && !budget.exhausted()
        && (budget.nearsItsEnd() || slowWorkers.anyAside())) {
      idle.lookAgainIn(PATIENCE, effects);
    }
  }

  /** Many slow workers may hold the last steps, and a timer would have one repeated at a time. */
  @Override
  void afterEvent(IdleWorkers idle, double at, Effects effects) {
    if (slowWorkers.enabled && !budget.exhausted()) {
      idle.repeatLateRounds(at, effects);
    }
  }

  @Override
  void employ(IdleWorkers idle, double at, Effects effects) {
    if (slowWorkers.enabled) {
      idle.wake(at, effects);
    }
    double untilLate = idle.repeatLateRounds(at, effects);
    idle.lookAgainIn(slowWorkers.anyAside() ? PATIENCE : Math.max(PATIENCE, untilLate), effects);
  }

  @Override
  KnownWorker backupAmong(List<KnownWorker> idle, int steps) {
    return idle.getFirst();
  }

  @Override
  double repeatAt(KnownWorker holder, KnownWorker backup, double now) {
    return slowWorkers.mayWait(holder)
        ? overdueAt(holder.round(), backup, backup.timings, holder.timings)
        : overdueAt(holder.round(), backup, holder.timings, backup.timings);
  }
}
