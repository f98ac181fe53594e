package org.estafette.actor.gateway;

import java.net.ProtocolException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.estafette.actor.https.MessageSocket;
import org.estafette.actor.protocol.HostMessage;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.algorithm.PeerId;
import org.estafette.channel.ChannelListener;
import org.estafette.channel.Endpoint;
import org.estafette.channel.FrameHeader;
import org.estafette.training.transport.GuestRoutes;
import org.estafette.training.transport.PacketFrames;
import org.jspecify.annotations.Nullable;

/**
 * The gateway's end of one guest's link. It keeps a {@link StandIn} for each of the guest's
 * workers, and lets the guest speak for these alone, and only to the run's actor and the live
 * workers. {@link GuestHosts} does the same for its hosts.
 */
final class GuestSession implements SocketLink.Side {
  static final int MAX_WORKERS = 256;
  private static final int FRAMES_PER_WORKER = 16;

  /** After about this many silent ticks, a member would be unreachable too. */
  private static final int UNREACHABLE_TICKS = 4;

  private final Gateway.Host host;
  private final String node;
  private final long instance;
  private final String invitation;
  private final SocketLink link;
  private final Endpoint endpoint;
  private final ChannelListener frames;
  private final GuestHosts hosts;
  private final Map<Integer, StandIn> standIns = new ConcurrentHashMap<>();

  /** The live workers of a run without a server, by slot. */
  private volatile Map<Integer, WorkerMessage.Address> peers = Map.of();

  private long peersGeneration = -1;
  private boolean over;
  private boolean unreachable;
  private boolean failureReported;

  /**
   * @param invitation the id of the invitation that the guest has shown
   */
  GuestSession(
      Gateway.Host host,
      LinkMessage.Hello hello,
      String invitation,
      MessageSocket control,
      MessageSocket bulk,
      Duration tick) {
    this.host = host;
    this.node = hello.node();
    this.instance = hello.instance();
    this.invitation = invitation;
    this.link = new SocketLink(this, control, bulk, tick);
    GuestRoutes routes = host.port().guests();
    this.endpoint = routes.add(link);
    this.frames = routes.listener(this::destination);
    this.hosts = new GuestHosts(host, endpoint, link::tell);
  }

  void start() {
    link.ended().thenAccept(this::ended);
    link.start("guest-" + node);
  }

  String invitation() {
    return invitation;
  }

  SocketLink link() {
    return link;
  }

  /**
   * Whether a guest with this one's key is the same node: its process has dialed again, or has
   * fallen silent and was started anew. Anybody may know the key, so that proves nothing.
   */
  boolean givesWayTo(LinkMessage.Hello next, String itsInvitation) {
    return next.instance() == instance
        || (itsInvitation.equals(invitation) && link.silentTicks() > GuestLink.SUSPICIOUS_TICKS);
  }

  /** Ends this session for a new one that it {@link #givesWayTo}. */
  void giveWayTo(GuestSession next) {
    String replaced = WorkerMessage.Replaced.explain(node);
    String why =
        instance != next.instance
            ? replaced
            : "it has dialed again, as after sleep or a new address";
    // A guest that dials again has left its old link, and never reads this.
    link.finish(new LinkMessage.Refused(replaced, true), why);
    ended(why);
  }

  /** Takes the guest's workers out of the run at once, and tells it why. */
  void refuse(String reason, boolean permanent) {
    link.finish(new LinkMessage.Refused(reason, permanent), reason);
    ended(reason);
  }

  @Override
  public ControlCodec incoming() {
    return ControlCodec.FROM_GUEST;
  }

  @Override
  public ControlCodec outgoing() {
    return ControlCodec.FROM_GATEWAY;
  }

  @Override
  public int maxFrames() {
    return FRAMES_PER_WORKER * Math.max(1, standIns.size());
  }

  @Override
  public void tick() {
    OldGarbage.collectIfLarge();
    reviewSilence();
    if (!host.valid(invitation)) {
      refuse(revoked(invitation), true);
    }
  }

  private synchronized void reviewSilence() {
    boolean silent = link.silentTicks() > UNREACHABLE_TICKS;
    if (!over && silent != unreachable) {
      unreachable = silent;
      host.reachability("node " + node + (silent ? " cannot be reached" : " can be reached again"));
    }
  }

  static String revoked(String invitation) {
    return "invitation " + invitation + " has expired or was revoked";
  }

