package org.estafette.actor.server;

import akka.actor.Address;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.TimerScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.estafette.actor.control.PausableTimers;
import org.estafette.actor.control.RegisteredWorker;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.GlobalModel;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.Outcome;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.peer.PeerLedger;
import org.estafette.algorithm.peer.PeerMembership;
import org.estafette.algorithm.server.ServerState;
import org.estafette.memory.Lease;
import org.estafette.training.config.RunConfig;
import org.estafette.training.method.PeerNotes;
import org.jspecify.annotations.Nullable;

/**
 * Tells the workers of a run without a server who is live, under a new generation after each
 * change, and from where a new worker gets its first parameters. Used by the actor's thread.
 */
final class PeerGroup {
  /** Workers of a node that is unreachable for this long are removed; they may register again. */
  private static final Duration UNREACHABLE = Duration.ofSeconds(10);

  private static final String START = "start";

  private final ActorContext<ServerMessage> context;
  private final TimerScheduler<ServerMessage> timers;
  private final PausableTimers<ServerMessage> pausable;
  private final RunActor.Setup setup;
  private final RunConfig config;
  private final PeerNotes notes;
  private final WorkerRegistry workers;
  private final PeerLedger ledger;
  private final PeerMembership membership;
  private final Map<Integer, WorkerMessage.PeerRegistered> welcomes = new HashMap<>();
  private final Map<Address, List<ActorRef<WorkerMessage>>> unreachable = new HashMap<>();

  private long generation;
  private long sequence;
  private long stepsBefore;
  private boolean started;
  private boolean held;

  /** Whether the run has stopped waiting for further workers. */
  private boolean timedOut;

  PeerGroup(
      ModelSource.Setup source, PeerNotes notes, PeerLedger ledger, PeerMembership membership) {
    this.setup = source.actor();
    this.context = source.context();
    this.timers = source.timers();
    this.pausable = source.pausable();
    this.workers = source.workers();
    this.config = setup.config();
    this.notes = notes;
    this.ledger = ledger;
    this.membership = membership;
    workers.reserve(config.topology().places());
    ServerState resume = setup.start().resume();
    if (resume != null) {
      generation = resume.generation();
    }
  }

  /** Incremented whenever the set of live workers changes. */
  long generation() {
    return generation;
  }

  /** Whether workers exchange models: all have registered, or the wait has timed out. */
  boolean started() {
    return started;
  }

  /** While the run waits for further nodes, the workers do not begin, even if all are there. */
  void holdStart(boolean hold) {
    held = hold;
    startIfComplete();
  }

  private void startIfComplete() {
    boolean enough =
        timedOut
            ? !workers.all().isEmpty()
            : !held && workers.all().size() >= config.workers().count();
    if (!started && enough) {
      start();
    }
  }

  void onTimer(String timer) {
    if (timer.equals(START) && !started && !workers.all().isEmpty()) {
      timedOut = true;
      if (held || workers.all().size() < config.workers().count()) {
        context
            .getLog()
            .warn(
                "workers={} (expected {}): starting without the others, which can join later",
                workers.all().size(),
                config.workers().count());
      }
      startIfComplete();
    }
  }

  private void start() {
    started = true;
    pausable.cancel(START);
    notes.started(slot -> workers.find(PeerId.worker(slot)) != null);
    publish(false);
    enter(workers.all());
  }

  private void enter(Collection<RegisteredWorker> joined) {
    membership.enter(
        joined.stream().map(RegisteredWorker::id).toList(), this::hasModel, setup.now());
  }

  private boolean hasModel(PeerId worker) {
    return Objects.requireNonNull(welcomes.get(worker.slot())).first()
        != WorkerMessage.First.NEIGHBOUR;
  }

  /**
   * Tells a worker that it is registered.
   *
   * @param mean of the run so far; null if there is none yet
   */
  void welcome(RegisteredWorker worker, @Nullable Lease mean) {
    WorkerMessage.PeerRegistered answer = welcomes.get(worker.id().slot());
    boolean again = answer != null && answer.incarnation() == worker.incarnation();
    if (answer == null || !again) {
      answer = firstWelcome(worker, mean != null);
      welcomes.put(worker.id().slot(), answer);
    }
    worker.tell(answer);
    if (answer.first() == WorkerMessage.First.SENT && mean != null) {
      send(mean, worker);
    }
    if (again && started) {
      worker.tell(liveWorkers());
    }
  }

