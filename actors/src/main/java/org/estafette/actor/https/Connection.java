package org.estafette.actor.https;

import java.net.InetAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** One TCP connection to the port, which carries one request. Thread-safe. */
final class Connection {
  private static final long GRACE = Duration.ofSeconds(2).toNanos();

  private final InetAddress address;
  private final LongSupplier clock;
  private final long opened;
  private final AtomicBoolean requested = new AtomicBoolean();
  private final CompletableFuture<String> aborted = new CompletableFuture<>();
  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
  private volatile long active;
  private volatile boolean spoke;
  private volatile boolean refused;
  private volatile @Nullable String invitation;
  private volatile @Nullable Consumer<String> closeSocket;
  private long receivedWaiting;
  private @Nullable Long uninvitedAt;

  /**
   * @param clock in nanoseconds
   */
  Connection(InetAddress address, LongSupplier clock) {
    this.address = address;
    this.clock = clock;
    this.opened = clock.getAsLong();
    this.active = opened;
  }

  InetAddress address() {
    return address;
  }

  long opened() {
    return opened;
  }

  /** When bytes moved last. */
  long active() {
    return active;
  }

  boolean hasSpoken() {
    return spoke;
  }

  /** The id of the invitation that admitted it; null while it waits. */
  @Nullable String invitation() {
    return invitation;
  }

  void admit(String id) {
    invitation = id;
  }

  void refuse() {
    refused = true;
  }

  /** Whether it got as far as a request, which had no valid invitation. */
  boolean wasRefused() {
    return refused;
  }

  boolean takeRequest() {
    return !requested.getAndSet(true);
  }

  /** Called by the connection's stream only. */
  void received(int bytes) {
    spoke = true;
    active = clock.getAsLong();
    if (invitation == null) {
      receivedWaiting += bytes;
      if (receivedWaiting > PortLimits.WAITING_BYTES) {
        abort("too much was sent without an invitation");
      }
    }
  }

  void sent() {
    active = clock.getAsLong();
  }

  /** It has become a WebSocket, which is closed with this and a reason. */
  void upgraded(Consumer<String> close) {
    closeSocket = close;
  }

  /**
   * Its invitation has ended. The owner of a WebSocket gets a moment to tell the node so itself.
   * Called by one thread only.
   */
  void uninvited() {
    long now = clock.getAsLong();
    if (uninvitedAt == null) {
      uninvitedAt = now;
    }
    if (closeSocket == null || now - uninvitedAt >= GRACE) {
      close("its invitation has expired or was revoked");
    }
  }

  /** Ends it, but lets a WebSocket deliver what was sent. */
  void close(String reason) {
    Consumer<String> carried = closeSocket;
    if (carried == null) {
      abort(reason);
    } else {
      carried.accept(reason);
    }
  }

  void abort(String reason) {
    aborted.complete(reason);
  }

  CompletableFuture<String> aborted() {
    return aborted;
  }

  /** To be completed when the TCP connection is gone. */
  CompletableFuture<Boolean> ended() {
    return ended;
  }
}
