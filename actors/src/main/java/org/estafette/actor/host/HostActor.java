package org.estafette.actor.host;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.actor.typed.receptionist.Receptionist;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.estafette.actor.discovery.JoinException;
import org.estafette.actor.protocol.HostMessage;
import org.estafette.algorithm.Packet;
import org.estafette.fault.Fault;
import org.estafette.training.config.faultplan.FaultFormat;
import org.estafette.training.fault.NodeFaults;
import org.estafette.training.transport.PacketEnd;
import org.estafette.training.transport.TensorPort;
import org.jspecify.annotations.Nullable;

final class HostActor extends AbstractBehavior<Object> {
  private static final Duration TICK = Duration.ofSeconds(2);

  private final TimerScheduler<Object> timers;
  private final ActorRef<Object> self;
  private final TensorPort port;
  private final Host.Setup setup;
  private final Host.Listener listener;
  private final CompletableFuture<String> ended;
  private final Callbacks calls;
  private @Nullable ActorRef<HostMessage.ToCoordinator> coordinator;

  /** Null while the host has no number. */
  private @Nullable PacketEnd packets;

  /** The latest number, even if it is lost. */
  private int number;

  /** Counted in ticks, so that the time in which this machine sleeps does not count. */
  private Duration alone = Duration.ZERO;

  private String outcome = "this node has left";
  private @Nullable Fail failure;

  record Leave() {}

  record Fail(String reason, Throwable cause) {}

  private record Tick() {}

  private record CoordinatorStopped(ActorRef<HostMessage.ToCoordinator> actor) {}

  private record FaultOver(long id) {}

  HostActor(
      ActorContext<Object> context,
      TimerScheduler<Object> timers,
      TensorPort port,
      Host.Setup setup,
      Host.Listener listener,
      CompletableFuture<String> ended) {
    super(context);
    this.timers = timers;
    this.self = context.getSelf();
    this.port = port;
    this.setup = setup;
    this.listener = listener;
    this.ended = ended;
    this.calls = new Callbacks("host-" + setup.key(), e -> context.getSelf().tell(failureOf(e)));
    context.getSystem().receptionist().tell(Receptionist.subscribe(HostMessage.KEY, self.narrow()));
    timers.startTimerWithFixedDelay(new Tick(), TICK);
  }

  private static Fail failureOf(Throwable e) {
    return new Fail(e.getMessage() == null ? e.toString() : e.getMessage(), e);
  }

  @Override
  public Receive<Object> createReceive() {
    return newReceiveBuilder()
        .onAnyMessage(this::on)
        .onSignal(PostStop.class, s -> onPostStop())
        .build();
  }

  private Behavior<Object> on(Object message) {
    try {
      return handle(message) ? this : Behaviors.stopped();
    } catch (RuntimeException e) {
      failure = failureOf(e);
      return Behaviors.stopped();
    }
  }

  /** Returns whether the host goes on. */
  private boolean handle(Object message) {
    switch (message) {
      case Receptionist.Listing m ->
          m.getServiceInstances(HostMessage.KEY).stream().findFirst().ifPresent(this::found);
      case CoordinatorStopped m -> {
        if (m.actor().equals(coordinator)) {
          coordinator = null;
          lose(
              port.isGuest() ? "the link to the coordinator has ended" : "the coordinator is gone");
        }
      }
      case Tick m -> tick();
      case HostMessage.HostRegistered m -> registered(m);
      case HostMessage.HostDropped m -> dropped(m);
      case HostMessage.MeasureHostLink m -> measure(m);
      case HostMessage.InjectHostFault m -> inject(m);
      case FaultOver m -> {
        NodeFaults faults = port.activeFaults();
        tell(
            new HostMessage.HostFaultReport(
                number, m.id(), faults == null ? 0 : faults.met(m.id())));
      }
      case HostMessage.FromHost m -> tell(m);
      case HostMessage.HostRunOver m -> {
        outcome = m.reason();
        coordinator = null;
        return false;
      }
      case Fail m -> {
        failure = m;
        return false;
      }
      case Leave m -> {
        return false;
      }
      default -> throw new IllegalArgumentException("a host cannot handle " + message);
    }
    return true;
  }

