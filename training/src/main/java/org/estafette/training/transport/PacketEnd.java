package org.estafette.training.transport;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.estafette.algorithm.Packet;
import org.estafette.algorithm.PacketSender;
import org.estafette.algorithm.PeerId;
import org.estafette.channel.Endpoint;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Lease;
import org.estafette.notice.Require;
import org.estafette.training.transport.PacketFrames.Kind;
import org.estafette.training.transport.PacketFrames.Meta;
import org.jspecify.annotations.Nullable;

/** One host's links to all others, for as long as it has its number. Thread-safe. */
public final class PacketEnd implements PacketSender, AutoCloseable {
  /** Frames of one link in the node's queues; further ones count as lost. */
  private static final int MAX_QUEUED = 4 * PacketFrames.WINDOW;

  private final PacketPort port;
  private final int number;
  private final Endpoint coordinator;
  private final Executor calls;
  private final Receiver receiver;
  private final Map<Integer, Peer> peers = new HashMap<>();
  private volatile Roster roster = new Roster(0, Map.of());
  private volatile boolean closed;

  /** Hears what concerns a host. */
  public interface Receiver {
    /** A new host's packets reach the coordinator. Its first packet follows. */
    default void greeted(int from) {}

    /** Takes over a packet. */
    void packet(int from, Packet packet);

    /** That host has not answered for so long that packets for it are dropped. */
    void unreachable(int host);
  }

  private record Roster(int last, Map<Integer, PacketPeer> live) {}

  PacketEnd(PacketPort port, int number, Endpoint coordinator, Executor calls, Receiver receiver) {
    this.port = port;
    this.number = number;
    this.coordinator = coordinator;
    this.calls = calls;
    this.receiver = receiver;
  }

  /** Begins to receive, and greets the coordinator. Call this before anything is sent. */
  public void open() {
    synchronized (this) {
      if (!closed) {
        port.attach(number, this);
      }
    }
    Peer first = number == COORDINATOR ? null : peer(COORDINATOR);
    if (first != null && first.beside != null) {
      first.beside.greetedBy(number);
    } else if (first != null) {
      var _ = first.out.send(Kind.GREETING, PacketPort.EMPTY, 0);
    }
  }

  /** Closes the links to lost hosts. {@code last} is the highest number that has been given out. */
  public void update(int last, List<PacketPeer> live) {
    roster = new Roster(last, live.stream().collect(Collectors.toMap(PacketPeer::host, h -> h)));
    closeLost();
  }

  private void closeLost() {
    List<Peer> lost;
    synchronized (this) {
      lost = peers.values().stream().filter(p -> !accepts(p.host)).toList();
      lost.forEach(p -> peers.remove(p.host));
    }
    for (Peer peer : lost) {
      peer.out.close();
      peer.in.close();
    }
  }

  /** A packet may name a new host before the coordinator's word of it has come. */
  private boolean accepts(int host) {
    Roster known = roster;
    return !closed
        && (host == COORDINATOR
            || known.live().containsKey(host)
            || (number != COORDINATOR && host > known.last()));
  }

  /** Null if that host is lost, or this one. */
  private synchronized @Nullable Peer peer(int host) {
    return accepts(host) ? peers.computeIfAbsent(host, Peer::new) : null;
  }

  @Override
  public Lease lease(long elements) {
    checkLength(Float.BYTES * Math.min(elements, Integer.MAX_VALUE), PacketFrames.MAX_PACKET_BYTES);
    return port.pools.lease(elements);
  }

  private static void checkLength(long bytes, long most) {
    Require.argument(
        bytes >= 0 && bytes <= most,
        "a packet's payload has %s bytes (expected 0 to %s)",
        bytes,
        most);
  }

  /**
   * A receiver in this JVM may get that very payload. A packet for a lost host is dropped.
   *
   * @throws IllegalArgumentException if its head is too long, or its payload is longer than its
   *     vector or than {@link PacketFrames#MAX_PACKET_BYTES}; it is closed then
   */
  @Override
  public void send(int host, Packet packet) {
    try {
      check(packet);
    } catch (IllegalArgumentException e) {
      packet.close();
      throw e;
    }
    Peer to = peer(host);
    if (to == null) {
      packet.close();
      return;
    }
    if (to.beside != null) {
      to.beside.deliver(number, packet, () -> {});
    } else {
      to.out.send(packet);
    }
  }

