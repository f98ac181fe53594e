package org.estafette.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.DirectShare;
import org.estafette.algorithm.Ending;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.Message;
import org.estafette.algorithm.Participant;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.Update;
import org.estafette.algorithm.View;
import org.estafette.algorithm.mailbox.Admission;
import org.estafette.algorithm.mailbox.UpdateQueue;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.algorithm.train.TrainedRound;
import org.estafette.fault.ActiveFaults;
import org.estafette.fault.FaultEvent;
import org.estafette.fault.FaultPlan;
import org.estafette.history.HistoryListener;
import org.estafette.memory.Lease;

/**
 * Runs participants in virtual time on the calling thread. Gradients are real; the clock, the
 * network, deaths and faults are simulated. The same plan gives the same run bit for bit.
 *
 * <p>This class is the event loop: it takes the events in order and hands each to its node. What
 * differs between runs with a server and without one is in the subclasses.
 *
 * @param <P> type of the workers
 */
public abstract sealed class Simulator<P extends Participant> implements AutoCloseable
    permits ServerSimulator, PeerSimulator {
  private static final BooleanSupplier NEVER = () -> false;

  final SimulationPlan plan;
  final Supplier<Lease> leases;
  final HistoryListener history;
  final ActiveFaults activeFaults;
  final FaultInjector injector;
  final List<SimulatedNode<P>> nodes = new ArrayList<>();

  /** Without a server, the target of events that concern all workers. */
  final SimulatedNode<P> serverNode;

  final PriorityQueue<ScheduledEvent> queue = new PriorityQueue<>();
  final SimulatedNetwork network;
  final WorkerFactory<P> factory;
  private final SimulationListener listener;
  double now;
  long sequence;
  long handled;
  long generation = 1;
  FailureDetector detector = FailureDetector.of(false, _ -> {});

  Simulator(
      SimulationPlan plan,
      WorkerFactory<P> factory,
      Supplier<Lease> leases,
      SimulationListener listener,
      HistoryListener history,
      FaultEvent.Listener faultListener) {
    this.plan = plan;
    this.factory = factory;
    this.leases = leases;
    this.listener = listener;
    this.history = history;
    this.activeFaults = new ActiveFaults(plan.faults().seed());
    this.injector = new FaultInjector(this, plan.faults(), faultListener);
    this.network = new SimulatedNetwork(this);
    this.serverNode = new SimulatedNode<>(PeerId.SERVER, this, network);
    for (int slot = 0; slot < plan.workers(); slot++) {
      nodes.add(new SimulatedNode<>(PeerId.worker(slot), this, network));
    }
  }

  /** Sets what becomes of isolated nodes. */
  public final void detectWith(FailureDetector value) {
    detector = value;
  }

  /** Starts the server, if there is one, and then the workers in the order of their slots. */
  public final void start() {
    for (SimulationPlan.Death d : plan.deaths()) {
      schedule(d.at(), PeerId.worker(d.slot()), 0, new ScheduledEvent.Death(d.downtime()));
    }
    injector.schedule(plan.faults().faults());
    List<SimulatedNode<P>> first = new ArrayList<>(nodes);
    for (SimulationPlan.Join j : plan.joins()) {
      schedule(j.at(), PeerId.worker(j.slot()), 0, new ScheduledEvent.Rebirth());
      first.remove(nodes.get(j.slot()));
    }
    begin(first);
  }

  /** Starts the run with these workers; the others join later. */
  abstract void begin(List<SimulatedNode<P>> first);

  /** Creates the worker of a node and tells it that it has started. */
  final void startWorker(SimulatedNode<P> node) {
    node.setup = factory.create(node.id.slot(), node.incarnation);
    node.mailbox = node.setup().mailbox();
    tell(node, new Event.Started(view(node), now));
  }

  /**
   * Handles events until none is left, {@code until} returns true, or the next one is later than
   * {@code horizon}.
   *
   * @return events handled in this call
   */
  public final long run(double horizon, BooleanSupplier until) {
    long before = handled;
    while (!until.getAsBoolean()) {
      ScheduledEvent next = queue.peek();
      // The events of this moment come first, so that the lines are shared out once for them all.
      if ((next == null || next.time() > now)
          && endTransfer(next == null ? horizon : Math.min(horizon, next.time()))) {
        continue;
      }
      if (next == null || next.time() > horizon) {
        break;
      }
      queue.remove();
      SimulatedNode<P> node = node(next.target());
      if (next.what() instanceof ScheduledEvent.Timer t && !node.current(t)) {
        continue; // The timer was cancelled or reset.
      }
      injector.endExpired(next.time());
      now = next.time();
      handled++;
      if (next.what() instanceof ScheduledEvent.Mishap m) {
        injector.inject(m.fault());
      } else if (next.what() instanceof ScheduledEvent.Consequence c) {
        c.then().run();
      } else if (now < node.freeFor(next.what())) {
        // A frozen or isolated node handles it later, in the same order.
        double later = node.freeFor(next.what());
        queue.add(new ScheduledEvent(later, next.sequence(), node.id, next.life(), next.what()));
      } else if (node.accepts(next)) {
        handle(node, next.what());
      } else {
        undeliverable(node, next);
      }
    }
    return handled - before;
  }

  /** Goes on to the next end of a transfer on the lines, if there is one by then. */
  final boolean endTransfer(double latest) {
    SharedLines lines = network.lines;
    if (lines == null || Double.isInfinite(lines.nextEnd()) || lines.nextEnd() > latest) {
      return false;
    }
    now = Math.max(now, lines.nextEnd());
    injector.endExpired(now);
    handled++;
    lines.endNext();
    return true;
  }

  private void handle(SimulatedNode<P> node, ScheduledEvent.What what) {
    switch (what) {
      case ScheduledEvent.Arrival a -> node.process(a.message(), () -> arrive(node, a.message()));
      case ScheduledEvent.Trained t -> trained(node, t);
      case ScheduledEvent.Dropped d ->
          tell(node, new Event.RoundDropped(d.round(), d.result(), d.why(), now));
      case ScheduledEvent.Timer t -> tell(node, new Event.TimerFired(t.name(), now));
      case ScheduledEvent.Free f -> drain(node);
      case ScheduledEvent.Death d -> die(node.id, d.downtime());
      case ScheduledEvent.Rebirth r -> {
        if (!node.live) {
          rejoin(node);
          injector.replaced(node.id, node.incarnation);
        }
      }
      case ScheduledEvent.Membership m -> announceMembers(node);
      case ScheduledEvent.Save s -> save();
      case ScheduledEvent.Call c -> c.call().accept(node);
      case ScheduledEvent.Handled h -> h.then().run();
      case ScheduledEvent.Mishap _, ScheduledEvent.Consequence _ ->
          throw new IllegalStateException("faults are handled before dispatch");
    }
  }

  /** The target is dead, or has been replaced since the event was scheduled. */
  void undeliverable(SimulatedNode<P> node, ScheduledEvent p) {
    if (p.message() instanceof Update update) {
      network.lose(p.target(), update, "the receiver is gone");
    }
  }

  /** Starts the replacement of a dead node, or a worker that joins later. */
  abstract void rejoin(SimulatedNode<P> node);

  /** Tells a node which workers are live. */
  void announceMembers(SimulatedNode<P> node) {
    tell(node, new Event.PeersChanged(view(node), now));
  }

  /** Saves the server's state, as a checkpoint would. */
  void save() {}

  /** Whether the server's state is saved from time to time. */
  boolean saves() {
    return false;
  }

  private void arrive(SimulatedNode<P> node, Message message) {
    SimulatedNode<P> sender = node(message.header().sender());
    sender.knownIncarnation = Math.max(sender.knownIncarnation, message.header().incarnation());
    UpdateQueue mailbox = node.mailbox;
    if (mailbox == null || !(message instanceof Update update) || message instanceof DirectShare) {
      tell(node, new Event.Received(message, now));
      return;
    }
    history.received(now, node.id, node.incarnation, update);
    switch (mailbox.offer(update instanceof PseudoGradient push ? push.forQueue() : update)) {
      case Admission.Refused(var reason) ->
          deliver(node, new Event.Rejected(update.header(), reason, now));
      case Admission.Superseded s -> history.ended(now, node.id, s.old(), Ending.SUPERSEDED);
      default -> {}
    }
    drain(node);
  }

  /** Delivers what the mailbox releases, until it is empty or the node is busy. */
  private void drain(SimulatedNode<P> node) {
    UpdateQueue mailbox = node.mailbox;
    while (mailbox != null && now >= node.busyUntil && mailbox.ready()) {
      deliver(node, new Event.Received(Objects.requireNonNull(mailbox.poll()), now));
    }
  }

  /** Delivers an event, and then whatever the mailbox releases because of it. */
  final void tell(SimulatedNode<P> node, Event event) {
    deliver(node, event);
    drain(node);
  }

  /** Passes one event to the participant and records the outcome. */
  abstract void deliver(SimulatedNode<P> node, Event event);

  private void trained(SimulatedNode<P> node, ScheduledEvent.Trained t) {
    if (!node.awaits(t) || node.postpone(t)) {
      return;
    }
    SimulatedOverlap overlapped =
        node.overlapped != null && node.overlapped.end.equals(t) ? node.overlapped : null;
    if (overlapped != null && overlapped.awaitsBase()) {
      overlapped.stalled = true;
      return;
    }
    LocalTrainer trainer = node.setup().trainer();
    Lease loaded = Objects.requireNonNull(node.loaded);
    TrainedRound result;
    if (overlapped == null) {
      trainer.loadShared(loaded);
      result = trainer.train(t.order(), NEVER);
    } else {
      result = overlapped.train(trainer, loaded);
    }
    Lease delta = trainer.finishRound(leases);
    boolean continues = overlapped != null && node.continueFrom(overlapped, result);
    listener.trained(now, node.id, result);
    tell(node, new Event.RoundTrained(t.round(), result, t.seconds(), delta, continues, now));
  }

  final void schedule(double time, PeerId target, int incarnation, ScheduledEvent.What what) {
    queue.add(new ScheduledEvent(time, sequence++, target, incarnation, what));
  }

  void decided(PeerId who, Decision decision) {
    history.decided(now, who, decision);
    listener.decided(now, who, decision);
  }

  /** Ends a worker after this event; a replacement follows unless the downtime is infinite. */
  public final void remove(PeerId who, double downtime) {
    schedule(now, who, node(who).incarnation, new ScheduledEvent.Death(downtime));
  }

  final void die(PeerId who, double downtime) {
    SimulatedNode<P> node = node(who);
    if (!node.live) {
      return;
    }
    history.died(now, node.id, node.incarnation);
    stopping(node);
    node.die();
    if (network.lines != null) {
      network.lines.died(now, who);
    }
    participant(node).close();
    if (!node.id.isServer()) {
      announceDeath();
      listener.died(now, who);
    }
    if (Double.isFinite(downtime)) {
      schedule(now + downtime, node.id, 0, new ScheduledEvent.Rebirth());
    }
  }

  /** A participant is about to die, or to be closed with the simulation. */
  void stopping(SimulatedNode<P> node) {}

  /** Tells the server, or the other workers if there is none, once the death is detected. */
  final void announceDeath() {
    schedule(now + plan.detection(), PeerId.SERVER, 0, new ScheduledEvent.Membership());
  }

  final void freeze(PeerId who, double until) {
    SimulatedNode<P> node = node(who);
    node.frozenUntil = Math.max(node.frozenUntil, until);
  }

  final SimulatedNode<P> node(PeerId id) {
    return id.isServer() ? serverNode : nodes.get(id.slot());
  }

  Participant participant(SimulatedNode<P> node) {
    return node.setup().participant();
  }

  final View view(SimulatedNode<P> node) {
    return new View(node.id, node.incarnation, generation, members(node));
  }

  /** The live workers that this node knows of. */
  abstract SortedSet<PeerId> members(SimulatedNode<P> node);

  final SortedSet<PeerId> living() {
    SortedSet<PeerId> live = new TreeSet<>();
    for (SimulatedNode<P> n : nodes) {
      if (n.live) {
        live.add(n.id);
      }
    }
    return live;
  }

  /** Bytes of the tensors that workers have sent to the server. */
  public final long pushBytes() {
    return network.pushBytes;
  }

  /** Bytes of the tensors that the server has sent to workers. */
  public final long answerBytes() {
    return network.answerBytes;
  }

  /** What that machine's processor takes for an exchange, which is for two messages. */
  public final double computing(PeerId who) {
    return 2 * node(who).ofLatest;
  }

  /** Virtual seconds since the run began. */
  public final double now() {
    return now;
  }

  public final long handled() {
    return handled;
  }

  public final boolean live(int slot) {
    return nodes.get(slot).live;
  }

  /** The newest incarnation of the worker in that slot; 0 if there was none. */
  public final int incarnation(int slot) {
    return nodes.get(slot).incarnation;
  }

  /** Adds faults to the plan; none may be due before {@link #now}. */
  public final void inject(FaultPlan more) {
    injector.add(more);
  }

  /** Reports the faults that are still active: the run is over. */
  public final void endFaults() {
    injector.endAll();
  }

  @Override
  public void close() {
    for (ScheduledEvent p : queue) {
      if (p.message() instanceof Update update) {
        network.lose(p.target(), update, "the simulation was closed");
      }
    }
    queue.clear();
    if (network.lines != null) {
      network.lines.clear("the simulation was closed");
    }
    for (SimulatedNode<P> n : nodes) {
      if (n.live) {
        stopping(n);
        n.die();
        participant(n).close();
      }
    }
  }
}
