package org.estafette.actor.server;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.estafette.actor.cluster.LiveRunFactory;
import org.estafette.actor.cluster.NodeActorSystem;
import org.estafette.actor.control.EventLog;
import org.estafette.actor.control.Origin;
import org.estafette.actor.host.Hosts;
import org.estafette.actor.protocol.NodeFacts;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.algorithm.Assignment;
import org.estafette.algorithm.ExchangeTag;
import org.estafette.algorithm.GlobalModel;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.NeighbourModel;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.guard.GuardState;
import org.estafette.algorithm.peer.RoundReceipt;
import org.estafette.algorithm.server.ServerState;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.estafette.training.checkpoint.CheckpointStore;
import org.estafette.training.exchange.PortPlan;
import org.estafette.training.monitor.LiveRun;
import org.estafette.training.monitor.RunControl;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.run.PausableClock;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.StateCheckpoints;
import org.estafette.training.run.TinyRuns;
import org.estafette.training.transport.ChannelSettings;
import org.estafette.training.transport.TensorPort;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** How the actor of a run begins and ends, mostly without a server, with two fake workers. */
@Timeout(60)
final class MeanModelTest {
  private static final NodeFacts FACTS = new NodeFacts("", "", "", false);
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final int VERSION = 7;

  @TempDir Path dir;
  private final long run = System.nanoTime();
  private final CompletableFuture<RunResult> result = new CompletableFuture<>();
  private RunParts parts;
  private StateCheckpoints checkpoints;
  private TensorPort port;
  private ActorSystem<Void> system;

  @BeforeEach
  void start() throws Exception {
    parts = TinyRuns.parts(TinyRuns.text(dir), "strategy", "relay", "workers.count", "2");
    checkpoints = parts.checkpoints(dir.resolve("checkpoints"), 3, "tiny");
    port =
        new TensorPort(
            ChannelSettings.driver(parts.config(), run, "run-" + Long.toHexString(run)).build(),
            "",
            null,
            parts.exchange().payloads(),
            PortPlan.holding(8),
            lost -> {});
    system =
        NodeActorSystem.start(
            Behaviors.empty(), parts.config(), "127.0.0.1", 0, List.of("server", "worker"));
    Cluster cluster = Cluster.get(system);
    cluster.manager().tell(new Join(cluster.selfMember().address()));
  }

  @AfterEach
  void end() {
    NodeActorSystem.end(system);
    assertThat(port.leased()).as("leased vectors").isZero();
    port.close();
    parts.close();
  }

  private ActorRef<ServerMessage> runActor(@Nullable ServerState resume) {
    RunMonitor monitor = new RunMonitor(parts.config().tokens(), metric -> {});
    PausableClock clock = new PausableClock(0);
    Origin home = Origin.none("tiny");
    LiveRun live = LiveRunFactory.begin(run, parts.config(), monitor, home, 2, clock, result);
    RunActor.Setup setup =
        new RunActor.Setup(
            new RunActor.Setup.Start(run, resume, home, 1, false),
            parts,
            port,
            new EventLog(monitor, live, clock),
            checkpoints,
            FaultHooks.NONE,
            new RunActor.Setup.Ending(result, new Object()),
            new Hosts(port),
            () -> true);
    return system.systemActorOf(RunActor.create(setup), "run", Props.empty());
  }

  /** What a run of two workers has saved. */
  private ServerState saved() {
    SequencedMap<String, FlatVector> vectors = new LinkedHashMap<>();
    vectors.put(ServerState.PARAMETERS, parts.model().initialParameters());
    long[] progress = new long[parts.dataset().shards()];
    return new ServerState(
        ServerState.SCHEMA,
        3,
        VERSION,
        0,
        5 * VERSION,
        160 * VERSION,
        0,
        false,
        progress,
        List.of(),
        List.of(),
        Double.NaN,
        vectors,
        GuardState.NONE,
        List.of(),
        null,
        0);
  }

