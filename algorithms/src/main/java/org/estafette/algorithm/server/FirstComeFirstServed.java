package org.estafette.algorithm.server;

import static org.estafette.algorithm.scheduler.Constants.PATIENCE;

import java.util.List;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.scheduler.Work;

/**
 * Gives the last steps to whichever worker asks first. A worker may have data that the others lack,
 * so its round is overdue only by the standard of its own speed.
 */
final class FirstComeFirstServed extends FreeRunning {
  FirstComeFirstServed(ParameterServer server) {
    super(server);
  }

  @Override
  void onIdle(Effects effects) {
    if (!idle.timerSet() && !coordinator.exhausted() && budget.nearsItsEnd()) {
      idle.lookAgainIn(PATIENCE, effects);
    }
  }

  @Override
  void employ(double at, Effects effects) {
    idle.lookAgainIn(Math.max(PATIENCE, idle.repeatLateRounds(at, effects)), effects);
  }

  @Override
  KnownWorker backupAmong(List<KnownWorker> idle, Work work) {
    return idle.getFirst();
  }

  @Override
  double repeatAt(KnownWorker holder, KnownWorker backup, double now) {
    return overdueAt(holder, backup, holder.timings, backup.timings);
  }
}