  @Override
  public synchronized void received(Envelope envelope) throws ProtocolException {
    if (over) {
      return;
    }
    switch (envelope.message()) {
      case LinkMessage.Enrol m -> enrol(envelope.worker(), m);
      case LinkMessage.EnrolHost m -> {
        if (claims(m.key(), "host") && !hosts.enrol(envelope.worker(), m)) {
          refuse(
              "it has more than " + GuestHosts.MAX_HOSTS + " hosts (expected fewer for a guest)",
              true);
        }
      }
      case HostMessage.FromHost m -> {
        if (hosts.has(m.host())) {
          host.tell(m);
        }
      }
      case LinkMessage.WorkerEnded m -> {
        stop(standIns.remove(envelope.worker()));
        hosts.ended(envelope.worker());
      }
      case LinkMessage.ToNeighbour m -> {
        WorkerMessage.Address to = peers.get(m.slot());
        if (to != null && speaksFor(Sender.of(m.pull()))) {
          to.actor().tell(m.pull());
        }
      }
      case LinkMessage.Leaving m -> link.end("its node has left");
      case ServerMessage.NodeFailed m -> {
        if (!failureReported) {
          failureReported = true;
          String key = Gateway.isKeyOf(node, m.key()) ? m.key() : node;
          host.tell(new ServerMessage.NodeFailed(key, m.host(), m.reason(), m.forGood()));
        }
      }
      case ServerMessage m -> {
        // No offence otherwise: after a new link, a worker speaks before it has registered again.
        if (speaksFor(Sender.of(m))) {
          host.tell(m);
        }
      }
      default -> throw new ProtocolException("it greets a second time");
    }
  }

  /** Returns false if the guest has been refused for that key. */
  private boolean claims(String key, String whose) throws ProtocolException {
    if (!Gateway.isKeyOf(node, key)) {
      throw new ProtocolException("a " + whose + "'s key is not that of its node");
    }
    LinkMessage.Refused refusal = host.claim(key, invitation);
    if (refusal != null) {
      refuse(refusal.reason(), refusal.permanent());
    }
    return refusal == null;
  }

  private void enrol(int worker, LinkMessage.Enrol m) throws ProtocolException {
    if (!claims(m.key(), "worker")) {
      return;
    }
    StandIn standIn = standIns.get(worker);
    if (standIn == null) {
      if (standIns.size() >= MAX_WORKERS) {
        refuse("it has more than " + MAX_WORKERS + " workers (expected fewer for a guest)", true);
        return;
      }
      standIn = host.standIn(m.key(), (from, message) -> forward(worker, from, message));
      if (standIn == null) {
        refuse("the run has no room for more workers of guests", false);
        return;
      }
      standIns.put(worker, standIn);
    }
    host.tell(
        new ServerMessage.Register(
            standIn.key(), standIn.actor(), endpoint, m.wantsModel(), m.facts(), null));
  }

  private boolean speaksFor(Sender sender) {
    return standIns.values().stream().anyMatch(s -> s.is(sender));
  }

  @Override
  public @Nullable ChannelListener of(FrameHeader header, long bytes) throws ProtocolException {
    long most = host.port().maxPayloadBytes(header);
    if (bytes > most) {
      throw new ProtocolException(
          "a frame has " + bytes + " bytes (expected at most " + most + ")");
    }
    if (PacketFrames.is(header)) {
      // The port drops it unless its destination is live.
      return header.run() == host.run() && hosts.has(PacketFrames.host(header.sender()))
          ? frames
          : null;
    }
    boolean known = header.destination() == PeerId.SERVER.slot() || destination(header) != null;
    return header.run() == host.run() && known && speaksFor(Sender.of(header)) ? frames : null;
  }

  /** The run's actor has given this address; the guest names only a slot. */
  private @Nullable Endpoint destination(FrameHeader header) {
    int slot = (int) header.destination();
    WorkerMessage.Address to = slot == header.destination() ? peers.get(slot) : null;
    return to == null ? null : to.endpoint();
  }

  private synchronized void forward(int worker, StandIn from, WorkerMessage message) {
    if (standIns.get(worker) != from) {
      return;
    }
    Sender registered = Sender.registeredBy(message);
    if (registered != null) {
      from.registered(registered);
      host.port().guests().route((int) registered.slot(), endpoint);
    } else if (message instanceof WorkerMessage.Replaced) {
      unregister(from);
    }
    if (message instanceof WorkerMessage.LiveWorkers live) {
      link.tell(new Envelope(worker, withoutAddresses(live)));
    } else if (outgoing().carries(message)) {
      link.tell(new Envelope(worker, message));
    }
  }

  private LinkMessage.Peers withoutAddresses(WorkerMessage.LiveWorkers m) {
    if (m.generation() > peersGeneration) {
      peersGeneration = m.generation();
      peers = m.live().stream().collect(Collectors.toMap(WorkerMessage.Address::slot, a -> a));
    }
    return new LinkMessage.Peers(
        m.generation(),
        m.live().stream().map(a -> new LinkMessage.Peer(a.slot(), a.incarnation())).toList());
  }

  private synchronized void ended(String why) {
    if (unreachable && !over) {
      host.reachability("node " + node + " was removed as unreachable");
    }
    over = true;
    for (StandIn standIn : standIns.values()) {
      Sender as = standIn.registered();
      if (as != null) {
        host.tell(new ServerMessage.Deregister((int) as.slot(), (int) as.incarnation(), why));
      }
      stop(standIn);
    }
    standIns.clear();
    hosts.lost(why);
    host.port().guests().remove(endpoint);
  }

  private void stop(@Nullable StandIn standIn) {
    if (standIn == null) {
      return;
    }
    unregister(standIn);
    standIn.stop();
    host.stopped();
  }

  private void unregister(StandIn standIn) {
    Sender as = standIn.registered();
    if (as != null) {
      host.port().guests().unroute((int) as.slot(), endpoint);
      standIn.registered(null);
    }
  }
}
