package org.estafette.actor.cluster;

import java.util.concurrent.CompletableFuture;
import org.estafette.actor.config.ConfigReader;
import org.estafette.actor.config.RunConfig;
import org.estafette.actor.control.RunContext;
import org.estafette.actor.monitor.LiveRun;
import org.estafette.actor.monitor.RunIdentity;
import org.estafette.actor.monitor.RunMonitor;
import org.estafette.actor.record.PreviousRun;
import org.estafette.actor.record.RunFolder;
import org.estafette.actor.run.PausableClock;
import org.estafette.actor.run.RunFactory;
import org.estafette.actor.server.RunResult;

/** Creates the live status of a run, at the node that has the run's actor. */
public final class LiveRunFactory {
  private LiveRunFactory() {}

  /**
   * Replays the run's earlier metrics, then subscribes to the monitor.
   *
   * @param workers expected number of workers
   * @param result of the run; a failure is shown in the status
   */
  public static LiveRun begin(
      long run,
      RunFactory factory,
      RunMonitor monitor,
      RunContext runContext,
      int workers,
      PausableClock clock,
      CompletableFuture<RunResult> result) {
    LiveRun live =
        new LiveRun(
            identity(run, factory, runContext, workers),
            monitor::now,
            clock,
            ConfigReader.render(factory.config()),
            () ->
                runContext.folder() == null
                    ? PreviousRun.NONE
                    : PreviousRun.of(new RunFolder(runContext.folder())));
    live.replay(runContext.past());
    if (!factory.config().guard().outliers()) {
      // Outliers are no longer detected, so nothing else would clear the marks.
      live.clearOutlierMarks();
    }
    if (runContext.resumed() != null) {
      live.checkpoint(runContext.resumed());
    }
    monitor.follow(live);
    result.whenComplete((ending, failure) -> {
      if (failure != null) {
        live.ended("failed: " + failure.getMessage());
      }
    });
    return live;
  }

  private static RunIdentity identity(
      long run, RunFactory factory, RunContext runContext, int workers) {
    RunConfig config = factory.config();
    boolean star = !config.withoutServer();
    return new RunIdentity(
        run,
        runContext.name(),
        runContext.release(),
        config.strategy(),
        star ? "server" : config.topology().kind(),
        config.ownGraph().isPresent(),
        workers,
        factory.gain(),
        runContext.folder() == null
            ? null
            : runContext.folder().toAbsolutePath().normalize().toString());
  }
}
