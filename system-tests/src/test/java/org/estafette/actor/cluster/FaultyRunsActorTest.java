package org.estafette.actor.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.estafette.actor.control.Origin;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.record.Metric;
import org.estafette.training.run.FaultyRuns;
import org.estafette.training.run.RunParts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;

/** With actors and the tensor channel, in this JVM. */
@Timeout(60)
@Tag("system")
final class FaultyRunsActorTest extends FaultyRuns {
  @Override
  protected Ended run(RunParts parts) throws Exception {
    Queue<Metric> metrics = new ConcurrentLinkedQueue<>();
    RunMonitor monitor = new RunMonitor(parts.config().tokens(), metrics::add);
    Coordinator coordinator =
        Coordinator.start(
            new Coordinator.Plan(
                System.nanoTime(),
                parts,
                monitor,
                parts.checkpoints(dir.resolve("checkpoints"), 3, "tiny"),
                null,
                2,
                0,
                Origin.none(parts.config().name())));
    boolean finished;
    try (coordinator) {
      finished = coordinator.result().get(45, TimeUnit.SECONDS).finished();
    }
    assertThat(coordinator.port().leased()).as("leased vectors").isZero();
    return new Ended(List.copyOf(metrics), monitor.now(), finished);
  }
}
