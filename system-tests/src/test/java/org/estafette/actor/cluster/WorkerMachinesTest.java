package org.estafette.actor.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.receptionist.Receptionist;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.estafette.actor.control.Origin;
import org.estafette.actor.protocol.NodeFacts;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.actor.worker.WorkerListener;
import org.estafette.algorithm.PeerId;
import org.estafette.channel.Endpoint;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.monitor.WorkerStatus;
import org.estafette.training.record.Metric;
import org.estafette.training.record.WorkerMachine;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a run learns of the machines that join it, and what they learn of their own progress. */
@Timeout(120)
@Tag("system")
final class WorkerMachinesTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir Path dir;
  private final long run = System.nanoTime();
  private final Queue<Metric> metrics = new ConcurrentLinkedQueue<>();
  private RunParts parts;
  private Coordinator coordinator;

  private static final class Recorded implements WorkerListener {
    final Queue<String> joins = new ConcurrentLinkedQueue<>();
    final Set<Phase> phases = ConcurrentHashMap.newKeySet();
    final AtomicLong steps = new AtomicLong();
    final AtomicLong sent = new AtomicLong();
    final AtomicLong received = new AtomicLong();

    @Override
    public void joined(String key, String run, PeerId worker, String route) {
      joins.add(key + " " + run + " " + worker);
    }

    @Override
    public void phase(String key, Phase phase) {
      phases.add(phase);
    }

    @Override
    public void trained(int more, long tokens, double loss, boolean roundOver) {
      steps.addAndGet(more);
    }

    @Override
    public void exchanged(long moreSent, long moreReceived) {
      sent.addAndGet(moreSent);
      received.addAndGet(moreReceived);
    }
  }

  @BeforeEach
  void start() throws Exception {
    parts =
        TinyRuns.parts(
            TinyRuns.text(dir),
            "tokens",
            "100000000",
            "exchange.codec",
            "8-bit",
            "workers.count",
            "1",
            "management.port",
            "0",
            "cluster.port",
            "0");
    coordinator =
        Coordinator.start(
            new Coordinator.Plan(
                run,
                parts,
                new RunMonitor(parts.config().tokens(), metrics::add),
                parts.checkpoints(dir.resolve("checkpoints"), 1, "tiny"),
                null,
                0,
                1,
                Origin.none("tiny-7")));
    coordinator.begun().get();
  }

  @AfterEach
  void end() throws Exception {
    coordinator.stop(RunEnd.INTERRUPTED);
    coordinator.result().get();
    coordinator.close();
    parts.close();
  }

  private Node join(String key, Map<String, String> overrides, WorkerListener listener) {
    return WorkerRole.start(
        new WorkerRole.Plan(
                coordinator.address(),
                "127.0.0.1",
                0,
                key,
                1,
                0,
                ConfigReader.set(overrides),
                notice -> {})
            .training(id -> null, listener),
        false);
  }

  private WorkerStatus awaitWorker(Predicate<WorkerStatus> condition) {
    return await()
        .atMost(TIMEOUT)
        .until(() -> coordinator.view().workers(), all -> all.stream().anyMatch(condition))
        .getFirst();
  }

  private List<String> failedToJoin() {
    return metrics.stream()
        .map(m -> m instanceof Metric.RunEvent e ? e.text() : "")
        .filter(text -> text.startsWith("failed to join: "))
        .toList();
  }

  @Test
  void shouldCountTheSameWorkAndBytesOnBothSides() throws Exception {
    Recorded seen = new Recorded();
    try (Node node = join("attic", Map.of("management.port", "0"), seen)) {
      awaitWorker(
          w -> w.work().rounds() >= 3 && w.link() != null && w.link().roundTripSeconds() != null);
      node.stop(RunEnd.INTERRUPTED);
      node.result().get();
    }
    WorkerStatus worker = awaitWorker(w -> !w.live());
    assertThat(seen.joins).containsExactly("attic tiny-7 worker-0");
    assertThat(seen.phases)
        .contains(
            WorkerListener.Phase.AWAITING_MODEL,
            WorkerListener.Phase.TRAINING,
            WorkerListener.Phase.AWAITING_SERVER,
            WorkerListener.Phase.ENDED);
    assertThat(seen.steps).hasValue(worker.work().localSteps());
    assertThat(worker.machine().host()).isEqualTo(LocalFacts.hostName());
    assertThat(worker.machine().hardware()).containsPattern("^\\d+ cores?, [\\d.]+ GB");
    assertThat(worker.machine().local()).isFalse();
    assertThat(worker.link().codec()).isEqualTo("8-bit");
    assertThat(worker.link().sentBytes())
        .isEqualTo(seen.sent.get())
        .isEqualTo(coordinator.port().pushBytes());
    assertThat(worker.link().receivedBytes())
        .isEqualTo(seen.received.get())
        .isEqualTo(coordinator.port().answerBytes());
  }

  @Test
  void shouldSayOnceWhyANodeCouldNotJoin() {
    try (Node node =
        join(
            "small",
            Map.of("management.port", "0", "compute.memory", "1MB"),
            WorkerListener.NONE)) {
      assertThatThrownBy(() -> node.result().get()).hasMessageContaining("compute.memory");
    }
    await()
        .atMost(TIMEOUT)
        .until(() ->
            metrics.stream()
                .anyMatch(m ->
                    m instanceof Metric.RunEvent e
                        && e.text().matches("node .* (has left|was removed.*)")));
    assertThat(failedToJoin())
        .singleElement()
        .asString()
        .startsWith("failed to join: " + LocalFacts.hostName() + ": ")
        .contains("compute.memory");
  }

  @Test
  void shouldNotTakeAGuestForOneOfItsOwnWorkers() {
    TestProbe<Receptionist.Listing> listings = TestProbe.create(coordinator.system());
    coordinator
        .system()
        .receptionist()
        .tell(Receptionist.subscribe(ServerMessage.KEY, listings.getRef()));
    Set<ActorRef<ServerMessage>> found = Set.of();
    while (found.isEmpty()) {
      found = listings.receiveMessage(TIMEOUT).getServiceInstances(ServerMessage.KEY);
    }
    ActorRef<ServerMessage> server = found.iterator().next();
    TestProbe<WorkerMessage> standIn = TestProbe.create(coordinator.system());
    Endpoint guest = coordinator.port().endpoint().withGuest(5);
    NodeFacts facts = new NodeFacts("lap\u001b[2Jtop", "8 cores\n", "TLS", true);
    server.tell(new ServerMessage.Register("local-0", standIn.getRef(), guest, false, facts, null));
    standIn.expectMessage(TIMEOUT, new WorkerMessage.RunNamed("tiny-7"));
    WorkerMessage.Registered as =
        standIn.expectMessageClass(WorkerMessage.Registered.class, TIMEOUT);
    server.tell(
        new ServerMessage.PullRequest(
            run, as.slot(), as.incarnation(), 1, as.generation(), 0, Double.NaN, 0, null));
    awaitWorker(WorkerStatus::live);
    server.tell(
        new ServerMessage.Deregister(as.slot(), as.incarnation(), "no sign of life for 20 s"));

    WorkerStatus worker = awaitWorker(w -> !w.live());
    assertThat(worker.node()).isEqualTo("guest-5");
    assertThat(worker.machine())
        .isEqualTo(new WorkerMachine("lap [2Jtop", "8 cores", "TLS", true, false));
    assertThat(worker.restarts().getFirst().cause()).isEqualTo("no sign of life for 20 s");
  }
}