  private final class PlayedWorker {
    private final TestProbe<WorkerMessage> probe = TestProbe.create(system);
    private final ActorRef<ServerMessage> runActor;
    private final WorkerMessage.PeerRegistered admitted;
    private long reportedRound;

    PlayedWorker(ActorRef<ServerMessage> runActor, String key) {
      this.runActor = runActor;
      runActor.tell(
          new ServerMessage.Register(key, probe.getRef(), port.endpoint(), false, FACTS, null));
      admitted = awaited(WorkerMessage.PeerRegistered.class);
    }

    <M extends WorkerMessage> M awaited(Class<M> what) {
      return probe
          .fishForMessage(
              TIMEOUT,
              m ->
                  what.isInstance(m)
                      ? akka.actor.testkit.typed.javadsl.FishingOutcomes.complete()
                      : akka.actor.testkit.typed.javadsl.FishingOutcomes.continueAndIgnore())
          .stream()
          .map(what::cast)
          .findFirst()
          .orElseThrow();
    }

    void answersWithNothing() {
      WorkerMessage.ParametersWanted wanted = awaited(WorkerMessage.ParametersWanted.class);
      runActor.tell(
          new ServerMessage.NoParameters(admitted.slot(), admitted.incarnation(), wanted.id()));
    }

    void answers() {
      answers(awaited(WorkerMessage.ParametersWanted.class));
    }

    void answers(WorkerMessage.ParametersWanted wanted) {
      Lease parameters = port.lease();
      parameters.vector().fill(0.5);
      Header h =
          new Header(
              run,
              PeerId.worker(admitted.slot()),
              admitted.incarnation(),
              1,
              0,
              wanted.id(),
              reportedRound);
      runActor.tell(
          new ServerMessage.Deliver(new NeighbourModel(h, ExchangeTag.MODEL, parameters)));
    }
  }

  @Test
  void theWaitForTheOthersShouldBeginWithTheFirstWorker() throws Exception {
    reopen("strategy", "relay", "workers.count", "2", "workers.timeout", "1s");
    ActorRef<ServerMessage> runActor = runActor(null);
    TestProbe.create(system).expectNoMessage(Duration.ofMillis(1500));

    assertThat(new PlayedWorker(runActor, "late").awaited(WorkerMessage.LiveWorkers.class).live())
        .hasSize(1);
  }

  private void reopen(String... keys) throws Exception {
    parts.close();
    parts = TinyRuns.parts(TinyRuns.text(dir), keys);
  }

  @Test
  void theLastWorkersShouldHandInTheModelBeforeTheyLeave() throws Exception {
    ActorRef<ServerMessage> runActor = runActor(null);
    List<PlayedWorker> both =
        List.of(new PlayedWorker(runActor, "one"), new PlayedWorker(runActor, "two"));
    for (int slot = 0; slot < 2; slot++) {
      runActor.tell(
          new ServerMessage.Mixed(
              slot,
              1,
              1,
              5,
              160,
              1,
              2,
              slot,
              0,
              1,
              1,
              0,
              0,
              new RoundReceipt(0, 0, 0, Map.of(), new byte[0], null, 1, false)));
      both.get(slot).reportedRound = 1;
      runActor.tell(new ServerMessage.WantsToLeave(slot, 1, true));
    }
    both.forEach(PlayedWorker::answers);
    both.forEach(worker -> worker.awaited(WorkerMessage.MayLeave.class));

    PlayedWorker next = new PlayedWorker(runActor, "next");
    assertThat(next.admitted.first()).isEqualTo(WorkerMessage.First.SENT);
    assertThat(next.admitted.stepsBefore()).isEqualTo(5);
    runActor.tell(new ServerMessage.StopRun(RunEnd.INTERRUPTED));
    next.answersWithNothing();
    assertThat(CheckpointStore.open(result.get(20, TimeUnit.SECONDS).checkpoint()).attributes())
        .containsEntry("tokens", 320);
  }

