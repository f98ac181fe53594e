package org.estafette.actor.manage;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.estafette.actor.stage.StageStatus;
import org.estafette.training.monitor.FaultStatus;
import org.estafette.training.monitor.LiveEvent;
import org.estafette.training.monitor.MetricsHistory;
import org.estafette.training.monitor.RunControl;
import org.estafette.training.monitor.RunState;
import org.estafette.training.monitor.RunStatus;
import org.estafette.training.monitor.RunView;
import org.estafette.training.monitor.TopologyStatus;
import org.estafette.training.monitor.WorkerStatus;
import org.estafette.training.record.Metric;
import org.estafette.training.record.PreviousRun;
import org.estafette.training.record.Telemetry;
import org.estafette.training.record.TestMetrics;
import org.estafette.training.record.WorkerMachine;
import org.estafette.training.record.summary.Exchanges;
import org.estafette.training.record.summary.Pushes;
import org.estafette.training.record.summary.Staleness;
import org.estafette.training.record.summary.WorkerLink;

/** A run of two workers that only records the commands it receives. */
public final class FakeRun implements RunView, RunControl {
  public final List<String> asked = new CopyOnWriteArrayList<>();
  final List<Consumer<LiveEvent>> subscribers = new CopyOnWriteArrayList<>();
  private final List<LiveEvent> kept = new ArrayList<>();
  public volatile RunState state = RunState.TRAINING;
  public volatile Reply outcome = new Reply.Done("done as told");
  volatile Exception failure;
  volatile boolean withServer = true;

  public FakeRun() {
    publish(new Metric.WorkerEvent(0.5, "worker-0", Metric.Kind.JOINED, "from 127.0.0.1:25520"));
    publish(new Metric.WorkerEvent(0.7, "worker-1", Metric.Kind.LOST, "its process ended", 1, 4));
    publish(push(1, "worker-0", 0, 2, Metric.PushStatus.ACCEPTED, null));
    publish(push(2, "worker-1", 0, 3, Metric.PushStatus.MERGED, "same-period"));
    publish(push(3, "worker-1", 1, 9, Metric.PushStatus.REFUSED, "too-stale"));
    publish(point(3));
    publish(new Metric.RunEvent(4, Metric.RunKind.CHECKPOINT, "version 7"));
  }

  public static Metric.PushRecord push(
      double at, String worker, long round, long stale, Metric.PushStatus outcome, String reason) {
    return new Metric.PushRecord(
        at, worker, round, 1.5, 10, 2560, 2.75, stale, 0.5, outcome, reason);
  }

  public static Metric.ProgressPoint point(double at) {
    return TestMetrics.progress(
        at,
        7680,
        30,
        2.75,
        2.5,
        null,
        2560,
        7,
        2,
        new Pushes(1, 1, Map.of("too-stale", 1L)),
        new Staleness(2.5, 3));
  }

  public synchronized void publish(Metric metric) {
    LiveEvent event = new LiveEvent(kept.size() + 1, metric);
    kept.add(event);
    subscribers.forEach(f -> f.accept(event));
  }

  void fault() {
    publish(new Metric.FaultRecord(4.5, 1, "lose", null, "began", "10 % of the messages lost", 0));
  }

  @Override
  public List<FaultStatus> faults() {
    return List.of(
        new FaultStatus(
            1, "lose", null, "ended", 2, 5.0, "10 % of the messages lost for 3 s", "over", 4),
        new FaultStatus(
            2,
            "kill",
            "worker-1",
            "began",
            3,
            null,
            "worker-1 is killed",
            "worker-1 is killed",
            0));
  }

  @Override
  public RunStatus status() {
    return new RunStatus(
        new RunStatus.Identity(
            "1f3a", "run-20260101-120000", "0.1.0", "async delayed-nesterov dylu"),
        state,
        state == RunState.PAUSED ? "paused by a person" : "2 of 2 workers train",
        new RunStatus.Progress(12.5, 7680, 100_000, 36.1, 2560, 30, 12, 0, false),
        new RunStatus.Scores(2.75, 2.5, null, null, null),
        7,
        new RunStatus.Crew(2, 2, 1),
        0.7,
        new Pushes(1, 1, Map.of("too-stale", 1L)),
        new Staleness(2.5, 3),
        withServer ? null : new Exchanges(4, 1, 0, 2, 1, 0.125),
        new RunStatus.CheckpointStatus("checkpoints/version-7", 7, 4),
        List.of("worker-1: 1 push refused (too-stale)"),
        new Telemetry(0.003, 0.75, 1L << 30, 1.5, 40L << 30, 0.9, Map.of("reward/mean", -0.25)),
        "/data/runs/run-20260101-120000",
        new RunStatus.Added(
            Map.of(
                "epsilon",
                2.5,
                StageStatus.FIELD,
                List.of(
                    new StageStatus(
                        "chain-0", 0, "attic", 0, 14, 1L << 29, false, "8bit", 0.875)))));
  }

