package org.estafette.actor.cluster;

import java.util.concurrent.CompletableFuture;
import org.estafette.actor.control.Origin;
import org.estafette.actor.server.RunResult;
import org.estafette.training.config.ConfigWriter;
import org.estafette.training.config.RunConfig;
import org.estafette.training.method.ConfiguredMethods;
import org.estafette.training.monitor.LiveRun;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.record.PreviousRun;
import org.estafette.training.record.RunFolder;
import org.estafette.training.run.PausableClock;

/** Creates the live status of a run, at the node that has the run's actor. */
public final class LiveRunFactory {
  private LiveRunFactory() {}

  /** Replays the run's earlier metrics, then subscribes to the monitor. */
  public static LiveRun begin(
      long run,
      RunConfig config,
      RunMonitor monitor,
      Origin origin,
      int workers,
      PausableClock clock,
      CompletableFuture<RunResult> result) {
    LiveRun live =
        new LiveRun(
            identity(run, config, origin, workers),
            monitor,
            clock,
            ConfigWriter.render(config),
            () ->
                origin.folder() == null
                    ? PreviousRun.NONE
                    : PreviousRun.of(new RunFolder(origin.folder())));
    live.replay(origin.past());
    if (!config.server().guard().outliers()) {
      // Outliers are no longer detected, so nothing else would clear the marks.
      live.clearOutlierMarks();
    }
    if (origin.resumed() != null) {
      live.checkpoint(origin.resumed());
    }
    monitor.follow(live);
    result.whenComplete((ending, failure) -> {
      if (failure != null) {
        live.ended("failed: " + failure.getMessage());
      }
    });
    return live;
  }

  private static LiveRun.Identity identity(long run, RunConfig config, Origin origin, int workers) {
    boolean star = !config.withoutServer();
    return new LiveRun.Identity(
        run,
        origin.name(),
        origin.release(),
        config.strategy(),
        star ? "server" : config.ownGraph().orElse(config.topology().kind()),
        config.ownGraph().isPresent(),
        workers,
        ConfiguredMethods.gain(config),
        origin.folder() == null ? null : origin.folder().toAbsolutePath().normalize().toString());
  }
}