  /**
   * A coordinator that cannot be reached for a moment is missing from the listing, but not lost.
   */
  private void found(ActorRef<HostMessage.ToCoordinator> actor) {
    if (!actor.equals(coordinator)) {
      lose(port.isGuest() ? "the link to the coordinator is new" : "the coordinator has changed");
      coordinator = actor;
      getContext().watchWith(actor, new CoordinatorStopped(actor));
      register();
    }
  }

  private void tick() {
    alone = packets == null ? alone.plus(TICK) : Duration.ZERO;
    if (alone.compareTo(setup.patience()) > 0) {
      throw JoinException.temporary(
          setup.key()
              + ": no coordinator has taken it as a host for "
              + setup.patience().toSeconds()
              + " s; is the run still going on, and does it divide its model?");
    }
    register();
  }

  private void register() {
    tell(
        new HostMessage.RegisterHost(
            setup.key(),
            setup.purpose(),
            setup.facts(),
            setup.offer(),
            packets == null ? 0 : number,
            self.narrow(),
            port.endpoint()));
  }

  private void registered(HostMessage.HostRegistered m) {
    if (m.host() > number) {
      lose("the coordinator has given this host a new number");
      number = m.host();
      PacketEnd own = port.packets().host(number, m.coordinator(), calls, new Receiver(number));
      packets = own;
      own.update(m.last(), m.live());
      // On the listener's thread, so that it hears of no packet before it has its sender.
      calls.execute(() -> {
        own.open();
        listener.registered(m.host(), own);
      });
    } else if (m.host() == number && packets != null) {
      packets.update(m.last(), m.live());
    }
  }

  private void dropped(HostMessage.HostDropped m) {
    if (!m.again()) {
      throw JoinException.permanent("the coordinator refuses " + setup.key() + ": " + m.reason());
    }
    if (m.host() == number && packets != null) {
      lose(m.reason());
      register();
    }
  }

  private void lose(String why) {
    if (packets != null) {
      packets.close();
      packets = null;
      calls.execute(() -> listener.coordinatorLost(why));
    }
  }

  private void measure(HostMessage.MeasureHostLink m) {
    int as = number;
    if (packets != null) {
      // If it fails, a host is lost, and the coordinator knows that.
      var _ =
          packets
              .measure(m.to())
              .thenAccept(speed ->
                  self.tell(
                      new HostMessage.HostLinkMeasured(
                          as, m.id(), speed.bytesPerSecond(), speed.roundTripSeconds())));
    }
  }

  private void inject(HostMessage.InjectHostFault m) {
    NodeFaults faults = port.activeFaults();
    if (faults == null) {
      return; // The configuration does not allow faults.
    }
    Fault fault = FaultFormat.parse(m.fault());
    switch (fault) {
      case Fault.KillDriver k -> port.killDriver();
      case Fault.Kill k -> {}
      default -> {
        faults.begin(m.id(), fault, m.left(), m.seed());
        timers.startSingleTimer(new FaultOver(m.id()), Duration.ofNanos((long) (m.left() * 1e9)));
      }
    }
    calls.execute(() -> listener.fault(fault));
  }

  private void tell(HostMessage.ToCoordinator message) {
    if (coordinator != null) {
      coordinator.tell(message);
    }
  }

  private Behavior<Object> onPostStop() {
    Fail failed = failure;
    if (packets != null) {
      packets.close();
      tell(new HostMessage.HostLeft(number, failed == null ? null : failed.reason()));
    }
    calls.execute(() -> {
      if (failed == null) {
        ended.complete(outcome);
      } else {
        ended.completeExceptionally(failed.cause());
      }
    });
    return this;
  }

  private final class Receiver implements PacketEnd.Receiver {
    private final int as;

    Receiver(int as) {
      this.as = as;
    }

    @Override
    public void packet(int from, Packet packet) {
      listener.packet(from, packet);
    }

    @Override
    public void unreachable(int host) {
      self.tell(new HostMessage.HostLinkFailed(as, host));
    }
  }
}
