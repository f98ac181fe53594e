package org.estafette.actor.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.estafette.actor.control.NodeNames;
import org.estafette.actor.control.Origin;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.actor.server.ResumePosition;
import org.estafette.training.checkpoint.CheckpointStore;
import org.estafette.training.checkpoint.ServerGenerations;
import org.estafette.training.checkpoint.StoredCheckpoint;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.monitor.RunControl.Reply;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.record.Metric;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.StateCheckpoints;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Faults that name the members, guests and standbys of a run, all in this JVM. */
@Timeout(180)
@Tag("system")
final class NodeFaultsTest {
  private static final Duration LONG = Duration.ofSeconds(60);
  private static final String DETECTION = "cluster.failure-detection";

  @TempDir Path dir;
  private final Queue<Metric> metrics = new ConcurrentLinkedQueue<>();
  private final Map<RejoinLoop, FutureTask<Boolean>> members = new HashMap<>();

  private volatile long takenOverAt = -1;

  private static String[] settings(String... more) {
    List<String> all =
        new ArrayList<>(
            List.of(
                "faults.enabled",
                "true",
                "workers.count",
                "1",
                "workers.timeout",
                "2s",
                "strategy",
                "async",
                "evaluation.sample",
                "0"));
    all.addAll(List.of(more));
    return all.toArray(String[]::new);
  }

  private void join(InvitingRun run, String key, int workers, Map<String, String> settings) {
    Map<String, String> own = new HashMap<>(settings);
    own.put("management.enabled", "false");
    RejoinLoop loop =
        RejoinLoop.forOneRun(
            new WorkerRole.Plan(
                run.coordinator.address(),
                "127.0.0.1",
                0,
                key,
                workers,
                0,
                ConfigReader.set(own),
                _ -> {}));
    members.put(
        loop,
        new FutureTask<>(() -> {
          loop.run();
          return true;
        }));
    Thread.ofPlatform().start(members.get(loop));
    run.awaitRounds(workers == 1 ? key : key + "-" + (workers - 1));
  }

  @AfterEach
  void endMembers() {
    members.keySet().forEach(RejoinLoop::leave);
    await().atMost(LONG).until(() -> members.values().stream().allMatch(FutureTask::isDone));
  }

  private static Reply inject(InvitingRun run, String fault) throws Exception {
    return run.coordinator.control().fault(fault, "test").toCompletableFuture().get();
  }

  private <M extends Metric> Stream<M> all(Class<M> type) {
    return metrics.stream().filter(type::isInstance).map(type::cast);
  }

  private <M extends Metric> M first(Class<M> type, Predicate<M> wanted) {
    return await()
        .atMost(LONG)
        .until(() -> all(type).filter(wanted).findFirst(), Optional::isPresent)
        .orElseThrow();
  }

  private double event(String pattern) {
    return first(Metric.RunEvent.class, e -> e.text().matches(pattern)).seconds();
  }

  private Metric.FaultRecord fault(String kind, String target, String phase) {
    return first(
        Metric.FaultRecord.class,
        f -> f.kind().equals(kind) && target.equals(f.worker()) && f.phase().equals(phase));
  }

  private double restart(String worker) {
    return first(
            Metric.WorkerEvent.class,
            e -> e.worker().equals(worker) && e.kind() == Metric.Kind.RESTARTED)
        .seconds();
  }

  private List<String> pushersBetween(double from, double to) {
    return all(Metric.PushRecord.class)
        .filter(p -> p.seconds() > from && p.seconds() < to)
        .map(Metric.PushRecord::worker)
        .distinct()
        .toList();
  }