  private WorkerMessage.PeerRegistered firstWelcome(RegisteredWorker worker, boolean hasMean) {
    if (!ledger.hasHolder()) {
      stepsBefore = setup.parts().peers().stepsBefore(ledger.inMean());
    }
    WorkerMessage.First parameters =
        ledger.hasHolder()
            ? WorkerMessage.First.NEIGHBOUR
            : hasMean ? WorkerMessage.First.SENT : WorkerMessage.First.SEED;
    return new WorkerMessage.PeerRegistered(
        worker.id().slot(),
        worker.incarnation(),
        setup.port().endpoint(),
        stepsBefore,
        parameters,
        setup.parts().peers().longestStep());
  }

  private void send(Lease mean, RegisteredWorker worker) {
    Header h = new Header(setup.start().run(), PeerId.SERVER, 1, ++sequence, generation, 0, 0);
    GlobalModel model = new GlobalModel(h, mean.retain(), 0, new Outcome.Welcome(), null);
    Consumer<String> failed =
        why ->
            context
                .getSystem()
                .log()
                .warn("initial parameters for {} not sent: {}", worker.id(), why);
    setup.port().send(worker.endpoint(), worker.id(), model, failed);
  }

  void joined(RegisteredWorker worker) {
    unreachable.values().forEach(actors -> actors.remove(worker.actor()));
    record(new Decision.Joined(worker.id(), worker.incarnation()));
    if (started) {
      publish(false);
      enter(List.of(worker));
      return;
    }
    if (workers.all().size() == 1) {
      // The wait for the others begins with the first, however late that comes.
      pausable.start(
          START, new ServerMessage.TimerDue(START), config.workers().timeout().toNanos() / 1e9);
    }
    startIfComplete();
  }

  void left(RegisteredWorker worker) {
    int stepsLost = ledger.has(worker.id()) ? config.localSteps().count() : 0;
    record(new Decision.Left(worker.id(), worker.incarnation(), stepsLost));
    if (started && !membership.isLeftOut(worker.id())) {
      publish(true);
    }
  }

  private void record(Decision decision) {
    setup.monitor().decided(setup.now(), decision);
    context.getLog().info("{}", decision);
  }

  /** Announces a new graph. */
  void publish(boolean lost) {
    generation++;
    setup.monitor().graph(setup.now(), generation, lost);
    WorkerMessage.LiveWorkers present = liveWorkers();
    List<PeerId> ids = present.live().stream().map(a -> PeerId.worker(a.slot())).toList();
    setup.live().graph(notes.graphOf(ids), generation);
    workers.tellAll(present);
    String repaired = lost ? ", the graph is repaired" : "";
    context.getLog().info("epoch {}: {} workers{}", generation, workers.all().size(), repaired);
  }

  private WorkerMessage.LiveWorkers liveWorkers() {
    return new WorkerMessage.LiveWorkers(
        generation,
        workers.all().stream()
            .filter(w -> !membership.isLeftOut(w.id()))
            .map(w ->
                new WorkerMessage.Address(w.id().slot(), w.incarnation(), w.actor(), w.endpoint()))
            .toList());
  }

  void onMember(ServerMessage.Member m) {
    ServerMessage.NodeOverdue overdue = new ServerMessage.NodeOverdue(m.node());
    switch (m.event()) {
      case REACHABLE -> {
        timers.cancel(overdue);
        List<ActorRef<WorkerMessage>> removed = unreachable.remove(m.node());
        if (removed != null) {
          removed.forEach(actor -> actor.tell(new WorkerMessage.RegisterAgain()));
        }
      }
      case UNREACHABLE -> timers.startSingleTimer(overdue, UNREACHABLE);
      default -> {}
    }
  }

  void onNodeOverdue(Address node) {
    for (RegisteredWorker w : workers.all()) {
      if (w.actor().path().address().equals(node)) {
        unreachable.computeIfAbsent(node, n -> new ArrayList<>()).add(w.actor());
        context.getSelf().tell(new ServerMessage.Gone(w.id(), w.incarnation()));
      }
    }
  }
}
