package org.estafette.actor.worker;

import akka.actor.typed.javadsl.ActorContext;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.DirectShare;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.ForwardingEffects;
import org.estafette.algorithm.GlobalModel;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.KeyMessage;
import org.estafette.algorithm.Message;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.Pull;
import org.estafette.algorithm.Update;
import org.estafette.algorithm.View;
import org.estafette.algorithm.codec.EncodedVector;
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.algorithm.server.ForwardingWorker;
import org.estafette.algorithm.server.InitialParameters;
import org.estafette.algorithm.server.LocalSgdWorker;
import org.estafette.algorithm.server.ServerWorker;
import org.estafette.algorithm.server.direct.DirectWorker;
import org.estafette.algorithm.server.encoding.EncodingWorker;
import org.estafette.channel.Endpoint;
import org.estafette.memory.Lease;
import org.estafette.training.transport.TensorPort;
import org.jspecify.annotations.Nullable;

/** The exchange of a worker with a server: drives a {@link ServerWorker}. */
public final class ServerExchange implements WorkerExchange {
  private final ActorContext<WorkerMessage> context;
  private final WorkerSetup setup;
  private final ServerRegistration server;
  private final WorkerSlot slot;
  private final LocalEffects local;
  private final WorkerFaults faults;
  private final DoubleSupplier clock;
  private final Effects effects;
  private final Consumer<Update> sink;

  /** Encodes the pushes of all the worker's incarnations; null if they are not encoded. */
  private final @Nullable PushEncoder encoder;

  private final Supplier<@Nullable InitialParameters> ofScript;

  private final MemberLinks members;

  private @Nullable Endpoint serverEndpoint;

  /** Sequence number of the newest push since the last registration. */
  private long sent;

  /** Sequence number of the newest message whose answer was reported to the listener. */
  private long reported;

  /** When the newest message to the server was sent. */
  private double askedAt;

  private @Nullable ServerWorker participant;
  private WorkerMessage.@Nullable Registered registered;

  ServerExchange(
      Parts worker, @Nullable PushEncoder encoder, Supplier<@Nullable InitialParameters> ofScript) {
    this.ofScript = ofScript;
    this.context = worker.context();
    this.setup = worker.setup();
    this.server = worker.server();
    this.slot = worker.slot();
    this.local = worker.local();
    this.faults = worker.faults();
    this.clock = worker.clock();
    this.encoder = encoder;
    this.effects = new ToServer(local);
    this.members = new MemberLinks(setup.port());
    this.sink = update -> worker.inbox().add(new WorkerMessage.Arrived(update));
  }

  @Override
  public void onMessage(WorkerMessage message) {
    switch (message) {
      case WorkerMessage.Registered m -> onRegistered(m);
      case WorkerMessage.Keys m -> onKeys(m);
      case WorkerMessage.Members m -> members.update(m.endpoints());
      case WorkerMessage.RegisterAgain m when setup.subserver().isPresent() -> {
        local.giveUp(setup.subserver().orElseThrow().lost());
        local.roundOver();
        close();
        server.register();
      }
      case WorkerMessage.NotSent m ->
          context
              .getLog()
              .warn("{}: push not sent, it will be sent again: {}", setup.key(), m.reason());
      default -> {}
    }
  }

  @Override
  public boolean started() {
    return participant != null;
  }

  @Override
  public @Nullable Lease modelCopy() {
    return participant instanceof EncodingWorker || participant instanceof DirectWorker
        ? ((ForwardingWorker) participant).lastAnswer()
        : null;
  }

  private void onRegistered(WorkerMessage.Registered w) {
    if (registered != null && w.generation() < registered.generation()) {
      context
          .getLog()
          .warn(
              "{}: registered by a server of epoch {} (expected >= {}), which has been replaced",
              setup.key(),
              w.generation(),
              registered.generation());
      return;
    }
    server.confirmed();
    if (w.equals(registered)) {
      return; // The answer to a repeated registration: the worker has already started.
    }
    if (participant != null) {
      local.giveUp("it has registered again");
    }
    close();
    registered = w;
    PeerId id = PeerId.worker(w.slot());
    slot.assign(id, w.incarnation());
    sent = 0;
    reported = 0;
    serverEndpoint = w.server();
    setup.port().connect(serverEndpoint);
    local.roundOver();
    setup.port().register(id, sink);
    setup.port().register(TensorPort.directOf(id), sink);

    negotiateCodec(w);
    // A worker with its own data stays out, since other members would see its updates.
    boolean direct = !setup.port().isGuest() && !setup.facts().ownData();
    ServerWorker own = direct ? setup.parts().servers().reachingOthers(newWorker()) : newWorker();
    participant = setup.subserver().map(to -> to.redirect().apply(own)).orElse(own);
    context
        .getLog()
        .info(
            "{} has slot {}, incarnation {}, epoch {}",
            setup.key(),
            w.slot(),
            w.incarnation(),
            w.generation());
    onEvent(
        new Event.Started(
            new View(id, w.incarnation(), w.generation(), new TreeSet<>()), clock.getAsDouble()));
  }

  private ServerWorker newWorker() {
    InitialParameters own = ofScript.get();
    return own != null && encoder != null
        ? setup.parts().servers().newScriptWorker(setup.run(), timeout(), encoder, own)
        : setup.parts().servers().newWorker(setup.run(), timeout(), Double.NaN, encoder);
  }

  public static ServerMessage.PullRequest request(Pull p) {
    Header h = p.header();
    return new ServerMessage.PullRequest(
        h.run(),
        h.sender().slot(),
        h.incarnation(),
        h.sequence(),
        h.generation(),
        h.version(),
        p.secondsPerStep(),
        p.diverged() ? h.round() : 0,
        p.offer());
  }

