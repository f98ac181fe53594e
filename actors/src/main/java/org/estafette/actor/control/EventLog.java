package org.estafette.actor.control;

import org.estafette.actor.protocol.RunEnd;
import org.estafette.training.monitor.LiveRun;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.monitor.RunStatus;
import org.estafette.training.record.Metric;
import org.estafette.training.run.PausableClock;

/** Records events of a run in its metrics and its status. */
public record EventLog(RunMonitor monitor, LiveRun live, PausableClock clock) {
  public void event(Metric.RunKind kind, String text) {
    monitor.event(clock.getAsDouble(), kind, text);
  }

  public void saved(String path, long version) {
    live.checkpoint(new RunStatus.CheckpointStatus(path, version, clock.getAsDouble()));
    event(Metric.RunKind.CHECKPOINT, "version " + version + " is saved in " + path);
  }

  public void notSaved(String why) {
    event(Metric.RunKind.CHECKPOINT_FAILED, why);
  }

  public void stopping(RunEnd end) {
    event(
        Metric.RunKind.STOPPING,
        end instanceof RunEnd.Finished ? "finished: the budget is used up" : end.reason());
  }
}