  @Test
  void theFirstSynchronousRoundShouldWaitUntilAnAwaitedNodeHasPulled() throws Exception {
    reopen("strategy", "sync", "workers.count", "1", "workers.await-nodes", "2", "tokens", "320");
    ActorRef<ServerMessage> runActor = runActor(null);
    BlockingQueue<Integer> steps = new LinkedBlockingQueue<>();
    try (TensorPort site =
        new TensorPort(
            ChannelSettings.driver(parts.config(), run, "site-" + Long.toHexString(run)).build(),
            "",
            null,
            parts.exchange().payloads(),
            PortPlan.holding(8),
            lost -> {})) {
      List<TensorPort> nodes = List.of(port, site);
      for (int slot = 0; slot < 2; slot++) {
        nodes
            .get(slot)
            .register(
                PeerId.worker(slot),
                update -> {
                  Assignment round = ((GlobalModel) update).assignment();
                  update.discard();
                  steps.add(round == null ? 0 : round.order().steps());
                });
        runActor.tell(
            new ServerMessage.Register(
                "node-" + slot,
                TestProbe.<WorkerMessage>create(system).getRef(),
                nodes.get(slot).endpoint(),
                false,
                FACTS,
                null));
      }
      for (int slot = 0; slot < 2; slot++) {
        runActor.tell(new ServerMessage.PullRequest(run, slot, 1, 1, 1, 0, Double.NaN, 0, null));
      }

      assertThat(steps.poll(20, TimeUnit.SECONDS)).isPositive();
      assertThat(steps.poll(20, TimeUnit.SECONDS)).isPositive();
    }
  }

  @Test
  void shouldEndWhenNobodyHasParametersAtTheEnd() throws Exception {
    ActorRef<ServerMessage> runActor = runActor(null);
    PlayedWorker one = new PlayedWorker(runActor, "one");
    PlayedWorker two = new PlayedWorker(runActor, "two");
    runActor.tell(new ServerMessage.StopRun(new RunEnd.Other("enough")));
    one.answersWithNothing();
    two.answersWithNothing();
    assertThat(result.get(20, TimeUnit.SECONDS))
        .isEqualTo(new RunResult(new RunEnd.Other("enough"), null, ""));
    TestProbe.create(system).expectTerminated(runActor, TIMEOUT);
  }

  @Test
  void shouldNameTheCheckpointThatIsBeingWrittenWhenItIsStoppedBeforeItBegins() throws Exception {
    CountDownLatch stopped = new CountDownLatch(1);
    checkpoints.diskFull(() -> {
      try {
        return !stopped.await(20, TimeUnit.SECONDS);
      } catch (InterruptedException e) {
        return true;
      }
    });
    ActorRef<ServerMessage> runActor = runActor(saved());
    PlayedWorker one = new PlayedWorker(runActor, "one");
    CompletableFuture<RunControl.Reply> asked = new CompletableFuture<>();
    runActor.tell(new ServerMessage.CheckpointNow("a test", asked));
    one.answers();
    runActor.tell(new ServerMessage.StopRun(new RunEnd.Other("enough")));
    assertThat(one.awaited(WorkerMessage.RunOver.class).reason()).isEqualTo("enough");
    stopped.countDown();
    RunResult ending = result.get(20, TimeUnit.SECONDS);
    assertThat(ending.reason()).isEqualTo("enough");
    assertThat(ending.failure()).isEmpty();
    assertThat(ending.checkpoint()).isNotNull();
    assertThat(CheckpointStore.open(ending.checkpoint()).version()).isEqualTo(VERSION);
    assertThat(asked.get(20, TimeUnit.SECONDS))
        .isEqualTo(new RunControl.Reply.Done(ending.checkpoint().toString()));
    TestProbe.create(system).expectTerminated(runActor, TIMEOUT);
  }
}
