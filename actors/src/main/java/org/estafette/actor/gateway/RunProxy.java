package org.estafette.actor.gateway;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.receptionist.Receptionist;
import java.net.ProtocolException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.estafette.actor.control.Actors;
import org.estafette.actor.https.MessageSocket;
import org.estafette.actor.protocol.HostMessage;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.channel.ChannelListener;
import org.estafette.channel.FrameHeader;
import org.estafette.channel.SendOutcome;
import org.estafette.notice.Texts;
import org.estafette.training.transport.Frame;
import org.estafette.training.transport.PacketFrames;
import org.estafette.training.transport.TensorPort;
import org.jspecify.annotations.Nullable;

/**
 * A guest's end of one link, and the actor that stands for the run's actor while the link lasts.
 * Workers and hosts find it through their receptionist, and so register again after each new link,
 * exactly as they do after a failover.
 */
final class RunProxy implements SocketLink.Side {
  /** As many as a member's channel queues at most. */
  private static final int MAX_FRAMES = 4096;

  private final GuestLink owner;
  private final SocketLink link;

  /** The workers that have registered through this link. */
  private final Set<Sender> registered = ConcurrentHashMap.newKeySet();

  private final ActorRef<Object> actor;

  // Used by the actor only.
  private final Map<Integer, ActorRef<WorkerMessage>> workers = new HashMap<>();
  private final Map<ActorRef<WorkerMessage>, Integer> numbers = new HashMap<>();
  private final Map<Integer, ActorRef<WorkerMessage>> neighbours = new HashMap<>();
  private final Map<ActorRef<HostMessage.ToHost>, Integer> hosts = new HashMap<>();
  private int lastNumber;

  private record WorkerStopped(ActorRef<WorkerMessage> worker) {}

  private record HostStopped(ActorRef<HostMessage.ToHost> host) {}

  private record LinkEnded() {}

  RunProxy(
      ActorSystem<?> system,
      String name,
      GuestLink owner,
      MessageSocket control,
      MessageSocket bulk,
      Duration tick) {
    this.owner = owner;
    this.link = new SocketLink(this, control, bulk, tick);
    this.actor = system.systemActorOf(Behaviors.setup(this::behavior), name, Props.empty());
    link.ended().thenRun(() -> actor.tell(new LinkEnded()));
    link.start(name);
  }

  SocketLink link() {
    return link;
  }

  /** Sends a message behind all that the workers have sent so far. */
  void tell(Object message) {
    actor.tell(message);
  }

  /** Sends a frame, unless the gateway would not know its sender. */
  void send(Frame frame) {
    if (PacketFrames.is(frame.header()) || registered.contains(Sender.of(frame.header()))) {
      link.send(frame);
    } else {
      frame.finish(SendOutcome.PEER_LOST, "the worker has not registered again yet");
    }
  }

  private Behavior<Object> behavior(ActorContext<Object> context) {
    ActorRef<Receptionist.Command> receptionist = context.getSystem().receptionist();
    ActorRef<ServerMessage> self = context.getSelf().narrow();
    receptionist.tell(Receptionist.register(ServerMessage.KEY, self));
    receptionist.tell(Receptionist.register(HostMessage.KEY, context.getSelf().narrow()));
    return Behaviors.receiveMessage(message -> {
      switch (message) {
        case LinkEnded m -> {
          return Behaviors.stopped();
        }
        case Envelope m -> {
          toWorker(context, m);
          toHost(m);
        }
        case HostMessage.RegisterHost m -> enrol(context, m);
        case HostStopped m -> {
          int number = Objects.requireNonNull(hosts.remove(m.host()));
          link.tell(new Envelope(number, new LinkMessage.WorkerEnded()));
        }
        case ServerMessage.Register m -> enrol(context, m);
        case WorkerStopped m -> {
          int number = Objects.requireNonNull(numbers.remove(m.worker()));
          workers.remove(number);
          link.tell(new Envelope(number, new LinkMessage.WorkerEnded()));
        }
        case LinkMessage.Leaving m -> link.finish(m, "this node has left");
        default -> link.tell(Envelope.of(message));
      }
      return Behaviors.same();
    });
  }

