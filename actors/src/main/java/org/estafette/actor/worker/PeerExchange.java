package org.estafette.actor.worker;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Adapter;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import org.estafette.actor.mailbox.MailboxRegistry;
import org.estafette.actor.mailbox.UpdateMessageQueue;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Ending;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.ExchangeTag;
import org.estafette.algorithm.ForwardingEffects;
import org.estafette.algorithm.GlobalModel;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.KeyMessage;
import org.estafette.algorithm.Message;
import org.estafette.algorithm.NeighbourModel;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Pull;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.Update;
import org.estafette.algorithm.View;
import org.estafette.algorithm.peer.CoordinatedPeer;
import org.estafette.algorithm.peer.Peer;
import org.estafette.algorithm.peer.RoundPace;
import org.estafette.algorithm.peer.RoundReceipt;
import org.estafette.channel.Endpoint;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Lease;
import org.estafette.training.exchange.DecentralizedExchange;
import org.estafette.training.monitor.ComputingTime;
import org.estafette.training.transport.UpdateSink;
import org.jspecify.annotations.Nullable;

/**
 * The exchange of a worker without a server: drives a {@link Peer}. The run actor tells it which
 * workers are live. Workers send models to each other, and to the run actor only on request.
 */
final class PeerExchange implements WorkerExchange {
  private static final Duration RETRY_DELAY = Duration.ofMillis(200);

  private final ActorContext<WorkerMessage> context;
  private final WorkerSetup setup;
  private final ServerRegistration server;
  private final WorkerSlot slot;
  private final WorkerFaults faults;
  private final DoubleSupplier clock;
  private final ComputingTime computing;
  private final Effects effects;
  private final UpdateSink sink;
  private final @Nullable UpdateMessageQueue mailbox;
  private long supersededReported;
  private long supersededInWorker;
  private Map<Integer, WorkerMessage.Address> addresses = Map.of();
  private long generation = -1;
  private WorkerMessage.@Nullable PeerRegistered registered;
  private WorkerMessage.@Nullable LiveWorkers liveWorkers;
  private WorkerMessage.@Nullable ParametersWanted wanted;
  private @Nullable Lease resumed;
  private WorkerMessage.@Nullable Assign assignment;
  private @Nullable CoordinatedPeer peer;
  private @Nullable PeerHistory history;

  PeerExchange(Parts worker) {
    this.context = worker.context();
    this.setup = worker.setup();
    this.server = worker.server();
    this.slot = worker.slot();
    this.faults = worker.faults();
    this.clock = worker.clock();
    this.computing = worker.local().computing();
    this.effects = new ToNeighbours(worker.local());
    ActorRef<WorkerMessage> me = context.getSelf();
    this.sink =
        new UpdateSink(update -> {
          // The mailbox policy sees only messages between neighbours.
          if (update instanceof GlobalModel) {
            worker.inbox().add(new WorkerMessage.Arrived(update));
          } else {
            me.tell(new WorkerMessage.Deliver(update));
          }
        });
    this.mailbox =
        MailboxRegistry.get(context.getSystem().classicSystem()).find(Adapter.toClassic(me));
  }

  @Override
  public void onMessage(WorkerMessage message) {
    switch (message) {
      case WorkerMessage.Deliver m -> onEvent(new Event.Received(m.update(), clock.getAsDouble()));
      case WorkerMessage.MailboxRefused m ->
          onEvent(new Event.Rejected(m.header(), m.reason(), clock.getAsDouble()));
      case WorkerMessage.PeerRegistered m -> onRegistered(m);
      case WorkerMessage.LiveWorkers m -> onLiveWorkers(m);
      case WorkerMessage.SetPace m -> onPace(m);
      case WorkerMessage.Assign m -> onAssign(m);
      case WorkerMessage.LeftOut m -> {
        if (peer != null && m.incarnation() == slot.incarnation()) {
          peer.leaveOut(effects);
          answerWanted();
        }
      }
      case WorkerMessage.Excused m when peer != null && m.incarnation() == slot.incarnation() ->
          peer.excuse();
      case WorkerMessage.KeepWaiting _ when peer != null -> peer.keepWaiting(effects);
      case WorkerMessage.NeighbourPull m ->
          onEvent(
              new Event.Received(new Pull(m.header(), m.secondsPerStep()), clock.getAsDouble()));
      case WorkerMessage.ParametersWanted m -> onWanted(m);
      case WorkerMessage.ParametersNotSent m -> onParametersNotSent(m);
      case WorkerMessage.RegisterAgain m -> registerAgain();
      case WorkerMessage.NotSent m ->
          context.getLog().info("{}: a message was lost: {}", setup.key(), m.reason());
      default -> {}
    }
  }

