package org.estafette.training.transport;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.estafette.algorithm.PeerId;
import org.estafette.channel.ChannelConfig;
import org.estafette.channel.ChannelListener;
import org.estafette.channel.ChannelStats;
import org.estafette.channel.DropReason;
import org.estafette.channel.Endpoint;
import org.estafette.channel.FrameHeader;
import org.estafette.channel.SendCallback;
import org.estafette.channel.SendOutcome;
import org.estafette.channel.TensorChannel;
import org.estafette.memory.Lease;
import org.estafette.memory.Precision;
import org.estafette.memory.SizedPools;
import org.estafette.memory.VectorPool;
import org.estafette.memory.WatchedLease;
import org.estafette.training.exchange.PortPlan;
import org.estafette.training.fault.FrameSender;
import org.estafette.training.fault.NodeFaults;
import org.jspecify.annotations.Nullable;

/**
 * Carries the frames of a member of the cluster: through Aeron or, to a guest of this node, through
 * its tunnel. Frames between a guest and another node, or between members that cannot reach each
 * other, are forwarded without being decoded.
 */
final class MemberCarrier implements Carrier, GuestRoutes {
  /** Guests' frames may take this much memory, or as many vectors as the node's own. */
  private static final long GUEST_BYTES = 512L << 20;

  private static final int MAX_GUEST_FRAMES = 2048;

  private final TunnelCounters counters = new TunnelCounters();
  private final Map<Long, Tunnel> tunnels = new ConcurrentHashMap<>();
  private final Map<Long, Endpoint> guestBySlot = new ConcurrentHashMap<>();
  private final ChannelListener port;
  private final boolean takesTurns;
  private final String advertised;
  private final TensorChannel channel;
  private final PeerPaths paths;
  private final long vectorBytes;
  private final @Nullable NodeFaults faults;

  /** Those who have sent from this node to itself, which they still can while it is isolated. */
  private final Set<Long> ownSenders = ConcurrentHashMap.newKeySet();

  /** For frames on a detour, most of which are far shorter than a vector. */
  private final SizedPools detours = new SizedPools();

  private final AtomicLong detouredBytes = new AtomicLong();

  /** Apart from the port's, so that slow links never keep a fast worker from a buffer. */
  private final VectorPool ofGuests;

  /** Starts at random, so that an address from before a restart names no guest of this process. */
  private final AtomicLong numbers = new AtomicLong(ThreadLocalRandom.current().nextLong(1L << 52));

  /**
   * @param length of a vector
   * @param faults null if the run allows none
   */
  MemberCarrier(
      ChannelConfig config,
      String advertised,
      ChannelListener port,
      PortPlan plan,
      long length,
      @Nullable NodeFaults faults) {
    this.faults = faults;
    this.port = port;
    this.advertised = advertised;
    this.takesTurns = plan.takesTurns();
    long fit = Math.min(MAX_GUEST_FRAMES, GUEST_BYTES / Math.max(1, Float.BYTES * length));
    this.ofGuests =
        VectorPool.bounded(
            "frames of guests", Precision.FLOAT32, length, Math.max(plan.capacity(), (int) fit));
    this.vectorBytes = Float.BYTES * length;
    this.channel = TensorChannel.open(config, new FromMembers());
    this.paths = new PeerPaths(channel, config);
  }

  PeerPaths paths() {
    return paths;
  }

  TensorChannel channel() {
    return channel;
  }

  @Override
  public Endpoint endpoint() {
    return channel.endpoint().advertised(advertised);
  }

  @Override
  public void send(
      Endpoint to, FrameHeader header, byte[] meta, Lease payload, long bytes, SendCallback done) {
    if (isGuestHere(to)) {
      toGuest(to, counters.frame(header, meta, payload, bytes, -1, done));
    } else if (isCutOff(to, header)) {
      payload.close();
      done.done(SendOutcome.SENT, ""); // A real sender does not notice the loss either.
    } else if (PacketFrames.is(header)) {
      channel.sendBeyondLimit(to.withGuest(0), header, meta, payload, bytes, done);
    } else if (paths.covers(to)) {
      paths.send(to.withGuest(0), header, meta, payload, bytes, done);
    } else {
      channel.send(to.withGuest(0), header, meta, payload, bytes, done);
    }
  }

  @Override
  public FrameSender damaging(long bit) {
    return (to, header, meta, payload, bytes, done) -> {
      if (isGuestHere(to)) {
        toGuest(to, counters.frame(header, meta, payload, bytes, bit, done));
      } else if (isCutOff(to, header)) {
        send(to, header, meta, payload, bytes, done);
      } else {
        channel.sendDamaged(to.withGuest(0), header, meta, payload, bytes, bit, done);
      }
    };
  }

  private boolean isCutOff(Endpoint to, FrameHeader header) {
    if (faults == null) {
      return false;
    }
    if (isHere(to)) {
      ownSenders.add(header.sender());
      return false;
    }
    return faults.isolated();
  }

  private boolean isGuestHere(Endpoint to) {
    return to.guest() != 0 && isHere(to);
  }

