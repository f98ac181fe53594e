package org.estafette.training.transport;

import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.estafette.channel.ChannelConfig;
import org.estafette.channel.Endpoint;
import org.estafette.channel.FrameHeader;
import org.estafette.channel.PacketProbe;
import org.estafette.channel.SendCallback;
import org.estafette.channel.SendOutcome;
import org.estafette.channel.TensorChannel;
import org.estafette.memory.Lease;
import org.estafette.memory.WatchedLease;
import org.jspecify.annotations.Nullable;

/**
 * Sends a member's frames to other members on paths that work. It keeps probing each path that is
 * in use. If large packets vanish there, frames travel in smaller ones, and while nothing arrives,
 * they take a {@link Detour} through the coordinator. Thread-safe.
 */
final class PeerPaths {
  private static final Duration SHORTEST_PAUSE = Duration.ofSeconds(2);

  /** With this pause, the probes of any number of paths take 30 kbit/s at most. */
  private static final Duration PAUSE_PER_PATH = Duration.ofMillis(500);

  /** A path that has had no frame for so long is probed only when the next one comes. */
  private static final Duration UNUSED = Duration.ofMinutes(2);

  private final TensorChannel channel;
  private final ChannelConfig config;
  private final Map<Endpoint, Watched> paths = new ConcurrentHashMap<>();

  /** Null at the coordinator itself. */
  private volatile @Nullable Endpoint coordinator;

  private volatile boolean closed;

  /**
   * @param detoured the frames on their way to the coordinator, which must not keep pushes out of
   *     the queue there
   */
  private record Watched(PeerPath path, Thread prober, AtomicInteger detoured, AtomicLong usedAt) {}

  PeerPaths(TensorChannel channel, ChannelConfig config) {
    this.channel = channel;
    this.config = config;
  }

  void coordinatorAt(Endpoint endpoint) {
    coordinator = endpoint;
  }

  /** Whether the frames for that peer are this object's to send. */
  boolean covers(Endpoint peer) {
    Endpoint hub = coordinator;
    return hub != null
        && !closed
        && peer.udp() != null
        && !peer.udp().equals(hub.udp())
        && !peer.sharesMemoryWith(channel.endpoint());
  }

  void send(
      Endpoint to, FrameHeader header, byte[] meta, Lease payload, long bytes, SendCallback done) {
    Watched watched = paths.computeIfAbsent(to, this::watch);
    watched.usedAt().set(System.nanoTime());
    watched
        .path()
        .send(packets -> {
          Lease held = payload;
          try {
            if (packets == PeerPath.GONE) {
              drop(held, done, SendOutcome.FORGOTTEN, "");
            } else if (packets != PeerPath.CUT) {
              channel.send(withPackets(to, packets), header, meta, held, bytes, done);
            } else if (watched.detoured().get() >= config.queueFrames()) {
              drop(held, done, SendOutcome.QUEUE_FULL, "on the way through the coordinator");
            } else {
              watched.detoured().incrementAndGet();
              held = new WatchedLease(payload, watched.detoured()::decrementAndGet);
              channel.sendBeyondLimit(
                  Objects.requireNonNull(coordinator),
                  Detour.header(header),
                  Detour.meta(to, meta),
                  held,
                  bytes,
                  done);
            }
          } catch (IllegalArgumentException e) {
            drop(held, done, SendOutcome.NO_STREAM, String.valueOf(e.getMessage()));
          }
        });
  }

  private static void drop(Lease payload, SendCallback done, SendOutcome why, String detail) {
    payload.close();
    done.done(why, detail);
  }

  private int usualPackets(Endpoint to) {
    return to.mtu() == 0 ? config.udpMtu() : Math.min(to.mtu(), config.udpMtu());
  }

  private Endpoint withPackets(Endpoint to, int size) {
    return size == usualPackets(to)
        ? to
        : new Endpoint(to.host(), to.directory(), to.stream(), to.udp(), size, 0, to.term());
  }

  private Watched watch(Endpoint peer) {
    PeerPath path = new PeerPath(usualPackets(peer));
    AtomicLong usedAt = new AtomicLong(System.nanoTime());
    Thread prober =
        Thread.ofVirtual().name("estafette-path").start(() -> probe(peer, path, usedAt));
    return new Watched(path, prober, new AtomicInteger(), usedAt);
  }

  private void probe(Endpoint peer, PeerPath path, AtomicLong usedAt) {
    String udp = Objects.requireNonNull(peer.udp());
    try {
      // A peer is no longer covered once it has taken over the run.
      do {
        int before = path.size();
        path.check((size, patience) ->
            PacketProbe.of(Endpoint.resolve(udp), config.run(), patience).preferring(size));
        if (path.size() < before) {
          channel.forget(withPackets(peer, before)); // That stream is stuck at its first loss.
        }
        Thread.sleep(Math.max(SHORTEST_PAUSE.toMillis(), paths.size() * PAUSE_PER_PATH.toMillis()));
      } while (covers(peer) && System.nanoTime() - usedAt.get() < UNUSED.toNanos());
      paths.computeIfPresent(peer, (_, watched) -> watched.path() == path ? null : watched);
    } catch (InterruptedException e) {
      // The peer is gone.
    }
  }

  /** For each {@code host:port} with a bad path, the size of the packets that get there, or 0. */
  Map<String, Integer> bad() {
    return paths.entrySet().stream()
        .filter(e -> covers(e.getKey()) && e.getValue().path().isBad())
        .collect(
            Collectors.toMap(
                e -> Objects.requireNonNull(e.getKey().udp()),
                e -> e.getValue().path().packets(),
                Math::min));
  }

  void forget(Endpoint peer) {
    Watched watched = paths.remove(peer);
    if (watched != null) {
      watched.path().end();
      watched.prober().interrupt();
      channel.forget(withPackets(peer, watched.path().size()));
    }
  }

  void close() {
    closed = true;
    paths.keySet().forEach(this::forget);
  }
}