  @Override
  public boolean started() {
    return peer != null;
  }

  @Override
  public @Nullable Lease modelCopy() {
    return peer == null || !peer.hasModel() ? null : setup.port().copyOf(peer.parameters());
  }

  private void onRegistered(WorkerMessage.PeerRegistered a) {
    if (a.first() != WorkerMessage.First.SENT) {
      server.confirmed(); // Otherwise keep registering until the initial parameters arrive.
    }
    if (a.equals(registered)) {
      return; // The answer to a repeated registration.
    }
    leave();
    registered = a;
    generation = -1;
    PeerId id = PeerId.worker(a.slot());
    slot.assign(id, a.incarnation());
    setup.port().register(id, sink);
    context.getLog().info("{} has slot {}, incarnation {}", setup.key(), a.slot(), a.incarnation());
    begin();
  }

  private void onLiveWorkers(WorkerMessage.LiveWorkers n) {
    PeerId self = slot.id();
    boolean present =
        self != null
            && n.live().stream()
                .anyMatch(a -> a.slot() == self.slot() && a.incarnation() == slot.incarnation());
    if (!present || n.generation() <= generation) {
      return;
    }
    generation = n.generation();
    liveWorkers = n;
    Map<Integer, WorkerMessage.Address> now = new HashMap<>();
    n.live().forEach(a -> now.put(a.slot(), a));
    forgetGone(now);
    addresses = now;
    if (peer == null) {
      begin();
    } else {
      onEvent(new Event.PeersChanged(view(n), clock.getAsDouble()));
    }
  }

  private void onPace(WorkerMessage.SetPace m) {
    WorkerMessage.PeerRegistered a = registered;
    if (peer != null && a != null) {
      peer.pace(
          new RoundPace(m.steps(), m.length(), m.stride(), m.share()),
          m.reached() - setup.parts().peers().positionAfter(a.stepsBefore()));
    }
  }

  private void onAssign(WorkerMessage.Assign m) {
    if (m.incarnation() == slot.incarnation()) {
      assignment = m;
      if (peer != null) {
        peer.assign(m.rounds(), m.reminder(), effects);
      }
    }
  }

  private View view(WorkerMessage.LiveWorkers n) {
    TreeSet<PeerId> live = new TreeSet<>();
    n.live().forEach(a -> live.add(PeerId.worker(a.slot())));
    return new View(Objects.requireNonNull(slot.id()), slot.incarnation(), n.generation(), live);
  }

  private void forgetGone(Map<Integer, WorkerMessage.Address> now) {
    Set<Endpoint> live = new HashSet<>();
    now.values().forEach(a -> live.add(a.endpoint()));
    if (registered != null) {
      live.add(registered.runActor());
    }
    Set<Endpoint> gone = new HashSet<>();
    addresses.values().forEach(a -> gone.add(a.endpoint()));
    gone.removeAll(live);
    gone.forEach(setup.port()::forget);
  }

  /**
   * Starts the participant once the live workers are known and, in a resumed run, the initial
   * parameters have arrived.
   */
  private void begin() {
    WorkerMessage.PeerRegistered a = registered;
    WorkerMessage.LiveWorkers n = liveWorkers;
    if (a == null || n == null || generation < 0 || peer != null || awaitsParameters(a)) {
      return;
    }
    DecentralizedExchange peers = setup.parts().peers();
    peer =
        peers.newPeer(
            setup.run(),
            initialParameters(),
            a.first() == WorkerMessage.First.NEIGHBOUR,
            a.stepsBefore(),
            a.longestStep(),
            new ToLedger(a.slot()));
    history =
        new PeerHistory(
            setup.port().history(), peer, PeerId.worker(a.slot()), a.incarnation(), mailbox);
    if (assignment != null) {
      onAssign(assignment);
    }
    onEvent(new Event.Started(view(n), clock.getAsDouble()));
  }

