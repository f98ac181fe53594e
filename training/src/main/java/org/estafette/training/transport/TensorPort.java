package org.estafette.training.transport;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.estafette.algorithm.DirectShare;
import org.estafette.algorithm.GlobalModel;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.MergedPush;
import org.estafette.algorithm.NeighbourModel;
import org.estafette.algorithm.NeighbourShare;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PrefixLease;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.Update;
import org.estafette.channel.ChannelConfig;
import org.estafette.channel.ChannelListener;
import org.estafette.channel.ChannelStats;
import org.estafette.channel.DropReason;
import org.estafette.channel.Endpoint;
import org.estafette.channel.FrameHeader;
import org.estafette.channel.FrameKey;
import org.estafette.channel.SendCallback;
import org.estafette.channel.SendOutcome;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Lease;
import org.estafette.memory.PackedVector;
import org.estafette.memory.Precision;
import org.estafette.memory.SizedPools;
import org.estafette.memory.VectorPool;
import org.estafette.notice.Require;
import org.estafette.training.exchange.PortPlan;
import org.estafette.training.fault.FaultInjectingSender;
import org.estafette.training.fault.FrameSender;
import org.estafette.training.fault.NodeFaults;
import org.estafette.training.wire.Payloads;
import org.estafette.training.wire.UnreadableUpdateException;
import org.estafette.training.wire.UpdateCodec;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * A node's port for tensors: sends updates through its {@link Carrier}, and delivers incoming ones
 * to the participant that they are addressed to. All participants of a node share one port.
 */
