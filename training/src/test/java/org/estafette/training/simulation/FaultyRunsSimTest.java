package org.estafette.training.simulation;

import java.util.ArrayList;
import java.util.List;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.record.Metric;
import org.estafette.training.run.FaultyRuns;
import org.estafette.training.run.RunParts;

/** In virtual time. */
final class FaultyRunsSimTest extends FaultyRuns {
  @Override
  protected Ended run(RunParts parts) {
    List<Metric> metrics = new ArrayList<>();
    RunMonitor monitor = new RunMonitor(parts.config().tokens(), metrics::add);
    try (SimulatedRun run = new SimulatedRun(parts, monitor)) {
      run.start();
      run.run(() -> false, at -> {});
      run.end();
      return new Ended(metrics, monitor.now(), run.server().finished());
    }
  }
}