  private boolean awaitsParameters(WorkerMessage.PeerRegistered a) {
    return a.first() == WorkerMessage.First.SENT && resumed == null;
  }

  private Float32Vector initialParameters() {
    if (resumed == null) {
      return setup.model().seeded()
          ? setup.model().initialParameters()
          : Float32Vector.allocate(setup.model().layout().length()); // Filled by a neighbour.
    }
    Float32Vector parameters = Float32Vector.allocate(setup.model().layout().length());
    parameters.copyFrom(resumed.vector());
    resumed.close();
    resumed = null;
    return parameters;
  }

  private void onWanted(WorkerMessage.ParametersWanted m) {
    if (wanted != null && wanted.id() > m.id()) {
      return;
    }
    wanted = m;
    answerWanted();
  }

  /** The channel's queue is full, so this tries again later, unless a newer request has come. */
  private void onParametersNotSent(WorkerMessage.ParametersNotSent m) {
    context.getLog().info("{}: parameters not sent yet: {}", setup.key(), m.reason());
    if (wanted == null) {
      context.scheduleOnce(RETRY_DELAY, context.getSelf(), m.wanted());
    }
  }

  /** The run actor removed this worker as lost, so the others refuse its messages. */
  @Override
  public void registerAgain() {
    suspend();
    server.register();
  }

  @Override
  public void onEvent(Event event) {
    if (event instanceof Event.Received r && r.message() instanceof GlobalModel model) {
      if (resumed != null || peer != null) {
        model.discard();
      } else {
        resumed = model.parameters();
        server.confirmed();
        begin();
      }
      return;
    }
    if (event instanceof Event.RoundTrained trained) {
      // Poisons the pseudo-gradient before the method derives its messages from it.
      faults.corrupt(trained.delta());
    }
    if (peer != null) {
      history().beforeEvent(event);
      long began = System.nanoTime();
      peer.on(event, effects);
      computing.add(System.nanoTime() - began);
      if (mailbox != null) {
        mailbox.advancedTo(peer.round());
      }
    } else if (event instanceof Event.Received r && r.message() instanceof Update u) {
      u.discard();
    }
    answerWanted();
  }

  private PeerHistory history() {
    return Objects.requireNonNull(history);
  }

  @Override
  public void wasted(Decision.Wasted steps) {
    effects.decided(steps);
  }

  @Override
  public void outOfData() {
    if (peer != null && peer.hasModel()) {
      peer.outOfData(effects);
    }
  }

  /** The run actor lets the worker go once its neighbours or the run's mean have its work. */
  @Override
  public boolean beginLeaving(Departure why) {
    if (peer == null || !peer.hasModel() || registered == null || !server.registered()) {
      return false;
    }
    peer.leave(why == Departure.TRAINER_ENDED, effects);
    return true;
  }

  private void answerWanted() {
    WorkerMessage.ParametersWanted w = wanted;
    WorkerMessage.PeerRegistered a = registered;
    PeerId self = slot.id();
    if (w == null || a == null || self == null) {
      return;
    }
    CoordinatedPeer p = peer;
    if (p == null || !p.hasModel()) {
      // A worker that has no model from its neighbours yet must stay out of the mean.
      server.tell(new ServerMessage.NoParameters(self.slot(), slot.incarnation(), w.id()));
      wanted = null;
      return;
    }
    if (p.round() < w.round()) {
      return;
    }
    wanted = null;
    Lease copy = setup.port().lease();
    copy.vector().copyFrom(p.parameters());
    Header header =
        new Header(
            setup.run(), self, slot.incarnation(), w.id(), generation, w.id(), p.reportedRound());
    ActorRef<WorkerMessage> me = context.getSelf();
    Update answer = new NeighbourModel(header, ExchangeTag.MODEL, copy);
    Consumer<String> failed = why -> me.tell(new WorkerMessage.ParametersNotSent(w, why));
    setup.port().send(a.runActor(), PeerId.SERVER, answer, failed);
  }