public final class TensorPort implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TensorPort.class);

  /** Added to a worker's slot to address its evaluator; larger than any slot. */
  private static final int EVALUATOR_OFFSET = 1 << 30;

  /** Added to the slot of a subserver for the pushes of its workers. */
  private static final int SUBSERVER_OFFSET = 1 << 29;

  /** Added to the slot of a worker, or the server's, for the messages of a direct exchange. */
  private static final int DIRECT_OFFSET = 1 << 27;

  /** The most messages of a direct exchange that a node holds: many rounds of many members. */
  private static final int MOST_DIRECT = 4096;

  /** A vector of which a quarter still measures a link well. */
  private static final long MEASURABLE_BYTES = 4 << 20;

  /** How long after a model the control message may come that gives its worker a slot. */
  private static final Duration REGISTRATION_DELAY = Duration.ofSeconds(2);

  /** Small tensors that a node holds before their senders have to wait. */
  private static final int MOST_SMALL = 128;

  private final long run;
  private final Payloads payloads;
  private final VectorPool incoming;
  private final VectorPool outgoing;

  /** For what is sent to the server, if that takes turns. */
  private final VectorPool pushes;

  /** For pushes and answers that are far shorter than a vector. */
  private final SizedPools small = new SizedPools();

  private final SizedPools direct = new SizedPools();

  private record Way(long sender, long destination) {
    Way(FrameHeader header) {
      this(header.sender(), header.destination());
    }
  }

  /**
   * Those whose latest tensor could stay encoded. Any other may need a whole vector however short
   * it is, so it has to wait for one.
   */
  private final Set<Way> packed = ConcurrentHashMap.newKeySet();

  private final @Nullable PushTurns turns;
  private final boolean handsOver;
  private final Listener listener;
  private final Sinks sinks = new Sinks(REGISTRATION_DELAY);
  private final Traffic traffic = new Traffic();
  private final AtomicLong unreadable = new AtomicLong();
  private final AtomicLong pushBytes = new AtomicLong();
  private final AtomicLong answerBytes = new AtomicLong();
  private final AtomicLong serverBytes = new AtomicLong();
  private final Map<String, AtomicLong> warned = new ConcurrentHashMap<>();
  private final Carrier carrier;
  private final FrameSender sender;
  private final @Nullable NodeFaults activeFaults;
  private final PortHistory history = new PortHistory();
  private volatile @Nullable String lost;
  private volatile boolean ending;
  private volatile long lastSent;
  private volatile boolean hasSubserver;
  private final ServerLink link = new ServerLink(System::nanoTime);
  private final String keys;
  private final PacketPort packets;

  /**
   * Opens the channel.
   *
   * @param advertised {@code host:port} at which other nodes reach it; empty for the bound address
   * @param activeFaults faults to apply to sent updates; null if the run allows none
   * @param payloads unpacks incoming tensors
   * @param plan how it spends memory
   * @param lost called if the channel fails
   * @throws org.estafette.channel.ChannelException if it cannot be opened; the message says why
   */
  public TensorPort(
      ChannelConfig config,
      String advertised,
      @Nullable NodeFaults activeFaults,
      Payloads payloads,
      PortPlan plan,
      Consumer<String> lost) {
    this(
        config.run(),
        config.name(),
        config.key(),
        activeFaults,
        payloads,
        plan,
        lost,
        (port, here) ->
            new MemberCarrier(config, advertised, port, plan, payloads.length(), activeFaults));
    if (activeFaults != null) {
      member().channel().sharedMemoryFull(activeFaults::sharedMemoryFull);
    }
  }

  /**
   * Opens the port of a guest, which needs neither Aeron nor shared memory. Give the frames that
   * come from the gateway to {@link #fromGateway}.
   */
  public TensorPort(
      long run,
      String name,
      Tunnel gateway,
      @Nullable NodeFaults activeFaults,
      Payloads payloads,
      PortPlan plan) {
    this(
        run,
        name,
        null,
        activeFaults,
        payloads,
        plan,
        why -> {},
        (port, here) -> new GuestCarrier(gateway, port, here));
  }

  private TensorPort(
      long run,
      String name,
      @Nullable FrameKey key,
      @Nullable NodeFaults activeFaults,
      Payloads payloads,
      PortPlan plan,
      Consumer<String> lost,
      BiFunction<ChannelListener, LongPredicate, Carrier> open) {
    this.activeFaults = activeFaults;
    this.run = run;
    this.keys = key == null ? "" : key.fingerprint();
    this.payloads = payloads;
    long length = payloads.length();
    this.incoming =
        VectorPool.bounded("incoming updates", Precision.FLOAT32, length, plan.capacity())
            .keeping(plan.spares());
    this.outgoing =
        VectorPool.unbounded("outgoing updates", Precision.FLOAT32, length).keeping(plan.spares());
    this.pushes =
        VectorPool.bounded("incoming pushes", Precision.FLOAT32, length, plan.capacity())
            .keeping(Math.min(1, plan.spares()));
    this.turns = plan.takesTurns() ? new PushTurns(System::nanoTime, pushes::outstanding) : null;
    this.handsOver = plan.handsOver();
    this.packets = new PacketPort(run, new PacketWay());
    this.listener = new Listener(lost);
    this.carrier = open.apply(listener, slot -> sinks.get(slot) != null);
    this.sender =
        activeFaults == null
            ? carrier
            : new FaultInjectingSender(name, carrier, activeFaults, history, this::peerAt);
  }

  private PeerId peerAt(long address) {
    int host = PacketFrames.host(address);
    return host < 0
        ? new PeerId((int) (isDirect(address) ? address - DIRECT_OFFSET : address))
        : packets.peer(host);
  }

  /** Carries the packets of the hosts at this node. */
  public PacketPort packets() {
    return packets;
  }

  public boolean isGuest() {
    return carrier instanceof GuestCarrier;
  }

  /** Connects guests to this port, which must be that of a member. */
  public GuestRoutes guests() {
    return member();
  }

  /** Takes the frames that reach this port, which must be that of a guest. */
  public ChannelListener fromGateway() {
    return ((GuestCarrier) carrier).listener();
  }

  private MemberCarrier member() {
    return (MemberCarrier) carrier;
  }

  /** The longest payload of a frame with that header, which may be for a host. */
  public long maxPayloadBytes(FrameHeader header) {
    return PacketFrames.is(header) ? PacketFrames.MAX_BYTES : payloads.plainBytes();
  }

  /** The faults that are applied at this node; null if the run allows none. */
  public @Nullable NodeFaults activeFaults() {
    return activeFaults;
  }

  /** Whether an injected fault cuts this port's node off from all others. */
  public boolean isolated() {
    return activeFaults != null && activeFaults.isolated();
  }

  /** Ends the media driver as a crash would; false if this JVM runs none. */
  public boolean killDriver() {
    return carrier instanceof MemberCarrier member && member.channel().killDriver();
  }

  /** The address at which other nodes reach this one. */
  public Endpoint endpoint() {
    return carrier.endpoint();
  }

  /** Fingerprint of the key that authenticates frames; empty if there is none. */
  public String keys() {
    return keys;
  }

  /** The history of the updates that pass through this port. */
  public PortHistory history() {
    return history;
  }

  /** The bytes of the workers at this port. */
  public Traffic traffic() {
    return traffic;
  }

  /** The push encodings that this node can decode. */
  public List<String> readable() {
    return payloads.readable();
  }

  /** A vector for an update to be sent. */
  public Lease lease() {
    return outgoing.lease();
  }

  /** A copy in a vector for an update to be sent. */
  public Lease copyOf(FlatVector vector) {
    Lease copy = lease();
    copy.vector().copyFrom(vector);
    return copy;
  }

  /** Says whether the server at this node is handling an event, which may end in answers. */
  public void serverBusy(boolean busy) {
    if (turns != null) {
      turns.serverBusy(busy);
    }
  }

  /** The destination for models that a worker's process should evaluate. */
  public static PeerId evaluatorOf(PeerId worker) {
    return new PeerId(EVALUATOR_OFFSET + worker.slot());
  }

  /** The destination for the pushes of a subserver's workers. */
  public static PeerId serverOf(PeerId subserver) {
    return new PeerId(SUBSERVER_OFFSET + subserver.slot());
  }

  /**
   * The destination for a participant's {@linkplain DirectShare slices and orders}. These pass no
   * mailbox, and take only as much memory as they have bytes.
   */
  public static PeerId directOf(PeerId participant) {
    return new PeerId(DIRECT_OFFSET + participant.slot());
  }

  private static boolean isDirect(long destination) {
    return destination >= DIRECT_OFFSET + PeerId.SERVER.slot() && destination < 2L * DIRECT_OFFSET;
  }

  private static boolean isSubserver(long slot) {
    return slot == (int) slot && new PeerId((int) slot).isSubserver();
  }

  /**
   * Whether a frame is an answer that tells the speed of this port's link to its server. Those that
   * a subserver gives to the workers beside it do not.
   */
  private boolean measuresLink(FrameHeader header) {
    return header.sender() == PeerId.SERVER.slot()
        && !isDirect(header.destination())
        && (!hasSubserver || isSubserver(header.destination()));
  }

  /** Delivers updates for {@code peer} to {@code sink}, on the channel's or the sender's thread. */
  public void register(PeerId peer, Consumer<Update> sink) {
    sinks.register(peer.slot(), sink);
    if (peer.isSubserver()) {
      hasSubserver = true;
    }
  }

  public void unregister(PeerId peer, Consumer<Update> sink) {
    sinks.unregister(peer.slot(), sink);
  }

  /**
   * Sends an update, and takes over its lease. A receiver at this port may get that very vector, so
   * neither side may change it while the other holds it.
   *
   * @param failed called with the reason if the update could not be sent
   */
  public void send(Endpoint to, PeerId destination, Update update, Consumer<String> failed) {
    Header h = update.header();
    FrameHeader frame =
        new FrameHeader(run, h.sender().slot(), h.incarnation(), h.sequence(), destination.slot());
    byte[] head = UpdateCodec.write(update);
    history.sent(destination, update);
    traffic.sent(update);
    long bytes = Payloads.packedBytes(update);
    boolean plain = Payloads.isPlain(update);
    Lease payload = payloads.packCovered(update);
    if (h.sender().isServer()) {
      // Like the pushes that are counted, those of the main server only.
      answerBytes.addAndGet(!hasSubserver || destination.isSubserver() ? bytes : 0);
    } else if ((!hasSubserver || h.sender().isSubserver()) && !(update instanceof DirectShare)) {
      lastSent = bytes;
    }
    boolean local = to.equals(endpoint());
    if (handsOver && plain && local) {
      member().channel().countHandedOver(head.length + bytes);
      listener.received(frame, ByteBuffer.wrap(head), payload, bytes);
      return;
    }
    Transfer transfer = new Transfer(destination, local, h, payload, failed);
    try {
      sender.send(to, frame, head, payload, bytes, transfer);
    } catch (IllegalArgumentException e) {
      transfer.end();
      payload.close();
      history.notSent(destination, h, String.valueOf(e.getMessage()));
      failed.accept(String.valueOf(e.getMessage()));
    }
  }

  /**
   * Tells this port, which must be that of a member, where the coordinator is now. From then on it
   * checks its paths to other members, and goes through the coordinator where nothing arrives.
   */
  public void coordinatorAt(Endpoint coordinator) {
    member().paths().coordinatorAt(coordinator);
  }

  /**
   * For the {@code host:port} of each member that the usual packets do not reach, the size of those
   * that do; 0 if none do.
   */
  public Map<String, Integer> badPaths() {
    return member().paths().bad();
  }

  /** The bytes that have moved between this port and its server, in unfinished frames too. */
  public long serverBytes() {
    return serverBytes.get();
  }

  /** Frames waiting to be sent to a peer. */
  int queued(Endpoint peer) {
    return member().channel().queued(peer);
  }

  /** Prepares the way to a peer that will soon be sent something. */
  public void connect(Endpoint peer) {
    carrier.connect(peer);
  }

  public void forget(Endpoint peer) {
    carrier.forget(peer);
  }

  public ChannelStats stats() {
    return carrier.stats();
  }

  /**
   * Throughput of the link from that server, as last measured. Before that it is NaN if the link
   * may be slow and a compressed answer would measure it, and otherwise infinite.
   */
  public double bytesPerSecond(Endpoint server) {
    if (server.sharesMemoryWith(endpoint())) {
      // In shared memory, copying a vector costs less than compressing it, however long it took.
      return Double.POSITIVE_INFINITY;
    }
    double measured = link.bytesPerSecond();
    boolean open = Double.isInfinite(measured) && payloads.plainBytes() >= MEASURABLE_BYTES;
    return open ? Double.NaN : measured;
  }

  /**
   * Seconds that the link may need for one push and answer per worker at this port, assuming the
   * size of the last push, and that a push may have to wait for its turn at the server.
   */
  public double exchangeSeconds() {
    long frames = 2L * sinks.count(destination -> !isDirect(destination));
    return link.queuedSeconds()
        + link.secondsFor(frames * lastSent, frames * Float.BYTES * incoming.length());
  }

  /** Bytes of the tensors that have reached the server at this port. */
  public long pushBytes() {
    return pushBytes.get();
  }

  /** Bytes of the tensors that the server has sent from this port. */
  public long answerBytes() {
    return answerBytes.get();
  }

  /** Vectors in use, for received updates, for those to be sent, and for packets. */
  public int leased() {
    return incoming.outstanding()
        + pushes.outstanding()
        + outgoing.outstanding()
        + small.leased()
        + direct.leased()
        + carrier.leased()
        + packets.leased();
  }

  /** The sum of the most vectors that each of its pools has leased at once. */
  public int mostLeased() {
    return incoming.made() + pushes.made() + outgoing.made() + carrier.mostLeased();
  }

  /**
   * The node is about to close. A coordinator on the same machine may take its media driver away
   * first, which is then no error.
   */
  public void ending() {
    ending = true;
  }

  /** Why the channel failed; null while it works. */
  public @Nullable String lost() {
    return lost;
  }

  /** Number of updates that were unreadable or addressed to nobody at this node. */
  long unreadable() {
    return unreadable.get();
  }

  @Override
  public void close() {
    packets.close();
    if (sender instanceof FaultInjectingSender delaying) {
      delaying.close();
    }
    carrier.close();
    sinks.close();
    history.close();
  }

  private final class PacketWay implements PacketPort.Way {
    @Override
    public Endpoint endpoint() {
      return carrier.endpoint();
    }

    @Override
    public boolean handsOver() {
      return activeFaults == null;
    }

    @Override
    public void send(
        Endpoint to,
        FrameHeader header,
        byte[] meta,
        Lease payload,
        long bytes,
        SendCallback done,
        boolean own) {
      (own ? sender : carrier).send(to, header, meta, payload, bytes, done);
    }
  }

  /** Follows an update through the channel. */
  private final class Transfer implements SendCallback {
    private final PeerId destination;
    private final Header header;
    private final Consumer<String> failed;
    private final PushTurns.@Nullable Answer answer;
    private final boolean mayWait;

    Transfer(
        PeerId destination, boolean local, Header header, Lease payload, Consumer<String> failed) {
      this.destination = destination;
      this.header = header;
      this.failed = failed;
      // No push may wait for an answer to this port, which can be behind it in the same stream.
      this.answer =
          turns != null && header.sender().isServer() && !local
              ? turns.sending(payload.vector())
              : null;
      // A guest's link may well be slower towards the server than back, where it is measured.
      this.mayWait =
          destination.isServer()
              && (carrier instanceof GuestCarrier || PortPlan.large(payloads.plainBytes()));
      if (mayWait) {
        link.pushQueued();
      }
    }

    @Override
    public void progressed(int bytes) {
      serverBytes.addAndGet(destination.isServer() ? bytes : 0);
      if (turns != null && answer != null) {
        turns.progressed(answer, bytes);
      }
    }

    @Override
    public void done(SendOutcome outcome, String detail) {
      end();
      if (outcome != SendOutcome.SENT) {
        history.notSent(destination, header, outcome.sentence());
        failed.accept(outcome.sentence() + (detail.isEmpty() ? "" : ": " + detail));
      }
    }

    void end() {
      if (turns != null && answer != null) {
        turns.sent(answer);
      }
      if (mayWait) {
        link.pushLeft();
      }
    }
  }

  private final class Listener implements ChannelListener {
    private final Consumer<String> lost;

    Listener(Consumer<String> lost) {
      this.lost = lost;
    }

    @Override
    public @Nullable Lease lease(FrameHeader header, long payloadBytes) {
      if (PacketFrames.is(header)) {
        return packets.lease(payloadBytes);
      }
      if (isDirect(header.destination())) {
        // A vector that is too short refuses the frame.
        return direct.leased() < MOST_DIRECT
            ? direct.leaseBytes(Math.min(payloadBytes, payloads.plainBytes() / 2))
            : null;
      }
      if (isSmall(header, payloadBytes)) {
        // They need no turns, and a common round keeps those of all its workers.
        return small.leased() < Math.max(MOST_SMALL, incoming.capacity())
            ? small.leaseBytes(payloadBytes)
            : null;
      }
      if (turns == null || header.destination() != PeerId.SERVER.slot()) {
        return incoming.tryLease();
      }
      return pushes.outstanding() < pushes.capacity() && turns.admit(header)
          ? pushes.lease()
          : null;
    }

    private boolean isSmall(FrameHeader header, long payloadBytes) {
      return packed.contains(new Way(header))
          && PackedVector.isSmall(payloadBytes, payloads.length());
    }

    @Override
    public boolean waitsForTurn(FrameHeader header) {
      return turns != null && turns.waits(header);
    }

    @Override
    public void progressed(FrameHeader header, int bytes) {
      serverBytes.addAndGet(header.sender() == PeerId.SERVER.slot() ? bytes : 0);
      if (turns != null) {
        turns.progressed(header, bytes);
      }
    }

    private void ended(@Nullable FrameHeader header) {
      if (turns != null && header != null) {
        turns.ended(header);
      }
    }

    @Override
    public void measured(FrameHeader header, long bytes, long nanos) {
      if (measuresLink(header)) {
        link.measured(bytes, nanos);
      }
    }

    @Override
    public void arriving(FrameHeader header) {
      if (measuresLink(header)) {
        link.arriving();
      }
    }

    @Override
    public void received(
        FrameHeader header, ByteBuffer meta, @Nullable Lease payload, long payloadBytes) {
      if (PacketFrames.is(header)) {
        packets.received(header, meta, payload, payloadBytes);
        return;
      }
      ended(header);
      if (payload == null) {
        drop(header.sender(), "it has no tensor");
        return;
      }
      Consumer<Update> sink = sinks.get(header.destination());
      if (sink == null) {
        long slot = header.destination();
        long from = header.sender();
        Runnable dropped = () -> drop(from, "this node has no participant in slot " + slot);
        if (slot < EVALUATOR_OFFSET) { // A worker asks again for what it has missed.
          payload.close();
          history.undelivered(header);
          dropped.run();
          return;
        }
        sink = update -> sinks.deliverSoon(slot, update, dropped);
      }
      Lease owned = payload;
      try {
        UpdateCodec.Read read = UpdateCodec.read(meta, payload);
        Update update = read.update();
        Header own = update.header();
        Require.state(
            own.sender().slot() == header.sender()
                && own.incarnation() == header.incarnation()
                && own.run() == run,
            "its sender or run differs from the frame's");
        if (isDirect(header.destination())) {
          deliverDirect(header, update, payloadBytes, sink);
          return;
        }
        check(
            update,
            header.destination() == PeerId.SERVER.slot()
                || isSubserver(header.destination() - SUBSERVER_OFFSET));
        update = payloads.view(read, payloadBytes, outgoing::lease);
        if (update != null) {
          packed.add(new Way(header));
        } else {
          packed.remove(new Way(header));
          owned = inWholeVector(payload, payloadBytes);
          synchronized (payloads) { // Each guest's frames arrive on a thread of their own.
            update = payloads.unpack(UpdateCodec.read(meta, owned), payloadBytes);
          }
        }
        if (header.destination() == PeerId.SERVER.slot()) {
          pushBytes.addAndGet(payloadBytes);
        }
        history.received(header.destination(), update);
        traffic.received((int) header.destination() & ~EVALUATOR_OFFSET, payloadBytes);
        sink.accept(update);
      } catch (UnreadableUpdateException | IllegalStateException e) {
        owned.close();
        drop(header.sender(), String.valueOf(e.getMessage()));
      }
    }

    private void deliverDirect(
        FrameHeader frame, Update update, long bytes, Consumer<Update> sink) {
      if (!(update instanceof DirectShare share)) {
        throw new IllegalStateException(
            update.getClass().getSimpleName() + " (expected a message of a direct exchange)");
      }
      int slot = (int) (frame.destination() - DIRECT_OFFSET);
      pushBytes.addAndGet(slot == PeerId.SERVER.slot() ? bytes : 0);
      traffic.received(slot, bytes);
      sink.accept(
          new DirectShare(share.header(), new PrefixLease(share.bytes(), bytes / Float.BYTES)));
    }

    /** Takes over a lease, and returns one whose vector has room for the decoded tensor. */
    private Lease inWholeVector(Lease payload, long bytes) {
      if (payload.values().length() == payloads.length()) {
        return payload;
      }
      try (payload) {
        Lease whole = outgoing.lease();
        MemorySegment from = ((Float32Vector) payload.vector()).segment();
        MemorySegment.copy(from, 0, ((Float32Vector) whole.vector()).segment(), 0, bytes);
        return whole;
      }
    }

    private static void check(Update update, boolean toServer) {
      boolean fromServer = update.header().sender().isServer();
      boolean fits =
          switch (update) {
            case PseudoGradient p -> toServer && !fromServer;
            case GlobalModel m -> !toServer && fromServer;
            // Workers send their models to the run actor, too, on request.
            case NeighbourModel m -> !fromServer;
            case NeighbourShare s -> !toServer && !fromServer;
            case MergedPush _, DirectShare _ -> false;
          };
      if (!fits) {
        throw new IllegalStateException(
            update.getClass().getSimpleName()
                + " from "
                + update.header().sender()
                + (toServer ? " to the server" : " to a worker")
                + " (expected pushes and worker models at the server, global models and neighbours'"
                + " messages at a worker)");
      }
    }

    private void drop(long sender, String why) {
      unreadable.incrementAndGet();
      warn("unreadable", "update from {} dropped: {}", sender, why);
    }

    @Override
    public void refused(@Nullable FrameHeader header, DropReason reason, String detail) {
      ended(header);
      String seen = detail.isEmpty() ? reason.sentence() : reason.sentence() + " (" + detail + ")";
      warn(reason.name(), "frame {} refused: {}", String.valueOf(header), seen);
    }

    /**
     * Logs the 1st, 2nd, 4th, 8th … warning of a kind, so that a faulty peer cannot fill the disk.
     */
    private void warn(String kind, String format, Object what, String why) {
      long times = warned.computeIfAbsent(kind, k -> new AtomicLong()).incrementAndGet();
      if (Long.bitCount(times) == 1) {
        LOG.warn(format + "{}", what, why, times == 1 ? "" : "; " + times + " of this kind so far");
      }
    }

    @Override
    public void peerLost(Endpoint peer, String why) {
      LOG.info("tensor link to {} closed: {}", peer, why);
    }

    @Override
    public void channelLost(String why, @Nullable Throwable cause) {
      TensorPort.this.lost = why;
      LOG.atLevel(ending ? Level.INFO : Level.ERROR)
          .setCause(cause)
          .log("the tensor channel ended: {}", why);
      lost.accept(why);
    }
  }
}
