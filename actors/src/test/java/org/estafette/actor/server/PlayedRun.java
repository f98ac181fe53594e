package org.estafette.actor.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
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
import org.estafette.algorithm.GlobalModel;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.Update;
import org.estafette.channel.Endpoint;
import org.estafette.channel.SendOutcome;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.Lease;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.exchange.PortPlan;
import org.estafette.training.model.InitialModel;
import org.estafette.training.monitor.LiveRun;
import org.estafette.training.monitor.RunControl;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.run.PausableClock;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.TestKeys;
import org.estafette.training.run.TinyRuns;
import org.estafette.training.transport.ChannelSettings;
import org.estafette.training.transport.TensorPort;
import org.estafette.training.wire.UnreadableUpdateException;
import org.estafette.training.wire.UpdateCodec;
import org.jspecify.annotations.Nullable;

/** The actor of a run, whose members and guests a test plays message by message. */
final class PlayedRun implements AutoCloseable {
  static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final AtomicInteger NAMES = new AtomicInteger();

  final long number = System.nanoTime();
  final CompletableFuture<RunResult> result = new CompletableFuture<>();
  final RunMonitor monitor;
  final LiveRun live;
  final TensorPort port;
  private final ActorSystem<Void> system;
  private final RunParts parts;
  private final ActorRef<ServerMessage> actor;
  private final Map<Integer, Worker> bySlot = new ConcurrentHashMap<>();

  /** A cluster of one node, which many runs can share. */
  static ActorSystem<Void> newSystem() {
    ActorSystem<Void> system =
        NodeActorSystem.start(
            Behaviors.empty(),
            TestKeys.in(ConfigReader.read(null, Map.of())),
            "127.0.0.1",
            0,
            List.of("server", "worker"));
    Cluster cluster = Cluster.get(system);
    cluster.manager().tell(new Join(cluster.selfMember().address()));
    return system;
  }

  /** A run of the built-in model. */
  static PlayedRun builtIn(ActorSystem<Void> system, Path dir, String... settings)
      throws IOException {
    return new PlayedRun(system, dir, TinyRuns.parts(TinyRuns.text(dir), settings));
  }

  /** A run of scripts that starts none itself. */
  static PlayedRun ofScripts(ActorSystem<Void> system, Path dir, String... settings)
      throws IOException {
    Path init =
        InitialModel.write(dir.resolve("init"), Layout.of("w", 16), Float32Vector.allocate(16), "");
    Map<String, String> all =
        new HashMap<>(
            Map.of(
                "model.kind", "process",
                "data.kind", "process",
                "model.process.tensors", "\"w:16\"",
                "model.init", init.toString(),
                "workers.count", "1",
                "channel.term", "512KiB"));
    for (int i = 0; i < settings.length; i += 2) {
      all.put(settings[i], settings[i + 1]);
    }
    return new PlayedRun(system, dir, TinyRuns.parts(ConfigReader.read(null, all)));
  }

  private PlayedRun(ActorSystem<Void> system, Path dir, RunParts parts) throws IOException {
    this.system = system;
    this.parts = parts;
    this.port =
        new TensorPort(
            ChannelSettings.driver(parts.config(), number, "run-" + Long.toHexString(number))
                .build(),
            "",
            null,
            parts.exchange().payloads(),
            PortPlan.holding(8),
            _ -> {});
    this.monitor = new RunMonitor(parts.config().tokens(), _ -> {});
    PausableClock clock = new PausableClock(0);
    Origin home = Origin.none("tiny");
    this.live = LiveRunFactory.begin(number, parts.config(), monitor, home, 2, clock, result);
    RunActor.Setup setup =
        new RunActor.Setup(
            new RunActor.Setup.Start(number, null, home, 1, false),
            parts,
            port,
            new EventLog(monitor, live, clock),
            parts.checkpoints(dir.resolve("checkpoints-" + number), 3, "tiny"),
            FaultHooks.NONE,
            new RunActor.Setup.Ending(result, new Object()),
            new Hosts(port),
            () -> true);
    this.actor =
        system.systemActorOf(
            RunActor.create(setup), "run-" + NAMES.incrementAndGet(), Props.empty());
  }

  void tell(ServerMessage message) {
    actor.tell(message);
  }

  /** Waits until the actor has handled all that it was told, and says whether it goes on. */
  boolean goesOn() {
    CompletableFuture<RunControl.Reply> reply = new CompletableFuture<>();
    tell(new ServerMessage.ReleaseWorker("nobody", "a test", reply));
    CompletableFuture.anyOf(reply, result).orTimeout(30, TimeUnit.SECONDS).join();
    return reply.isDone() && !reply.join().toString().contains("the run is ending");
  }

  /** A worker of the owner, which has registered. */
  Worker member(String key) {
    return new Worker(key, false, NAMES.incrementAndGet()).register();
  }

  /** The only worker of a guest, which has registered. */
  Worker guest(String key) {
    return new Worker(key, true, NAMES.incrementAndGet()).register();
  }

  final class Worker {
    final ActorRef<WorkerMessage> actor;
    int slot;
    int incarnation;
    long sequence;
    private final String key;
    private final NodeFacts facts;
    private final Endpoint endpoint;
    private final Queue<Object> heard = new ConcurrentLinkedQueue<>();
    private volatile @Nullable GlobalModel latest;

