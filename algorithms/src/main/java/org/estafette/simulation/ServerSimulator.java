package org.estafette.simulation;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.SortedSet;
import java.util.function.Supplier;
import org.estafette.algorithm.DirectShare;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.MergedPush;
import org.estafette.algorithm.Participant;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Update;
import org.estafette.algorithm.View;
import org.estafette.algorithm.server.ScheduleState;
import org.estafette.algorithm.server.Server;
import org.estafette.algorithm.server.ServerState;
import org.estafette.algorithm.server.ServerWorker;
import org.estafette.algorithm.server.ServingWorker;
import org.estafette.algorithm.server.WorkerRecord;
import org.estafette.fault.FaultEvent;
import org.estafette.history.HistoryListener;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.estafette.notice.Require;
import org.jspecify.annotations.Nullable;

/** Simulates a server and its workers. */
public final class ServerSimulator extends Simulator<ServerWorker> {
  private final SimulatedServerParts setup;
  private Server server;

  /** A copy of the newest saved state: what a restarted server finds on disk. */
  private @Nullable ServerState saved;

  /**
   * Creates a simulation; {@link #start} starts it.
   *
   * @param leases supplies vectors of the model's length and precision
   */
  public ServerSimulator(
      SimulationPlan plan,
      SimulatedServerParts setup,
      WorkerFactory<ServerWorker> factory,
      Supplier<Lease> leases,
      SimulationListener listener) {
    this(plan, setup, factory, leases, listener, HistoryListener.NONE, FaultEvent.Listener.NONE);
  }

  /**
   * Creates a simulation; {@link #start} starts it.
   *
   * @param leases supplies vectors of the model's length and precision
   * @param history records each push
   * @param faultListener is notified of each fault
   * @throws IllegalArgumentException if the plan has message losses other than those of its faults
   */
  public ServerSimulator(
      SimulationPlan plan,
      SimulatedServerParts setup,
      WorkerFactory<ServerWorker> factory,
      Supplier<Lease> leases,
      SimulationListener listener,
      HistoryListener history,
      FaultEvent.Listener faultListener) {
    super(plan, factory, leases, listener, history, faultListener);
    if (!plan.losses().equals(MessageLoss.NONE)) {
      // Losses depend on the sequence number, so a lost push would be lost on every retry.
      throw new IllegalArgumentException(
          plan.losses()
              + " in a run with a server (expected none; Fault.Lose loses messages there)");
    }
    this.setup = setup;
    this.server = setup.servers().get();
    serverNode.mailbox = setup.mailbox();
  }

  @Override
  void begin(List<SimulatedNode<ServerWorker>> first) {
    if (saves()) {
      schedule(setup.saveEvery(), PeerId.SERVER, 0, new ScheduledEvent.Save());
    }
    serve();
    first.forEach(this::rejoin);
  }

  /** From now on the server accepts messages. */
  private void serve() {
    serverNode.revive();
    history.serverStarted(now, generation, server.version());
    deliver(serverNode, new Event.Started(view(serverNode), now));
  }

  @Override
  void rejoin(SimulatedNode<ServerWorker> node) {
    if (node == serverNode) {
      takeOver();
    } else {
      node.revive();
      startWorker(node);
    }
  }

  /**
   * A new server continues from the saved state in a higher generation; the workers are notified.
   */
  private void takeOver() {
    server = setup.servers().get();
    if (saved != null) {
      server.restore(saved);
    }
    generation++;
    detector.events().accept("the server of epoch " + generation + " has taken over");
    serve();
    for (SimulatedNode<ServerWorker> n : nodes) {
      if (n.live) {
        schedule(now + plan.detection(), n.id, n.incarnation, new ScheduledEvent.Membership());
      }
    }
  }

  @Override
  void undeliverable(SimulatedNode<ServerWorker> node, ScheduledEvent p) {
    super.undeliverable(node, p);
    if (node != serverNode && !node.live && p.message() != null) {
      // If the server has not learnt of a worker's death yet, the missing acknowledgement reveals
      // it.
      announceDeath();
    }
  }

  @Override
  void deliver(SimulatedNode<ServerWorker> node, Event event) {
    history.beforeEvent(now, node.id, node.incarnation, event);
    participant(node).on(event, node);
    if (node != serverNode) {
      return;
    }
    setup.mailbox().advancedTo(server.counter());
    injector.versionReached(server.version());
    if (setup.secondsPerUpdate() > 0
        && event instanceof Event.Received(Update update, double at)
        && !(update instanceof DirectShare)) {
      int updates = update instanceof MergedPush m ? m.members().size() : 1;
      serverNode.busyUntil = at + updates * setup.secondsPerUpdate();
      schedule(
          serverNode.busyUntil, serverNode.id, serverNode.incarnation, new ScheduledEvent.Free());
    }
  }

  @Override
  Participant participant(SimulatedNode<ServerWorker> node) {
    return node == serverNode ? server : super.participant(node);
  }

  @Override
  SortedSet<PeerId> members(SimulatedNode<ServerWorker> node) {
    return serves(node) ? living() : Collections.emptySortedSet();
  }