  private static void check(Packet packet) {
    Require.argument(
        packet.head().length <= Packet.MAX_HEAD,
        "a packet's head has %s bytes (expected at most %s)",
        packet.head().length,
        Packet.MAX_HEAD);
    Lease payload = packet.payload();
    if (payload != null && !(payload.vector() instanceof Float32Vector)) {
      throw new IllegalArgumentException(
          "a packet's payload is " + payload.vector() + " (expected float32)");
    }
    long capacity = payload == null ? 0 : Float.BYTES * payload.vector().length();
    checkLength(packet.bytes(), Math.min(capacity, PacketFrames.MAX_PACKET_BYTES));
  }

  /** Probes the link to a host. It fails if that host is lost, or this one. */
  public CompletableFuture<LinkSpeed> measure(int host) {
    Peer to = peer(host);
    if (to == null) {
      return CompletableFuture.failedFuture(new IllegalStateException("host " + host + " is lost"));
    }
    return to.beside != null
        ? CompletableFuture.completedFuture(LinkSpeed.HANDED_OVER)
        : CompletableFuture.supplyAsync(
            () -> LinkProbe.measure(to.out, port.pools),
            Thread.ofVirtual().name("estafette-link-probe")::start);
  }

  void received(int from, long sequence, Meta meta, Lease payload, long bytes) {
    Peer peer = peer(from);
    if (peer == null) {
      payload.close();
    } else if (meta.kind() == Kind.ACK) {
      payload.close();
      peer.out.acknowledged(sequence, meta);
    } else {
      InboundLink.Ack ack = peer.in.received(sequence, meta, payload, bytes);
      if (ack != null) {
        Meta answer =
            new Meta(
                Kind.ACK, meta.relayed(), meta.transmission(), ack.arrived(), PacketFrames.NO_HEAD);
        peer.transmit(ack.next(), answer, PacketPort.EMPTY, 0);
      }
    }
  }

  private void greetedBy(int from) {
    calls.execute(() -> receiver.greeted(from));
  }

  private void deliver(int from, Packet packet, Runnable seen) {
    calls.execute(() -> {
      seen.run();
      if (accepts(from)) {
        receiver.packet(from, packet);
      } else {
        packet.close();
      }
    });
  }

  @Nullable Endpoint endpointOf(int host) {
    PacketPeer known = roster.live().get(host);
    return known == null ? null : known.endpoint();
  }

  @Nullable PeerId workerOf(int host) {
    PacketPeer known = roster.live().get(host);
    return known == null || known.worker() == null ? null : new PeerId(known.worker());
  }

  MemoryBudget.@Nullable Account forwardedTo(int host) {
    Peer peer = peer(host);
    return peer == null ? null : peer.forwarded;
  }

  @Override
  public void close() {
    synchronized (this) {
      closed = true;
    }
    port.detach(number, this);
    closeLost();
  }

  /** Both directions between this host and another. */
  private final class Peer implements OutboundLink.Wire, InboundLink.Sink {
    final int host;
    final OutboundLink out = new OutboundLink(this, port.patience);
    final InboundLink in = new InboundLink(port.pools, port.received.account(), this);
    final MemoryBudget.Account forwarded = port.forwarded.account();

    /** Chosen once, so that no packet overtakes another. */
    final @Nullable PacketEnd beside;

    private final AtomicInteger queued = new AtomicInteger();

    Peer(int host) {
      this.host = host;
      PacketEnd other = port.beside(host);
      this.beside = other != null && other.accepts(number) ? other : null;
    }

    @Override
    public void transmit(long sequence, Meta meta, Lease payload, long bytes) {
      if (queued.incrementAndGet() > MAX_QUEUED) {
        queued.decrementAndGet();
        payload.close();
        return;
      }
      port.send(
          address(meta.relayed()),
          PacketFrames.header(port.run, number, host, sequence),
          meta.write(),
          payload,
          bytes,
          (outcome, detail) -> queued.decrementAndGet(),
          true);
    }

    private Endpoint address(boolean relayed) {
      Endpoint direct = port.registered(host);
      if (direct == null && !relayed) {
        direct = endpointOf(host);
      }
      return direct == null ? coordinator : direct;
    }

    @Override
    public void after(long nanos, Runnable action) {
      port.after(nanos, action);
    }

    @Override
    public void failed() {
      calls.execute(() -> receiver.unreachable(host));
    }

    @Override
    public void greeted() {
      greetedBy(host);
    }

    @Override
    public void packet(Packet packet, Runnable seen) {
      deliver(host, packet, seen);
    }
  }
}
