package org.estafette.actor.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.StreamSupport;
import org.estafette.actor.control.Origin;
import org.estafette.actor.server.RunResult;
import org.estafette.training.checkpoint.CheckpointStore;
import org.estafette.training.history.CombinedHistory;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.record.Metric;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.StateCheckpoints;

/** A whole run with actors and the tensor channel in this JVM, from its start to its end. */
final class TinyCluster {
  final RunMonitor monitor;
  final StateCheckpoints checkpoints;

  /** What all its nodes have sent. */
  final long bytesSent;

  /** See {@link org.estafette.training.transport.TensorPort#mostLeased}. */
  final int mostLeased;

  private final Path folder;
  private final int workers;
  private final boolean synchronous;
  private final Queue<Metric> metrics = new ConcurrentLinkedQueue<>();

  /** Trains until the run is over; all leases must have been released. */
  TinyCluster(RunParts parts, Path folder, int workers) throws Exception {
    this.folder = folder;
    this.workers = workers;
    this.synchronous = parts.config().synchronous();
    this.monitor = new RunMonitor(parts.config().tokens(), metrics::add);
    this.checkpoints = parts.checkpoints(folder.resolve("checkpoints"), 3, "tiny");
    Coordinator coordinator =
        Coordinator.start(
            new Coordinator.Plan(
                System.nanoTime(),
                parts,
                monitor,
                checkpoints,
                null,
                workers,
                0,
                new Origin("tiny", "test", hocon -> {}).at(folder)));
    try (coordinator) {
      RunResult ended = coordinator.result().get(45, TimeUnit.SECONDS);
      assertThat(ended.finished()).isTrue();
      assertThat(CheckpointStore.verify(ended.checkpoint()).ok()).isTrue();
      bytesSent = coordinator.port().stats().bytesSent();
      mostLeased = coordinator.port().mostLeased();
    }
    assertThat(coordinator.port().leased()).as("leased vectors").isZero();
  }

  /** Checks the recorded history and returns the verdict. */
  CombinedHistory.Verdict history() throws Exception {
    CombinedHistory.Verdict v = CombinedHistory.read(List.of(folder)).check();
    assertThat(v.violations()).isEmpty();
    // A synchronous round is one version, of several pushes.
    long versions = synchronous ? (long) v.applied() / workers : v.applied();
    assertThat(versions).isEqualTo(monitor.now().version()).isPositive();
    return v;
  }

  List<Metric> metrics() {
    return List.copyOf(metrics);
  }

  List<Metric.PushRecord> pushes() {
    return metrics.stream()
        .filter(Metric.PushRecord.class::isInstance)
        .map(Metric.PushRecord.class::cast)
        .toList();
  }

  /** Nodes that are up in a coordinator's cluster, {@code host:port}, itself among them. */
  static List<String> upMembers(Coordinator coordinator) {
    return StreamSupport.stream(
            Cluster.get(coordinator.system()).state().getMembers().spliterator(), false)
        .filter(m -> m.status() == MemberStatus.up())
        .map(m -> m.address().host().get() + ":" + m.address().port().get())
        .sorted()
        .toList();
  }
}