    /**
     * @param process see {@link NodeFacts#process}
     */
    Worker(String key, boolean guest, long process) {
      this.key = key;
      this.facts = new NodeFacts(key, "", "", false, false, false, false, process);
      this.actor =
          system.systemActorOf(
              Behaviors.receiveMessage(message -> {
                heard.add(message);
                return Behaviors.same();
              }),
              "worker-" + NAMES.incrementAndGet(),
              Props.empty());
      this.endpoint =
          !guest
              ? port.endpoint()
              : port.guests()
                  .add(frame -> {
                    try {
                      received(
                          UpdateCodec.read(ByteBuffer.wrap(frame.meta()), frame.payload()).update(),
                          frame.header().destination() == slot);
                    } catch (UnreadableUpdateException e) {
                      throw new AssertionError(e);
                    }
                    frame.finish(SendOutcome.SENT, "");
                  });
    }

    private void received(Update update, boolean toTrain) {
      if (update instanceof GlobalModel model && toTrain) {
        latest = model;
      } else {
        heard.add(update);
      }
    }

    void asksToRegister() {
      tell(new ServerMessage.Register(key, actor, endpoint, true, facts, null));
    }

    Worker register() {
      asksToRegister();
      if (parts.config().withoutServer()) {
        WorkerMessage.PeerRegistered m = next(WorkerMessage.PeerRegistered.class);
        slot = m.slot();
        incarnation = m.incarnation();
      } else {
        WorkerMessage.Registered m = next(WorkerMessage.Registered.class);
        slot = m.slot();
        incarnation = m.incarnation();
      }
      latest = null;
      bySlot.put(slot, this);
      if (endpoint.guest() == 0) {
        for (PeerId at : List.of(id(), TensorPort.evaluatorOf(id()))) {
          port.register(
              at,
              update -> {
                received(update, at.equals(id()));
                update.discard();
              });
        }
      }
      return this;
    }

    PeerId id() {
      return PeerId.worker(slot);
    }

    /** Takes the oldest message of that type, and waits for one if there is none. */
    <M> M next(Class<M> type) {
      return await()
          .pollInterval(Duration.ofMillis(2))
          .atMost(PATIENCE)
          .until(() -> take(type), Optional::isPresent)
          .orElseThrow();
    }

    <M> Optional<M> take(Class<M> type) {
      Optional<M> found = heard.stream().filter(type::isInstance).map(type::cast).findFirst();
      found.ifPresent(heard::remove);
      return found;
    }

    /** Whether the run has sent such a message in answer to all that it was told so far. */
    boolean hasHeard(Class<?> type) {
      assertThat(goesOn()).isTrue();
      actor.tell(new WorkerMessage.Unfreeze());
      next(WorkerMessage.Unfreeze.class);
      return heard.stream().anyMatch(type::isInstance);
    }

    void pull() {
      tell(
          new ServerMessage.PullRequest(
              number, slot, incarnation, ++sequence, 1, 0, Double.NaN, 0, null));
    }

    /** Waits for the next model that comes with a round. */
    GlobalModel round() {
      return await()
          .pollInterval(Duration.ofMillis(2))
          .atMost(PATIENCE)
          .until(() -> latest, model -> model != null && model.assignment() != null);
    }

    /** The header of an honest push for the latest round, or for none. */
    Header header() {
      GlobalModel model = latest;
      Assignment round = model == null ? null : model.assignment();
      long version = model == null ? 0 : model.header().version();
      return new Header(
          number, id(), incarnation, ++sequence, 1, version, round == null ? 0 : round.round());
    }

    /** The steps of the latest round; 1 without one. */
    int steps() {
      GlobalModel model = latest;
      return model == null || model.assignment() == null ? 1 : model.assignment().order().steps();
    }

    /** Pushes its round, with so many tokens in each step, and returns the steps. */
    int push(long tokens) {
      round();
      int steps = steps();
      push(header(), new RoundReport(steps, steps * tokens, 0.01 * steps, 1, 0));
      return steps;
    }

    void push(Header header, RoundReport report) {
      Lease delta = port.lease();
      delta.vector().fill(1e-4);
      latest = null;
      tell(new ServerMessage.Deliver(new PseudoGradient(header, delta, report)));
    }

    void leave() {
      tell(new ServerMessage.Deregister(slot, incarnation, null));
    }
  }

  @Override
  public void close() {
    try (parts;
        port) {
      tell(new ServerMessage.StopRun(RunEnd.INTERRUPTED));
      await()
          .pollInterval(Duration.ofMillis(10))
          .atMost(PATIENCE)
          .until(() -> {
            new ArrayList<>(bySlot.values()).forEach(Worker::leave);
            return result.isDone();
          });
      CompletableFuture<Object> stopped = new CompletableFuture<>();
      system.systemActorOf(
          Behaviors.<String>setup(context -> {
            context.watchWith(actor, "stopped");
            return Behaviors.receiveMessage(message -> {
              stopped.complete(message);
              return Behaviors.stopped();
            });
          }),
          "watch-" + NAMES.incrementAndGet(),
          Props.empty());
      stopped.join();
    }
  }
}
