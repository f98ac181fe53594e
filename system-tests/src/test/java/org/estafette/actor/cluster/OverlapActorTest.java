package org.estafette.actor.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.estafette.algorithm.train.DeviceTrainer;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.memory.Float32Vector;
import org.estafette.training.record.Metric;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.StateCheckpoints;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Worker actors that keep training while their pushes are in flight. */
@Timeout(60)
@Tag("system")
final class OverlapActorTest {
  private static final int STEPS = 400;
  @TempDir Path dir;

  private RunParts parts(String... more) throws Exception {
    String[] own = {"exchange.overlap", "true", "history.record", "true"};
    String[] all = java.util.Arrays.copyOf(own, own.length + more.length);
    System.arraycopy(more, 0, all, own.length, more.length);
    return TinyRuns.parts(TinyRuns.text(dir), all);
  }

  /** Trains to the end and checks the history. */
  private TinyCluster train(RunParts parts, int workers) throws Exception {
    Path folder = Files.createDirectories(dir.resolve("run"));
    TinyCluster run = new TinyCluster(parts, folder, workers);
    run.history();
    assertThat(run.monitor.now().localSteps()).isEqualTo(STEPS);
    return run;
  }

  @Test
  void oneWorkerWithAnOuterRateOfOneShouldBeAPlainTrainingLoop() throws Exception {
    try (RunParts parts =
        parts(
            "workers.count", "1",
            "outer.rule", "sgd",
            "outer.rate", "1",
            "outer.weight", "1",
            "inner.optimizer", "sgd",
            "inner.rate", "0.3",
            "schedule.scope", "shard")) {
      TinyCluster run = train(parts, 1);
      Float32Vector trained =
          StateCheckpoints.parameters(run.checkpoints.latest().checkpoint(), parts.model());
      Float32Vector x = parts.model().initialParameters();
      Float32Vector delta = Float32Vector.allocate(x.length());
      try (DeviceTrainer loop = parts.javaEngine().newTrainer()) {
        loop.load(x);
        loop.train(new TrainOrder(STEPS, 0, 0, 0, 1), () -> false);
        loop.pseudoGradient(delta);
      }
      // Each exchange may round the parameters; with SGD that stays as small as it is.
      Float32Vector difference = Float32Vector.allocate(x.length());
      difference.difference(x, trained);
      difference.axpy(-1, delta);
      assertThat(Math.sqrt(difference.squaredNorm()))
          .isLessThan(1e-4 * Math.sqrt(delta.squaredNorm()));
      assertThat(run.pushes()).allMatch(p -> p.outcome() == Metric.PushStatus.ACCEPTED);
      assertThat(run.metrics())
          .noneMatch(
              m -> m instanceof Metric.WorkerEvent e && e.reason().contains("were discarded"));
    }
  }

  @Test
  void twoUnequalWorkersShouldLearnAndCountEachStepOnce() throws Exception {
    try (RunParts parts = parts("workers.speeds", "[1, 0.5]")) {
      List<Metric.PushRecord> pushes = train(parts, 2).pushes();
      assertThat(pushes.stream().mapToLong(Metric.PushRecord::steps).sum()).isEqualTo(STEPS);
      assertThat(pushes.getLast().loss()).isLessThan(pushes.getFirst().loss() - 0.2);
    }
  }
}