  private void leave() {
    PeerId self = slot.id();
    if (self != null) {
      setup.port().unregister(self, sink);
    }
    if (peer != null) {
      history().stopped(peer.waiting());
      peer.close();
      peer = null;
    }
    if (resumed != null) {
      resumed.close();
      resumed = null;
    }
    wanted = null;
    assignment = null;
  }

  @Override
  public void suspend() {
    leave();
    registered = null;
  }

  @Override
  public void close() {
    leave();
    sink.close();
  }

  private final class ToLedger implements CoordinatedPeer.Reports {
    private final int self;

    ToLedger(int self) {
      this.self = self;
    }

    @Override
    public void finished(Decision.Mixed m, RoundReceipt receipt) {
      long superseded =
          supersededInWorker + (mailbox == null ? 0 : mailbox.superseded()) - supersededReported;
      supersededReported += superseded;
      RoundReport r = m.report();
      server.tell(
          new ServerMessage.Mixed(
              self,
              slot.incarnation(),
              m.round(),
              r.steps(),
              r.tokens(),
              r.seconds(),
              r.meanLoss(),
              r.shard(),
              m.fresh(),
              m.held(),
              m.mass(),
              m.spread(),
              superseded,
              receipt));
    }

    @Override
    public void stillTraining() {
      server.tell(new ServerMessage.StillTraining(self, slot.incarnation()));
    }

    @Override
    public void tried(double secondsPerStep, boolean sound) {
      server.tell(new ServerMessage.Tried(self, slot.incarnation(), secondsPerStep, sound));
    }

    @Override
    public void leaving(boolean idle) {
      server.tell(new ServerMessage.WantsToLeave(self, slot.incarnation(), idle));
    }
  }

  /** Sends the participant's messages to its neighbours, and its decisions to the run actor. */
  private final class ToNeighbours extends ForwardingEffects {
    ToNeighbours(Effects local) {
      super(local);
    }

    @Override
    public void send(PeerId to, Message message) {
      WorkerMessage.Address address = addresses.get(to.slot());
      switch (message) {
        case Pull p -> {
          if (address != null && faults.passes(to)) {
            Header h = p.header();
            address
                .actor()
                .tell(
                    new WorkerMessage.NeighbourPull(
                        h.run(),
                        h.sender().slot(),
                        h.incarnation(),
                        h.sequence(),
                        h.generation(),
                        h.version(),
                        h.round(),
                        p.secondsPerStep()));
          }
        }
        case KeyMessage k -> {} // Only a server that protects pushes exchanges keys.
        case Update u -> {
          history().sent(to, u);
          if (address == null) {
            history().lost(to, u, "the receiver is gone");
            super.send(to, u);
          } else {
            post(address.endpoint(), to, u);
          }
        }
      }
    }

    private void post(Endpoint endpoint, PeerId to, Update update) {
      ActorRef<WorkerMessage> me = context.getSelf();
      setup
          .port()
          .send(endpoint, to, update, why -> me.tell(new WorkerMessage.NotSent(to + ": " + why)));
    }

    @Override
    public void decided(Decision decision) {
      int self = Objects.requireNonNull(slot.id()).slot();
      if (peer != null) {
        history().decided(decision);
      }
      switch (decision) {
        case Decision.Refused r -> server.tell(refused(self, r));
        case Decision.Rewired r ->
            server.tell(
                new ServerMessage.Rewired(
                    self,
                    slot.incarnation(),
                    r.generation(),
                    r.neighbours().stream().map(PeerId::slot).toList()));
        default -> {}
      }
      super.decided(decision);
    }

    @Override
    public void ended(Header message, Ending ending) {
      supersededInWorker += ending == Ending.SUPERSEDED ? 1 : 0;
      history().ended(message, ending);
    }

    private ServerMessage refused(int self, Decision.Refused r) {
      Header h = r.header();
      return new ServerMessage.NeighbourRefused(
          self,
          slot.incarnation(),
          h.sender().slot(),
          h.incarnation(),
          h.sequence(),
          h.generation(),
          h.version(),
          h.round(),
          r.reason(),
          r.detail());
    }
  }
}