  @Test
  void faultsShouldReachAMemberAndAGuestByName() throws Exception {
    try (InvitingRun run =
        new InvitingRun(
            dir,
            1,
            metrics::add,
            settings("akka.cluster.failure-detector.acceptable-heartbeat-pause", "1s"))) {
      run.awaitRounds("local-0");
      join(run, "n1", 2, Map.of());
      run.join("g-1", 1);
      run.awaitRounds("g-1");
      run.awaitRounds("n1-0");

      assertThat(inject(run, "kind=kill, who=n2"))
          .isEqualTo(
              new Reply.Invalid(
                  "n2 is not in the run (expected one of server, worker-0, worker-1, worker-2,"
                      + " worker-3, g-1, n1)"));
      inject(run, "kind=isolate, who=worker-0, seconds=1");
      assertThat(fault("isolate", "worker-0", "not-carried-out").reason())
          .contains("runs on the server's node");

      inject(run, "kind=isolate, who=worker-2, seconds=8");
      inject(run, "kind=isolate, who=g-1, seconds=8");
      double began = fault("isolate", "worker-2", "began").seconds();
      double noticed =
          Math.max(event("node n1 at .* cannot be reached"), event("node g-1 cannot be reached"));
      event("node n1 at .* can be reached again");
      event("node g-1 can be reached again");
      assertThat(pushersBetween(noticed, began + 7.9)).isSubsetOf("worker-0");
      List.of("n1-0", "n1-1", "g-1").forEach(run::awaitRounds);
      assertThat(all(Metric.WorkerEvent.class)).noneMatch(e -> e.kind() == Metric.Kind.LOST);

      assertThat(inject(run, "kind=kill, who=n1, downtime=0.2").detail())
          .contains("worker-1 is killed", "; ", "worker-2 is killed");
      inject(run, "kind=kill, who=worker-3");
      List.of("worker-1", "worker-2", "worker-3").forEach(this::restart);
    }
  }

  @Test
  void aGuestWithTheServersNameShouldNotSpareTheServer() throws Exception {
    try (InvitingRun run = new InvitingRun(dir, 1, metrics::add, settings())) {
      run.awaitRounds("local-0");
      run.join("server", 1, "faults.enabled", "false");
      run.awaitRounds("server");

      inject(run, "kind=freeze, who=server, seconds=0.1");
      assertThat(first(Metric.FaultRecord.class, _ -> true).phase()).isEqualTo("began");
      inject(run, "kind=kill, who=guest/server");
      assertThat(fault("kill", "guest/server", "not-carried-out").reason())
          .contains("allows no faults");
    }
  }

  @Test
  @Tag("nightly")
  void nodesShouldBeRemovedInALongCutAndComeBackOnlyAfterIt() throws Exception {
    try (InvitingRun run = new InvitingRun(dir, 1, metrics::add, settings(DETECTION, "quick"))) {
      run.awaitRounds("local-0");
      join(run, "n1", 1, Map.of(DETECTION, "quick"));
      run.join("guest", 1);
      run.awaitRounds("guest");

      inject(run, "kind=isolate, who=n1, seconds=20");
      inject(run, "kind=isolate, who=guest, seconds=26");
      event("node n1 at .* was removed as unreachable");
      event("node guest was removed as unreachable");

      assertThat(restart("worker-1"))
          .isGreaterThan(fault("isolate", "n1", "began").seconds() + 19.9);
      assertThat(restart("worker-2"))
          .isGreaterThan(fault("isolate", "guest", "began").seconds() + 25.9);
      List.of("n1", "guest").forEach(run::awaitRounds);
    }
  }

  @Test
  @Tag("nightly")
  void nobodyShouldJoinAnIsolatedServerWhoseOwnWorkerGoesOn() throws Exception {
    try (InvitingRun run = new InvitingRun(dir, 1, metrics::add, settings(DETECTION, "quick"))) {
      run.awaitRounds("local-0");
      join(run, "n1", 1, Map.of(DETECTION, "quick"));
      run.join("guest", 1);
      run.awaitRounds("guest");

      inject(run, "kind=isolate, who=server, seconds=18");
      double healed = fault("isolate", "server", "began").seconds() + 17.9;
      double removed = event("node n1 at .* was removed as unreachable");

      assertThat(restart("worker-1")).isGreaterThan(healed);
      assertThat(pushersBetween(removed, healed)).containsExactly("worker-0");
      List.of("n1", "guest").forEach(run::awaitRounds);
    }
  }