  /** Pushes are encoded only for a server that can decode them. */
  private void negotiateCodec(WorkerMessage.Registered w) {
    if (encoder != null && !encoder.agree(w.codecs())) {
      context
          .getLog()
          .warn(
              "{}: the server does not support codec {} (it supports {}): pushes are sent"
                  + " uncompressed",
              setup.key(),
              encoder.encoding(),
              w.codecs());
    }
  }

  private void onKeys(WorkerMessage.Keys m) {
    if (participant != null) {
      Header header =
          new Header(
              m.run(), PeerId.SERVER, 0, m.sequence(), m.generation(), m.version(), m.round());
      KeyMessage.Topic topic = KeyMessage.Topic.valueOf(m.topic());
      onEvent(new Event.Received(KeyMessage.of(header, topic, m.values()), clock.getAsDouble()));
    }
  }

  /** Adapts codec and timeout to the link's throughput, as measured on the server's answers. */
  @Override
  public void onEvent(Event event) {
    if (event instanceof Event.Received r && r.message() instanceof GlobalModel model) {
      if (model.assignment() == null) {
        local.roundOver(); // Answered, but no new round was assigned.
      }
      report(model);
    }
    if (encoder != null && serverEndpoint != null) {
      encoder.link(setup.port().bytesPerSecond(serverEndpoint));
    }
    if (event instanceof Event.TimerFired fired && fired.timer().equals(LocalSgdWorker.TIMEOUT)) {
      // Asking again while tensors are still in transit would fill a slow link with copies.
      double left = askedAt + timeout() + setup.port().exchangeSeconds() - clock.getAsDouble();
      if (setup.port().exchangeSeconds() > 1 && left > 0) {
        local.setTimer(fired.timer(), Math.min(left, timeout()));
        return;
      }
    }
    if (participant != null) {
      long began = System.nanoTime();
      participant.on(event, effects);
      local.computing().add(System.nanoTime() - began);
    } else if (event instanceof Event.Received r && r.message() instanceof Update u) {
      u.discard();
    }
  }

  /** Tells the node's screen of the first answer to each message. */
  private void report(GlobalModel answer) {
    PeerId self = slot.id();
    if (self != null && answer.answers() > reported) {
      reported = answer.answers();
      setup.listener().answered(self, answer.outcome());
    }
  }

  @Override
  public void wasted(Decision.Wasted steps) {
    effects.decided(steps);
  }

  @Override
  public void registerAgain() {
    server.register();
  }

  private double timeout() {
    return setup.config().workers().timeout().toNanos() / 1e9;
  }

  /** A round in progress is finished and pushed, and its answer awaited, before leaving. */
  @Override
  public boolean beginLeaving(Departure why) {
    return why == Departure.WHILE_TRAINING && participant != null && local.roundUnderWay();
  }

  @Override
  public void suspend() {
    close();
  }

  @Override
  public void close() {
    PeerId self = slot.id();
    if (self != null) {
      setup.port().unregister(self, sink);
      setup.port().unregister(TensorPort.directOf(self), sink);
    }
    if (participant != null) {
      participant.close();
      participant = null;
    }
  }

  /**
   * Poisons a push after the worker has handed it over, so that the worker cannot notice. A push
   * that is sent again is not changed a second time.
   */
  private Update poison(Update update) {
    if (update instanceof PseudoGradient push && push.header().sequence() > sent) {
      sent = push.header().sequence();
      if (faults.corrupt(push.delta())) {
        EncodedVector.changed(push.delta());
        // The push goes without its outline, which was computed before and would hide the poison.
        return new PseudoGradient(push.header(), push.delta(), push.report());
      }
    }
    return update;
  }

  /** Sends the participant's messages to the server, and tells it of wasted steps. */
  private final class ToServer extends ForwardingEffects {
    ToServer(Effects local) {
      super(local);
    }

    @Override
    public void loadShared(Lease parameters) {
      local.loadShared(parameters);
    }

    @Override
    public void send(PeerId to, Message message) {
      if (message instanceof DirectShare share) {
        sendShare(to, share);
        return;
      }
      askedAt = clock.getAsDouble();
      switch (message) {
        case Pull p when !faults.passes(to) -> {}
        case Pull p -> server.tell(request(p));
        case KeyMessage k ->
            server.tell(
                new ServerMessage.Keys(
                    k.header().run(),
                    k.header().sender().slot(),
                    k.header().incarnation(),
                    k.header().sequence(),
                    k.header().generation(),
                    k.header().version(),
                    k.header().round(),
                    k.topic().name(),
                    k.values()));
        case Update u -> {
          var me = context.getSelf();
          if (serverEndpoint == null) {
            super.send(to, u);
          } else {
            setup
                .port()
                .send(
                    serverEndpoint, to, poison(u), why -> me.tell(new WorkerMessage.NotSent(why)));
          }
        }
      }
    }

    private void sendShare(PeerId to, Update share) {
      if (to.isServer() && serverEndpoint != null) {
        setup.port().send(serverEndpoint, TensorPort.directOf(to), share, _ -> {});
      } else {
        members.send(to, share);
      }
    }

    @Override
    public void decided(Decision decision) {
      super.decided(decision);
      if (decision instanceof Decision.Wasted w) {
        server.tell(
            new ServerMessage.Wasted(
                w.worker().slot(), w.incarnation(), w.round(), w.steps(), w.tokens(), w.reason()));
      }
    }
  }
}
