package org.estafette.training.transport;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.estafette.algorithm.PacketSender;
import org.estafette.algorithm.PeerId;
import org.estafette.channel.Endpoint;
import org.estafette.channel.FrameHeader;
import org.estafette.channel.SendCallback;
import org.estafette.channel.SendOutcome;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Lease;
import org.estafette.memory.SizedPools;
import org.estafette.training.transport.PacketFrames.Meta;
import org.jspecify.annotations.Nullable;

/**
 * The part of a node's {@link TensorPort} that carries packets between hosts. Each host at the node
 * has a {@link PacketEnd} here. At the coordinator it also forwards the frames of hosts that cannot
 * reach each other. Thread-safe.
 *
 * <p>Two members send directly, or through the coordinator after 3 s without an answer. After 90 s
 * without one either way, the sender counts as lost. Packets of up to 256 MiB travel in
 * acknowledged frames of 128 KiB. A sender waits while the receiver holds 512 MiB of its packets,
 * or the receiver's node 2 GiB in all.
 */
public final class PacketPort {
  /** The payload of a frame that has none. */
  static final Lease EMPTY = Lease.unpooled(Float32Vector.allocate(1));

  /** How fault plans know a host that counts as no worker: by a name that none of them uses. */
  private static final PeerId NAMELESS = PeerId.worker(Integer.MAX_VALUE);

  final long run;
  final Patience patience;
  final SizedPools pools = new SizedPools();

  /** For the packets that have arrived, until their receivers close them. */
  final MemoryBudget received;

  /** For the frames that wait to be forwarded, by their receiver. */
  final MemoryBudget forwarded = new MemoryBudget(1 << 20, 16 << 20, 256 << 20);

  private final Way way;
  private final Map<Integer, PacketEnd> ends = new ConcurrentHashMap<>();
  private final ScheduledThreadPoolExecutor timers;

  /** How frames leave the node. */
  interface Way {
    Endpoint endpoint();

    /** Whether hosts at this node may skip the frames, on which faults act. */
    boolean handsOver();

    /**
     * @param own false for a frame that is forwarded, and has met its faults already
     * @throws IllegalArgumentException if that address cannot be reached; the caller keeps the
     *     payload
     */
    void send(
        Endpoint to,
        FrameHeader header,
        byte[] meta,
        Lease payload,
        long bytes,
        SendCallback done,
        boolean own);
  }

  /**
   * How long a link may be without an answer, apart from four of its round trips.
   *
   * @param relay before its frames go through the coordinator
   * @param giveUp before it is reported; longer than the cluster needs to notice a dead node
   */
  record Patience(Duration relay, Duration giveUp) {
    static final Patience DEFAULT = new Patience(Duration.ofSeconds(3), Duration.ofSeconds(90));
  }

  PacketPort(long run, Way way) {
    this(run, way, Patience.DEFAULT, new MemoryBudget(4 << 20, 512 << 20, 2L << 30));
  }

  PacketPort(long run, Way way, Patience patience, MemoryBudget received) {
    this.run = run;
    this.way = way;
    this.patience = patience;
    this.received = received;
    this.timers =
        new ScheduledThreadPoolExecutor(
            1,
            Thread.ofPlatform().name("estafette-packets").daemon().factory(),
            new ThreadPoolExecutor.DiscardPolicy());
  }

  /** The end of a newly numbered host. {@code calls} runs the receiver's methods one at a time. */
  public PacketEnd host(
      int number, Endpoint coordinator, Executor calls, PacketEnd.Receiver receiver) {
    return new PacketEnd(this, number, coordinator, calls, receiver);
  }

  /** The end of the coordinator, whose run actor is at this node. */
  public PacketEnd coordinator(Executor calls, PacketEnd.Receiver receiver) {
    return host(PacketSender.COORDINATOR, way.endpoint(), calls, receiver);
  }

  void attach(int number, PacketEnd end) {
    ends.put(number, end);
  }

  void detach(int number, PacketEnd end) {
    ends.remove(number, end);
  }

  /** The end to which packets for that host can be handed; null if they travel as frames. */
  @Nullable PacketEnd beside(int host) {
    return way.handsOver() ? ends.get(host) : null;
  }

  /** The address of a host, if the coordinator is at this node and knows it. */
  @Nullable Endpoint registered(int host) {
    PacketEnd coordinator = ends.get(PacketSender.COORDINATOR);
    return coordinator == null ? null : coordinator.endpointOf(host);
  }

  /** The name under which fault plans know a host. */
  PeerId peer(int host) {
    for (PacketEnd end : ends.values()) {
      PeerId worker = end.workerOf(host);
      if (worker != null) {
        return worker;
      }
    }
    return host == PacketSender.COORDINATOR ? PeerId.SERVER : NAMELESS;
  }

  void after(long nanos, Runnable action) {
    var _ = timers.schedule(action, nanos, TimeUnit.NANOSECONDS);
  }

  /** Sends a frame or loses it, and takes over its payload. */
  void send(
      Endpoint to,
      FrameHeader header,
      byte[] meta,
      Lease payload,
      long bytes,
      SendCallback done,
      boolean own) {
    try {
      way.send(to, header, meta, payload, bytes, done, own);
    } catch (IllegalArgumentException e) {
      payload.close();
      done.done(SendOutcome.NO_STREAM, String.valueOf(e.getMessage()));
    }
  }

  /** A vector for a frame that arrives; too short if the frame is too long, which refuses it. */
  Lease lease(long bytes) {
    return bytes == 0 ? EMPTY : pools.leaseBytes(Math.min(bytes, PacketFrames.MAX_BYTES));
  }

  /** Takes over a frame. Its sender repeats it if it is dropped. */
  void received(FrameHeader header, ByteBuffer metadata, @Nullable Lease lease, long bytes) {
    Lease payload = lease == null ? EMPTY : lease;
    Meta meta = Meta.read(metadata);
    int from = PacketFrames.host(header.sender());
    int to = PacketFrames.host(header.destination());
    PacketEnd end = ends.get(to);
    if (meta == null || from < 0) {
      payload.close();
    } else if (end != null) {
      end.received(from, header.sequence(), meta, payload, bytes);
    } else {
      forward(header, meta.write(), payload, bytes);
    }
  }

  private void forward(FrameHeader header, byte[] meta, Lease payload, long bytes) {
    int host = PacketFrames.host(header.destination());
    PacketEnd coordinator = ends.get(PacketSender.COORDINATOR);
    Endpoint to = registered(host);
    MemoryBudget.Account queue = coordinator == null ? null : coordinator.forwardedTo(host);
    long cost = PacketFrames.MAX_META_BYTES + bytes;
    if (to == null
        || to.equals(way.endpoint())
        || registered(PacketFrames.host(header.sender())) == null
        || queue == null
        || !queue.take(cost)) {
      payload.close();
    } else {
      send(to, header, meta, payload, bytes, (outcome, detail) -> queue.giveBack(cost), false);
    }
  }

  /** Vectors in use. */
  int leased() {
    return pools.leased();
  }

  void close() {
    ends.values().forEach(PacketEnd::close);
    timers.shutdownNow();
  }
}
