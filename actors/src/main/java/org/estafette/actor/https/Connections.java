package org.estafette.actor.https;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the port's connections within its limits. Thread-safe.
 *
 * <p>Nobody knows who is invited before the handshake. If newcomers were refused when all places
 * are taken, silent connections would lock everybody out, so a newcomer displaces one of them.
 */
final class Connections {
  /** How many addresses and invitations are remembered for their rates. */
  private static final int REMEMBERED = 4096;

  private final PortLimits limits;
  private final LongSupplier clock;
  private final Refusals refusals;
  private final Map<String, SequencedSet<Connection>> waiting = new HashMap<>();
  private final Set<Connection> admitted = new HashSet<>();
  private final Set<Connection> downloads = new HashSet<>();
  private final SequencedMap<String, TokenBucket> failures = new LinkedHashMap<>();
  private final SequencedMap<String, TokenBucket> requests = new LinkedHashMap<>();
  private final SequencedMap<String, Boolean> invitedOrigins = new LinkedHashMap<>();
  private int waitingCount;
  private boolean closed;

  /**
   * @param clock in nanoseconds
   */
  Connections(PortLimits limits, LongSupplier clock, Refusals refusals) {
    this.limits = limits;
    this.clock = clock;
    this.refusals = refusals;
  }

  /** Takes a new connection; null if it is to be closed before the handshake. */
  synchronized @Nullable Connection open(InetAddress address) {
    if (closed) {
      return null;
    }
    String origin = origin(address);
    TokenBucket failed = failures.get(origin);
    // Invited nodes may share a router or a proxy with a stranger, and must get back in.
    if (failed != null
        && failed.isEmpty(clock.getAsLong())
        && !invitedOrigins.containsKey(origin)
        && !(limits.tunnels() && address.isLoopbackAddress())) {
      refusals.add(address, "too many of its attempts have failed");
      return null;
    }
    SequencedSet<Connection> own = waiting.get(origin);
    if (own != null && own.size() >= limits.waitingPerAddress()) {
      displace(own);
    } else if (waitingCount >= limits.waiting()) {
      displace(waiting.values().stream().max(Comparator.comparingInt(Set::size)).orElseThrow());
    }
    Connection connection = new Connection(address, clock);
    waiting.computeIfAbsent(origin, _ -> new LinkedHashSet<>()).add(connection);
    waitingCount++;
    var _ = connection.ended().thenRun(() -> ended(connection));
    return connection;
  }

  private void displace(SequencedSet<Connection> crowd) {
    Connection oldest = crowd.getFirst();
    drop(
        crowd.stream().filter(c -> !c.hasSpoken()).findFirst().orElse(oldest),
        "too many connections had not shown an invitation");
  }

  private void drop(Connection connection, String reason) {
    failed(connection, reason);
    connection.abort(reason);
  }

  private synchronized void ended(Connection connection) {
    failed(connection, "it showed no valid invitation");
    admitted.remove(connection);
    downloads.remove(connection);
  }

  private void failed(Connection connection, String reason) {
    if (!stopWaiting(connection) || !connection.hasSpoken()) {
      return;
    }
    String origin = origin(connection.address());
    take(failures, origin, limits.failures());
    // A node abandons the slower ones of the addresses that it tries side by side.
    if (connection.wasRefused() || !invitedOrigins.containsKey(origin)) {
      refusals.add(connection.address(), reason);
    }
  }

  private boolean stopWaiting(Connection connection) {
    String origin = origin(connection.address());
    Set<Connection> own = waiting.get(origin);
    if (own == null || !own.remove(connection)) {
      return false;
    }
    if (own.isEmpty()) {
      waiting.remove(origin);
    }
    waitingCount--;
    return true;
  }

  /**
   * Gives a place to a connection that has shown a valid invitation.
   *
   * @return the limit that it would exceed; null if it is admitted
   */
  synchronized @Nullable String admit(Connection connection, String invitation, boolean download) {
    remember(invitedOrigins, origin(connection.address()), true);
    String exceeded = null;
    if (!take(requests, invitation, limits.requests())) {
      exceeded =
          Texts.format("%.0f requests a second for one invitation", limits.requests().perSecond());
    } else if (admitted.size() >= limits.admitted()) {
      exceeded = limits.admitted() + " connections";
    } else if (download && downloads.size() >= limits.downloads()) {
      exceeded = limits.downloads() + " downloads at a time";
    }
    if (exceeded != null) {
      refusals.add(connection.address(), "the limit of " + exceeded + " is reached");
      return exceeded;
    }
    if (!stopWaiting(connection)) {
      return limits.waiting() + " waiting connections";
    }
    connection.admit(invitation);
    admitted.add(connection);
    if (download) {
      downloads.add(connection);
    }
    return null;
  }

  private boolean take(
      SequencedMap<String, TokenBucket> buckets, String key, PortLimits.Rate rate) {
    long now = clock.getAsLong();
    TokenBucket bucket = buckets.computeIfAbsent(key, _ -> new TokenBucket(rate, now));
    remember(buckets, key, bucket);
    return bucket.take(now);
  }

  private static <T> void remember(SequencedMap<String, T> recent, String key, T value) {
    recent.putLast(key, value);
    if (recent.size() > REMEMBERED) {
      recent.pollFirstEntry();
    }
  }

  /**
   * Ends the connections that have waited or idled for too long, or whose invitation has ended.
   *
   * @param valid tests the id of an invitation; may block
   */
  void sweep(Predicate<String> valid) {
    Map<String, Boolean> verdicts = new HashMap<>();
    for (Connection connection : endLateOnes()) {
      String invitation = connection.invitation();
      if (invitation != null && !verdicts.computeIfAbsent(invitation, valid::test)) {
        connection.uninvited();
      }
    }
  }

  /** Returns the admitted connections. */
  private synchronized List<Connection> endLateOnes() {
    long now = clock.getAsLong();
    for (Connection connection : allWaiting()) {
      if (now - connection.opened() > limits.patience().toNanos()) {
        drop(connection, "it showed no invitation in time");
      }
    }
    List<Connection> all = List.copyOf(admitted);
    for (Connection connection : all) {
      if (now - connection.active() > limits.idle().toNanos()) {
        connection.abort("nothing has moved for " + limits.idle().toSeconds() + " s");
      }
    }
    return all;
  }

  private List<Connection> allWaiting() {
    return waiting.values().stream().flatMap(Collection::stream).toList();
  }

  /** Takes no more connections, and returns those that are open. */
  synchronized List<Connection> close() {
    closed = true;
    List<Connection> all = new ArrayList<>(allWaiting());
    waiting.clear();
    all.addAll(admitted);
    return all;
  }

  /** With IPv6, one customer has at least a whole /64 network. */
  private static String origin(InetAddress address) {
    return HexFormat.of()
        .formatHex(address.getAddress(), 0, address instanceof Inet6Address ? 8 : 4);
  }
}
