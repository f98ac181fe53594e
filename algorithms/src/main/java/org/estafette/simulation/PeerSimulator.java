package org.estafette.simulation;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.peer.Peer;
import org.estafette.fault.FaultEvent;
import org.estafette.history.HistoryListener;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.estafette.notice.Require;
import org.jspecify.annotations.Nullable;

/**
 * Simulates workers without a server.
 *
 * <p>All workers share one view of the membership. A death is announced after {@code detection}
 * seconds, a join immediately. Each announcement increments the generation and reaches all live
 * workers at the same time.
 */
public final class PeerSimulator extends Simulator<Peer> {
  private final Consensus consensus;
  private SortedSet<PeerId> members = new TreeSet<>();
  private long rounds;
  private final Set<PeerId> leftOut = new HashSet<>();

  /**
   * Creates a simulation; {@link #start} starts it.
   *
   * @param leases supplies vectors of the model's length and precision
   * @param history records each message
   * @param faultListener is notified of each fault
   */
  public PeerSimulator(
      SimulationPlan plan,
      WorkerFactory<Peer> factory,
      Supplier<Lease> leases,
      SimulationListener listener,
      HistoryListener history,
      FaultEvent.Listener faultListener) {
    super(plan, factory, leases, listener, history, faultListener);

    try (Lease form = leases.get()) {
      this.consensus = new Consensus(form.vector());
    }
    serverNode.live = true;
  }

  @Override
  void begin(List<SimulatedNode<Peer>> first) {
    first.forEach(PeerSimulator::revive);
    members = living();
    first.forEach(this::startWorker);
  }

  /** Starts a new incarnation, to which the others can send at once. */
  private static void revive(SimulatedNode<Peer> node) {
    node.revive();
    node.knownIncarnation = node.incarnation;
  }

  @Override
  void rejoin(SimulatedNode<Peer> node) {
    // The others are notified first, so that they are ready for the new worker's messages.
    leftOut.remove(node.id);
    revive(node);
    notifyWorkers(node);
    startWorker(node);
  }

  /** For the server's node this notifies all workers, if the set of live ones has changed. */
  @Override
  void announceMembers(SimulatedNode<Peer> node) {
    if (node != serverNode) {
      super.announceMembers(node);
    } else if (!inGraph().equals(members)) {
      notifyWorkers(null);
    }
  }

  /** Takes a live worker out of the others' graph until it is replaced. */
  public void leaveOut(PeerId worker) {
    leftOut.add(worker);
    announceDeath();
  }

  private SortedSet<PeerId> inGraph() {
    SortedSet<PeerId> live = living();
    live.removeAll(leftOut);
    return live;
  }

  private void notifyWorkers(@Nullable SimulatedNode<Peer> except) {
    members = inGraph();
    generation++;
    for (SimulatedNode<Peer> n : nodes) {
      if (n.live && n != except) {
        if (now < n.freeFor(new ScheduledEvent.Membership())) {
          schedule(now, n.id, n.incarnation, new ScheduledEvent.Membership());
        } else {
          announceMembers(n);
        }
      }
    }
  }

  @Override
  void deliver(SimulatedNode<Peer> node, Event event) {
    if (event instanceof Event.RoundTrained t) {
      activeFaults
          .corruptions(now, node.id)
          .forEach(corruption -> corruption.apply(t.delta().vector()));
    }
    Peer peer = node.setup().participant();
    history.beforeEvent(now, node.id, node.incarnation, event);
    peer.on(event, node);
    history.afterEvent(now, node.id, node.incarnation, peer.parameters());
    node.mailbox().advancedTo(peer.round());
  }

  /** Faults that wait for a version count the rounds of all workers together. */
  @Override
  void decided(PeerId who, Decision decision) {
    if (decision instanceof Decision.Mixed) {
      injector.versionReached(++rounds);
    }
    super.decided(who, decision);
  }

  @Override
  SortedSet<PeerId> members(SimulatedNode<Peer> node) {
    return members;
  }

  /**
   * The worker of that slot.
   *
   * @throws IllegalStateException if the slot has no live worker
   */
  public Peer peer(int slot) {
    Require.state(live(slot), "no live worker in slot %s at t=%s", slot, now);
    return nodes.get(slot).setup().participant();
  }

  /** Acts for a worker in an event of its own, or for the coordinator if it is the server. */
  public void call(double at, PeerId who, Consumer<Effects> call) {
    schedule(at, who, node(who).incarnation, new ScheduledEvent.Call(call));
  }

  /** Loads the lines, if there are any, with bytes to or from the coordinator. */
  public void carry(PeerId from, PeerId to, long bytes) {
    if (network.lines != null) {
      network.lines.begin(now, from, to, new SharedLines.Transfer(bytes, () -> {}, _ -> {}));
    }
  }

  /** Whether bytes are on their way to the coordinator. */
  public boolean carriesToCoordinator() {
    SharedLines lines = network.lines;
    return lines != null && nodes.stream().anyMatch(n -> lines.waiting(n.id, PeerId.SERVER) > 0);
  }

  /**
   * Lets the time pass until the coordinator has all that is on its way there. The workers do
   * nothing meanwhile, so the simulation cannot be run any further.
   */
  public void finishCarrying() {
    while (carriesToCoordinator()) {
      endTransfer(Double.POSITIVE_INFINITY);
    }
  }

  private List<Peer> peers() {
    return nodes.stream().filter(n -> n.live).map(n -> n.setup().participant()).toList();
  }

  @Override
  void stopping(SimulatedNode<Peer> node) {
    if (node.setup != null) {
      int held = node.mailbox().size() + node.setup().participant().waiting();
      history.stopped(now, node.id, node.incarnation, held);
    }
  }

  /** Whether all live workers have finished their rounds. */
  public boolean finished() {
    for (SimulatedNode<Peer> n : nodes) {
      if (n.live && !n.setup().participant().finished()) {
        return false;
      }
    }
    return true;
  }

  /** Rounds finished by the slowest live worker. */
  public long slowest() {
    return peers().stream().mapToLong(Peer::round).min().orElse(Long.MAX_VALUE);
  }

  /** x̄, the mean of the live workers' parameters; valid until the next call. */
  public FlatVector mean() {
    return consensus.mean(peers().stream().map(Peer::parameters).toList());
  }

  /** Ξ² = (1/n)·Σ_i ‖x̄ − x_i‖² over the live workers. */
  public double consensusDistance2() {
    return consensus.distance2(peers().stream().map(Peer::parameters).toList());
  }
}