  @Override
  public PreviousRun previous(int points) {
    return new PreviousRun("run-20251231-120000", history(points).progress());
  }

  @Override
  public List<WorkerStatus> workers() {
    return List.of(
        worker("worker-0", 1, 0, Map.of(), List.of()),
        worker(
            "worker-1",
            2,
            1,
            Map.of("too-stale", 1L),
            List.of(
                new WorkerStatus.Restart(2.5, 1, "its process ended", 4, 0.75),
                new WorkerStatus.Restart(2.8, 2, "unreachable", 1, null))));
  }

  private static WorkerStatus worker(
      String name,
      int incarnation,
      long merged,
      Map<String, Long> refused,
      List<WorkerStatus.Restart> restarts) {
    return new WorkerStatus(
        name,
        "local-" + name.charAt(7),
        "127.0.0.1:25520",
        true,
        incarnation,
        new WorkerStatus.Work(6.5, 2, 20, 5120, null, null),
        new WorkerStatus.Outcomes(1, merged, refused, new Staleness(2.5, 3), 0.5),
        2.75,
        3.0,
        restarts,
        new WorkerStatus.Standing(
            false,
            name.equals("worker-1") ? "100.0 times the usual length (expected below 5)" : null),
        new WorkerMachine("laptop", "8 cores, 32 GB", "TLS", true, false),
        name.equals("worker-1") ? new WorkerLink(0.048, 12_300_000, 950, "8-bit") : null);
  }

  @Override
  public TopologyStatus topology() {
    return new TopologyStatus(
        "server",
        1,
        List.of(
            new TopologyStatus.Node("server", "127.0.0.1:25520", true),
            new TopologyStatus.Node("worker-0", "127.0.0.1:25520", true),
            new TopologyStatus.Node("worker-1", "127.0.0.1:25520", false)),
        List.of(new TopologyStatus.Link("server", "worker-0")),
        false);
  }

  @Override
  public synchronized MetricsHistory history(int points) {
    return new MetricsHistory(
        kept.size() + 1,
        kept.stream()
            .map(LiveEvent::metric)
            .filter(Metric.ProgressPoint.class::isInstance)
            .map(Metric.ProgressPoint.class::cast)
            .limit(points)
            .toList(),
        kept.stream()
            .map(LiveEvent::metric)
            .filter(Metric.PushRecord.class::isInstance)
            .map(Metric.PushRecord.class::cast)
            .toList(),
        kept.stream()
            .map(LiveEvent::metric)
            .filter(m -> m instanceof Metric.WorkerEvent || m instanceof Metric.RunEvent)
            .toList());
  }

  @Override
  public String config() {
    return "# What to run.\n"
        + "estafette { name = run, outer { rate = 0.7 }, workers.timeout = 60s }\n";
  }

  @Override
  public synchronized AutoCloseable follow(long lastSeen, Consumer<LiveEvent> listener) {
    if (lastSeen >= 0) {
      kept.stream().filter(e -> e.id() > lastSeen).forEach(listener);
    }
    subscribers.add(listener);
    return () -> subscribers.remove(listener);
  }

  private CompletionStage<Reply> told(String what, String by) {
    asked.add(what + " by " + by);
    if (failure != null) {
      return CompletableFuture.failedFuture(failure);
    }
    return CompletableFuture.completedFuture(outcome);
  }

  @Override
  public CompletionStage<Reply> pause(String by) {
    return told("pause", by);
  }

  @Override
  public CompletionStage<Reply> resume(String by) {
    return told("resume", by);
  }

  @Override
  public CompletionStage<Reply> checkpoint(String by) {
    return told("checkpoint", by);
  }

  @Override
  public CompletionStage<Reply> stop(String by) {
    return told("stop", by);
  }

  @Override
  public CompletionStage<Reply> release(String worker, String by) {
    return told("release " + worker, by);
  }

  @Override
  public CompletionStage<Reply> change(Map<String, String> keys, String by) {
    return told("change " + keys, by);
  }

  @Override
  public CompletionStage<Reply> fault(String fault, String by) {
    return told("fault " + fault, by);
  }
}