  private void enrol(ActorContext<Object> context, ServerMessage.Register m) {
    Integer number = numbers.get(m.worker());
    if (number == null) {
      number = ++lastNumber;
      numbers.put(m.worker(), number);
      workers.put(number, m.worker());
      context.watchWith(m.worker(), new WorkerStopped(m.worker()));
    }
    link.tell(new Envelope(number, new LinkMessage.Enrol(m.key(), m.wantsModel(), m.facts())));
  }

  private void enrol(ActorContext<Object> context, HostMessage.RegisterHost m) {
    Integer number = hosts.get(m.actor());
    if (number == null) {
      number = ++lastNumber;
      hosts.put(m.actor(), number);
      context.watchWith(m.actor(), new HostStopped(m.actor()));
    }
    link.tell(
        new Envelope(
            number,
            new LinkMessage.EnrolHost(m.key(), m.purpose(), m.facts(), m.offer(), m.number())));
  }

  private void toHost(Envelope envelope) {
    hosts.forEach((host, number) -> {
      if (envelope.message() instanceof LinkMessage.Ended m) {
        host.tell(new HostMessage.HostRunOver(m.reason()));
      } else if (number == envelope.worker()
          && envelope.message() instanceof HostMessage.ToHost m) {
        host.tell(m);
      }
    });
  }

  private void toWorker(ActorContext<Object> context, Envelope envelope) {
    if (envelope.message() instanceof LinkMessage.Ended m) {
      // It may have overtaken the run's own word to them.
      workers.values().forEach(w -> w.tell(new WorkerMessage.RunOver(m.reason())));
    }
    ActorRef<WorkerMessage> worker = workers.get(envelope.worker());
    if (worker == null) {
      return;
    }
    if (envelope.message() instanceof LinkMessage.Peers m) {
      worker.tell(
          new WorkerMessage.LiveWorkers(
              m.generation(), m.live().stream().map(p -> address(context, p)).toList()));
    } else if (envelope.message() instanceof WorkerMessage m) {
      Sender as = Sender.registeredBy(m);
      if (as != null) {
        registered.removeIf(s -> s.slot() == as.slot() && !s.equals(as));
        registered.add(as);
      }
      worker.tell(m);
    }
  }

  /** Every other worker is reached through the gateway, which knows it by its slot. */
  private WorkerMessage.Address address(ActorContext<Object> context, LinkMessage.Peer peer) {
    ActorRef<WorkerMessage> neighbour =
        neighbours.computeIfAbsent(peer.slot(), slot -> context.spawnAnonymous(neighbour(slot)));
    return new WorkerMessage.Address(
        peer.slot(), peer.incarnation(), neighbour, owner.run().server());
  }

  private Behavior<WorkerMessage> neighbour(int slot) {
    return Actors.handling(message -> {
      if (message instanceof WorkerMessage.NeighbourPull pull) {
        link.tell(Envelope.of(new LinkMessage.ToNeighbour(slot, pull)));
      }
    });
  }

  @Override
  public ControlCodec incoming() {
    return ControlCodec.FROM_GATEWAY;
  }

  @Override
  public ControlCodec outgoing() {
    return ControlCodec.FROM_GUEST;
  }

  @Override
  public int maxFrames() {
    return MAX_FRAMES;
  }

  @Override
  public void received(Envelope envelope) {
    if (envelope.worker() == 0 || envelope.message() instanceof WorkerMessage.RunOver) {
      owner.heard(envelope.message());
    } else if (envelope.message() instanceof HostMessage.HostRunOver m) {
      owner.heard(new WorkerMessage.RunOver(m.reason()));
    }
    actor.tell(envelope);
    if (envelope.message() instanceof LinkMessage.Last) {
      link.end("the gateway has ended it");
    }
  }

  @Override
  public @Nullable ChannelListener of(FrameHeader header, long bytes) throws ProtocolException {
    TensorPort port = owner.port();
    if (port != null && bytes > port.maxPayloadBytes(header)) {
      throw new ProtocolException(
          Texts.format(
              "a frame has %s bytes (expected at most %s)", bytes, port.maxPayloadBytes(header)));
    }
    return port == null ? null : port.fromGateway();
  }
}