  private boolean serves(SimulatedNode<ServerWorker> node) {
    return node == serverNode
        || node.setup != null && node.setup.participant() instanceof ServingWorker;
  }

  /** Workers that serve others learn of deaths together with the server above them. */
  @Override
  void announceMembers(SimulatedNode<ServerWorker> node) {
    super.announceMembers(node);
    if (node == serverNode) {
      for (SimulatedNode<ServerWorker> n : nodes) {
        if (n.live && serves(n)) {
          super.announceMembers(n);
        }
      }
    }
  }

  @Override
  boolean saves() {
    return Double.isFinite(setup.saveEvery());
  }

  /** While the server holds pushes of an open round, the previous state is kept. */
  @Override
  void save() {
    if (serverNode.live && !activeFaults.diskFull(now) && server.atRest()) {
      ServerState live = server.state();
      SequencedMap<String, FlatVector> copies = new LinkedHashMap<>();
      live.vectors()
          .forEach((name, v) -> {
            FlatVector copy = v.precision().zeros(v.length());
            copy.copyFrom(v);
            copies.put(name, copy);
          });
      if (saved != null && saved.model() != null) {
        saved.model().close();
      }
      saved = live.with(copies).holdingModel();
    }
    schedule(now + setup.saveEvery(), PeerId.SERVER, 0, new ScheduledEvent.Save());
  }

  /**
   * Goes on from a server's state with new workers, as a cluster does. Call it before the start.
   */
  public void continueFrom(ServerState state) {
    server.restore(state);
    saved = state;
    generation = state.generation() + 1;
    for (WorkerRecord r : state.workers()) {
      if (r.slot() < nodes.size()) {
        nodes.get(r.slot()).incarnation = r.incarnation();
      }
    }
  }

  /** At the end of a run, applies the pushes of an open round, whose steps count already. */
  public void closeRound() {
    if (serverNode.live && !server.atRest()) {
      View nobody =
          new View(PeerId.SERVER, serverNode.incarnation, generation, Collections.emptySortedSet());
      deliver(serverNode, new Event.PeersChanged(nobody, now));
    }
  }

  public Server server() {
    return server;
  }

  /**
   * Whether the simulation can be saved at this moment: the mailbox is empty, the server at rest,
   * and no worker keeps a push for retransmission.
   */
  public boolean atRest() {
    return setup.mailbox().size() == 0
        && server.atRest()
        && nodes.stream().allMatch(n -> n.setup != null && n.setup.participant().atRest());
  }

  /**
   * The state between two events; its vectors are live, to be copied before the next event.
   *
   * @throws IllegalStateException if the simulation is not {@linkplain #atRest at rest}
   */
  public SimulationState state() {
    Require.state(
        atRest(), "the simulation holds updates at t=%s (expected none); save it at rest", now);
    Require.state(plan.faults().isEmpty(), "a simulation with faults cannot be saved");
    Require.state(plan.lines() == null, "a simulation with shared lines cannot be saved");
    List<SimulationState.WorkerSnapshot> workers = new ArrayList<>();
    for (SimulatedNode<ServerWorker> n : nodes) {
      workers.add(
          new SimulationState.WorkerSnapshot(
              n.incarnation,
              n.live,
              n.setup().participant().state(),
              n.loaded == null ? null : n.loaded.vector(),
              n.setup().trainer().liveState()));
    }
    List<ScheduledEvent> pending =
        queue.stream()
            .filter(
                p -> !(p.what() instanceof ScheduledEvent.Timer t) || node(p.target()).current(t))
            .sorted()
            .toList();
    return new SimulationState(
        now,
        sequence,
        handled,
        serverNode.busyUntil,
        server.exactState(),
        ScheduleState.of(server),
        workers,
        pending);
  }

  /**
   * Resumes a saved simulation instead of starting a new one. The leases of its pending messages
   * pass to this simulation.
   */
  public void restore(SimulationState state) {
    Require.argument(
        state.workers().size() == nodes.size(),
        "saved workers=%s (expected %s, as the plan has)",
        state.workers().size(),
        nodes.size());
    now = state.now();
    sequence = state.sequence();
    handled = state.handled();
    generation = state.server().generation();
    server.restore(state.server());
    if (state.schedule() != null) {
      state.schedule().restore(server);
    }
    serve();
    serverNode.busyUntil = state.busyUntil();
    for (WorkerRecord r : state.server().workers()) {
      nodes.get(r.slot()).knownIncarnation = r.incarnation();
    }
    for (SimulatedNode<ServerWorker> n : nodes) {
      SimulationState.WorkerSnapshot w = state.workers().get(n.id.slot());
      n.incarnation = w.incarnation();
      n.live = w.live();
      n.setup = factory.create(n.id.slot(), n.incarnation);
      n.setup.participant().restore(w.participant());
      n.setup.trainer().restore(w.trainer());
      if (w.loaded() != null) {
        n.load(w.loaded());
      }
    }
    for (ScheduledEvent p : state.pending()) {
      if (p.what() instanceof ScheduledEvent.Timer t) {
        node(p.target()).timers.put(t.name(), t.setting());
      }
      queue.add(p);
    }
  }

  @Override
  public void close() {
    super.close();
    setup.mailbox().clear();
    server.close();
  }
}