  private boolean isHere(Endpoint to) {
    Endpoint own = channel.endpoint();
    return to.sharesMemoryWith(own) && to.stream() == own.stream();
  }

  private void toGuest(Endpoint to, Frame frame) {
    Tunnel tunnel = tunnels.get(to.guest());
    if (tunnel == null) {
      frame.finish(SendOutcome.PEER_LOST, "the guest has left");
    } else {
      tunnel.send(frame);
    }
  }

  /** Not in shared memory, where a stream opens at once and may never be needed. */
  @Override
  public void connect(Endpoint peer) {
    if (!peer.sharesMemoryWith(channel.endpoint())) {
      channel.connect(peer.withGuest(0));
    }
  }

  @Override
  public void forget(Endpoint peer) {
    if (peer.guest() == 0) { // Otherwise the stream leads to the gateway, which is still there.
      paths.forget(peer);
      channel.forget(peer);
    }
  }

  @Override
  public Endpoint add(Tunnel tunnel) {
    long number = numbers.incrementAndGet();
    tunnels.put(number, tunnel);
    return endpoint().withGuest(number);
  }

  @Override
  public void route(int slot, Endpoint guest) {
    guestBySlot.put((long) slot, guest);
  }

  @Override
  public void unroute(int slot, Endpoint guest) {
    guestBySlot.remove((long) slot, guest);
  }

  @Override
  public void remove(Endpoint guest) {
    tunnels.remove(guest.guest());
  }

  @Override
  public ChannelListener listener(Function<FrameHeader, @Nullable Endpoint> destinations) {
    return counters.counting(
        new Forwarder(destinations) {
          @Override
          public @Nullable Lease lease(FrameHeader header, long bytes) {
            boolean inTurn = takesTurns && header.destination() == PeerId.SERVER.slot();
            return inTurn || PacketFrames.is(header)
                ? port.lease(header, bytes)
                : ofGuests.tryLease();
          }
        });
  }

  @Override
  public ChannelStats stats() {
    return counters.plus(channel.stats());
  }

  @Override
  public int leased() {
    return ofGuests.outstanding() + detours.leased();
  }

  @Override
  public int mostLeased() {
    return ofGuests.made();
  }

  @Override
  public void close() {
    paths.close();
    channel.close();
  }

  /** Also passes on the frames that take a {@link Detour}. Guests cannot ask for one. */
  private final class FromMembers extends Forwarder {
    FromMembers() {
      super(header -> guestBySlot.get(header.destination()));
    }

    @Override
    public @Nullable Lease lease(FrameHeader header, long bytes) {
      if (!Detour.is(header)) {
        return super.lease(header, bytes);
      }
      if (detouredBytes.get() >= GUEST_BYTES) {
        return null;
      }
      long room = Math.min(bytes, vectorBytes); // A lease that is too short refuses the frame.
      detouredBytes.addAndGet(room);
      return new WatchedLease(detours.leaseBytes(room), () -> detouredBytes.addAndGet(-room));
    }

    @Override
    public void received(FrameHeader header, ByteBuffer meta, @Nullable Lease payload, long bytes) {
      if (faults != null && faults.isolated() && !ownSenders.contains(header.sender())) {
        if (payload != null) {
          payload.close();
        }
        refused(header, DropReason.ABANDONED, "an injected fault isolates this node");
        return;
      }
      if (!Detour.is(header) || payload == null) {
        super.received(header, meta, payload, bytes);
        return;
      }
      try {
        Endpoint to = Detour.target(meta);
        byte[] copy = new byte[meta.remaining()];
        meta.get(copy);
        channel.sendBeyondLimit(
            to, Detour.original(header), copy, payload, bytes, SendCallback.IGNORE);
      } catch (IllegalArgumentException e) {
        payload.close();
        refused(header, DropReason.MALFORMED, String.valueOf(e.getMessage()));
      }
    }
  }

  /** Sends on the frames that are meant for another node, and gives the others to the port. */
  private class Forwarder extends ForwardingListener {
    private final Function<FrameHeader, @Nullable Endpoint> destinations;

    Forwarder(Function<FrameHeader, @Nullable Endpoint> destinations) {
      super(port);
      this.destinations = destinations;
    }

    @Override
    public @Nullable Lease lease(FrameHeader header, long bytes) {
      return destinations.apply(header) == null ? super.lease(header, bytes) : ofGuests.tryLease();
    }

    @Override
    public void received(FrameHeader header, ByteBuffer meta, @Nullable Lease payload, long bytes) {
      Endpoint to = destinations.apply(header);
      if (to == null || payload == null) {
        super.received(header, meta, payload, bytes);
        return;
      }
      byte[] copy = new byte[meta.remaining()];
      meta.get(copy);
      try {
        // Workers without a server expect that a neighbour's message may be lost.
        send(to, header, copy, payload, bytes, SendCallback.IGNORE);
      } catch (IllegalArgumentException e) {
        payload.close();
        super.refused(header, DropReason.MALFORMED, String.valueOf(e.getMessage()));
      }
    }
  }
}
