package org.estafette.actor.worker;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.actor.wire.PayloadReader;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.KeyMessage;
import org.estafette.algorithm.Message;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.Pull;
import org.estafette.algorithm.Update;
import org.estafette.algorithm.View;
import org.estafette.algorithm.codec.EncodedVector;
import org.estafette.algorithm.server.LocalSgdWorker;
import org.estafette.algorithm.server.ServerWorker;
import org.estafette.channel.Endpoint;
import org.jspecify.annotations.Nullable;

/** The actor of a worker with a server: drives a {@link ServerWorker}. */
final class WorkerActor extends TrainingActor {
  private final Consumer<Update> sink;
  private @Nullable Endpoint serverEndpoint;

  /** Sequence number of the newest push since the last registration. */
  private long sent;

  /** When the newest message to the server was sent. */
  private double askedAt;

  private @Nullable ServerWorker participant;
  private WorkerMessage.@Nullable Registered registered;

  static Behavior<WorkerMessage> create(WorkerSetup setup) {
    return Behaviors.setup(
        context -> Behaviors.withTimers(timers -> new WorkerActor(context, timers, setup)));
  }

  private WorkerActor(
      ActorContext<WorkerMessage> context,
      TimerScheduler<WorkerMessage> timers,
      WorkerSetup setup) {
    super(context, timers, setup);
    Consumer<WorkerMessage> deliver = inbox(context.getSelf());
    this.sink = update -> deliver.accept(new WorkerMessage.Arrived(update));
  }

  @Override
  protected void onOther(WorkerMessage message) {
    switch (message) {
      case WorkerMessage.Registered m -> onRegistered(m);
      case WorkerMessage.Keys m -> onKeys(m);
      case WorkerMessage.NotSent m ->
          getContext()
              .getLog()
              .warn("{}: push not sent, it will be sent again: {}", setup.key(), m.reason());
      default -> {}
    }
  }

  @Override
  protected @Nullable ServerWorker participant() {
    return participant;
  }

  private void onRegistered(WorkerMessage.Registered w) {
    if (registered != null && w.epoch() < registered.epoch()) {
      getContext()
          .getLog()
          .warn(
              "{}: registered by a server of epoch {} (expected >= {}), which has been replaced",
              setup.key(),
              w.epoch(),
              registered.epoch());
      return;
    }
    server.confirmed();
    telemetry(w.telemetry());
    if (w.equals(registered)) {
      return; // The answer to a repeated registration: the worker has already started.
    }
    if (participant != null) {
      giveUp("it has registered again");
    }
    release();
    registered = w;
    PeerId id = PeerId.worker(w.slot());
    slot(id);
    sent = 0;
    serverEndpoint = w.server();
    incarnation = w.incarnation();
    registration++;
    roundUnderWay = false;
    setup.port().register(id, sink);

    negotiateCodec(w);
    participant = setup.factory().newWorker(setup.run(), timeout(), Double.NaN, encoder);
    getContext()
        .getLog()
        .info(
            "{} has slot {}, incarnation {}, epoch {}",
            setup.key(),
            w.slot(),
            incarnation,
            w.epoch());
    event(new Event.Started(new View(id, incarnation, w.epoch(), new TreeSet<>()), now()));
  }

  /** Pushes are encoded only for a server that can decode them. */
  private void negotiateCodec(WorkerMessage.Registered w) {
    List<String> readable = w.codecs() == null ? PayloadReader.UNNAMED : w.codecs();
    if (encoder != null && !encoder.agree(readable)) {
      getContext()
          .getLog()
          .warn(
              "{}: the server does not support codec {} (it supports {}): pushes are sent"
                  + " uncompressed",
              setup.key(),
              encoder.encoding(),
              readable);
    }
  }

  private void onKeys(WorkerMessage.Keys m) {
    if (participant != null) {
      Header header =
          new Header(m.run(), PeerId.SERVER, 0, m.sequence(), m.epoch(), m.version(), m.round());
      KeyMessage.Topic topic = KeyMessage.Topic.valueOf(m.topic());
      event(new Event.Received(KeyMessage.of(header, topic, m.values()), now()));
    }
  }

  /** Adapts codec and timeout to the link's throughput, as measured on the server's answers. */
  @Override
  protected void event(Event event) {
    if (encoder != null && event instanceof Event.Received) {
      encoder.link(setup.port().bytesPerSecond());
    }
    if (event instanceof Event.TimerFired fired && fired.timer().equals(LocalSgdWorker.TIMEOUT)) {
      // Asking again while tensors are still in transit would fill a slow link with copies.
      double left = askedAt + timeout() + setup.port().exchangeSeconds() - now();
      if (setup.port().exchangeSeconds() > 1 && left > 0) {
        startTimer(fired.timer(), Math.min(left, timeout()));
        return;
      }
    }
    super.event(event);
  }

  private double timeout() {
    return setup.config().workers().timeout().toNanos() / 1e9;
  }

  /** A round in progress is finished and pushed, and its answer awaited, before leaving. */
  @Override
  protected boolean submitsBeforeLeaving() {
    return participant != null && roundUnderWay;
  }

  @Override
  protected void release() {
    if (self != null) {
      setup.port().unregister(self, sink);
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
  private void poison(Update update) {
    if (update instanceof PseudoGradient push && push.header().sequence() > sent) {
      sent = push.header().sequence();
      if (faults().corrupt(push.delta().vector())) {
        EncodedVector.changed(push.delta());
      }
    }
  }

  @Override
  protected void send(PeerId to, Message message) {
    askedAt = now();
    switch (message) {
      case Pull p when !faults().passes(to) -> {}
      case Pull p ->
          server.tell(
              new ServerMessage.PullRequest(
                  p.header().run(),
                  p.header().sender().slot(),
                  p.header().incarnation(),
                  p.header().sequence(),
                  p.header().epoch(),
                  p.header().version(),
                  p.secondsPerStep(),
                  p.diverged() ? p.header().round() : 0,
                  p.codecs()));
      case KeyMessage k ->
          server.tell(
              new ServerMessage.Keys(
                  k.header().run(),
                  k.header().sender().slot(),
                  k.header().incarnation(),
                  k.header().sequence(),
                  k.header().epoch(),
                  k.header().version(),
                  k.header().round(),
                  k.topic().name(),
                  k.values()));
      case Update u -> {
        var me = getContext().getSelf();
        if (serverEndpoint == null) {
          u.discard();
        } else {
          poison(u);
          setup.port().send(serverEndpoint, to, u, why -> me.tell(new WorkerMessage.NotSent(why)));
        }
      }
    }
  }

  @Override
  protected void decided(Decision decision) {
    getContext().getLog().debug("{}: {}", setup.key(), decision);
    if (decision instanceof Decision.Wasted w) {
      server.tell(
          new ServerMessage.Wasted(
              w.worker().slot(), w.incarnation(), w.round(), w.steps(), w.tokens(), w.reason()));
    }
  }
}