  @Test
  @Tag("nightly")
  void faultsOfWorkersShouldTakeEffectOnJoinedNodesThatAllowThem() throws Exception {
    try (InvitingRun run = new InvitingRun(dir, 1, metrics::add, settings())) {
      run.awaitRounds("local-0");
      join(run, "n1", 1, Map.of());
      run.join("guest", 1);
      run.awaitRounds("guest");
      join(run, "wary", 1, Map.of("faults.enabled", "false"));

      inject(run, "kind=kill, who=wary");
      assertThat(fault("kill", "wary", "not-carried-out").reason()).contains("allows no faults");
      inject(run, "kind=slow, who=n1, factor=2, seconds=2");
      inject(run, "kind=slow, who=guest, factor=2, seconds=2");
      assertThat(fault("slow", "worker-1", "ended").met()).isPositive();
      assertThat(fault("slow", "worker-2", "ended").met()).isPositive();
      inject(run, "kind=partition, side=[n1, guest], seconds=2");
      assertThat(fault("partition", "worker-1", "ended").met()).isPositive();
      inject(run, "kind=poison, who=n1, venom=nan, seconds=600");
      first(
          Metric.PushRecord.class,
          p ->
              p.worker().equals("worker-1")
                  && p.outcome() == Metric.PushStatus.REFUSED
                  && p.reason().contains("not_finite"));
    }
  }

  @Test
  @Tag("nightly")
  void aStandbyShouldTakeOverFromAnIsolatedServerWhichThenWritesNothing() throws Exception {
    String[] settings =
        settings(DETECTION, "quick", "cluster.takeover-after", "3s", "checkpoint.every", "1s");
    try (InvitingRun run = new InvitingRun(dir, 1, metrics::add, settings);
        RunParts second = TinyRuns.parts(TinyRuns.text(dir), InvitingRun.settings(dir, settings))) {
      StateCheckpoints checkpoints =
          second.checkpoints(dir.resolve("run/checkpoints"), 1000, "tiny");
      run.awaitRounds("local-0");
      join(run, "n1", 1, Map.of(DETECTION, "quick"));
      try (Node standby = standBy(run, second, checkpoints)) {
        event("node s1 at .* is a member");
        inject(run, "kind=isolate, who=s1, seconds=0.1");
        fault("isolate", "s1", "ended");

        inject(run, "kind=isolate, who=server, seconds=600");
        event("the server of epoch 2 has taken over");

        assertThatThrownBy(() -> run.coordinator.result().get(60, TimeUnit.SECONDS))
            .hasMessageContaining("another server has taken this run over");
        StandbyRole.TakenOver next = standby.role(StandbyRole.class).takenOver().get();
        await().atMost(LONG).until(() -> next.view().status().pushes().accepted() > 2);
        standby.stop(new RunEnd.Other("enough"));
        standby.result().get(60, TimeUnit.SECONDS);
      }

      assertThat(checkpoints.read(checkpoints.latest().checkpoint()).generation()).isEqualTo(2);
      List<Long> ofFormerServer = new ArrayList<>();
      for (Path path : checkpoints.store().list()) {
        StoredCheckpoint saved = CheckpointStore.open(path);
        if (checkpoints.read(saved).generation() == 1) {
          ofFormerServer.add(saved.version());
        }
      }
      assertThat(ofFormerServer).contains(takenOverAt).allMatch(v -> v <= takenOverAt);
      assertThat(run.monitor.now().version()).as("it had more to save").isGreaterThan(takenOverAt);
    }
  }

  private Node standBy(InvitingRun run, RunParts parts, StateCheckpoints checkpoints)
      throws IOException {
    StandbyRole.Successor successor =
        new StandbyRole.Successor() {
          @Override
          public StandbyRole.TakeoverState succeed(long generation) throws IOException {
            StoredCheckpoint from = checkpoints.latest().checkpoint();
            takenOverAt = from.version();
            return new StandbyRole.TakeoverState(
                new RunMonitor(parts.config().tokens(), metrics::add),
                checkpoints.read(from),
                Origin.none("tiny"),
                ResumePosition.START);
          }

          @Override
          public boolean over() {
            return false;
          }
        };
    long number = ServerGenerations.run(checkpoints.folder()).orElseThrow();
    return StandbyRole.start(
        new StandbyRole.Plan(
            number,
            parts,
            checkpoints,
            run.coordinator.address(),
            0,
            null,
            List.of(NodeNames.STANDBY_ROLE + "s1"),
            successor));
  }
}
