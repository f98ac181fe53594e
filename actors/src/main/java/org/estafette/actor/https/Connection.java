package org.estafette.actor.https;

import java.net.InetAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** One TCP connection to the port, which carries one request. Thread-safe. */
final class Connection {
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
  private volatile @Nullable MessageSocket socket;
  private long receivedWaiting;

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

  /** True only the first time. */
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

  void carries(MessageSocket upgraded) {
    socket = upgraded;
  }

  /** Ends it, but lets a WebSocket deliver what was sent. */
  void close(String reason) {
    MessageSocket carried = socket;
    if (carried == null) {
      abort(reason);
    } else {
      carried.close();
    }
  }

  /** Resets it at once. */
  void abort(String reason) {
    aborted.complete(reason);
  }

  /** Completed with the reason for {@link #abort}. */
  CompletableFuture<String> aborted() {
    return aborted;
  }

  /** To be completed when the TCP connection is gone. */
  CompletableFuture<Boolean> ended() {
    return ended;
  }
}
