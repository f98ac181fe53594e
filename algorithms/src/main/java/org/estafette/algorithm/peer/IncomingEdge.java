package org.estafette.algorithm.peer;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.estafette.algorithm.ExchangeTag;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.mailbox.Mailbox.Arrival;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.jspecify.annotations.Nullable;

/**
 * The messages queued from one neighbour, and a record of those already used. A message's position
 * combines its round within the graph's generation and its exchange; an edge carries one message
 * per position and part.
 */
final class IncomingEdge {
  /** A queued message; it owns the lease. */
  record Waiting(Header header, ExchangeTag tag, Lease lease, double at, long staleness)
      implements Arrival {
    @Override
    public PeerId sender() {
      return header.sender();
    }

    @Override
    public int steps() {
      return tag.steps();
    }

    @Override
    public long baseVersion() {
      return Math.max(0, header.round() - 1);
    }

    @Override
    public double weight() {
      return tag.mass();
    }

    @Override
    public FlatVector values() {
      return lease.vector();
    }

    @Override
    public int part() {
      return tag.part();
    }

    long generation() {
      return header.generation();
    }

    long position() {
      return IncomingEdge.position(header.version(), tag.exchange());
    }
  }

  private static final int EXCHANGE_BITS = 16;
  private static final long NOTHING = -1;
  private static final Comparator<Waiting> ORDER =
      Comparator.comparingLong(Waiting::generation)
          .thenComparingLong(Waiting::position)
          .thenComparingInt(w -> w.tag().part());

  final PeerId id;

  /** Sorted by generation, position and part. */
  final List<Waiting> waiting = new ArrayList<>(2);

  /** The messages of {@link #waiting} that the mailbox has been offered. */
  final List<Waiting> offered = new ArrayList<>(2);

  /** Newest position used in this generation, for each part. */
  final long[] taken;

  /**
   * Newest round received, for each part; {@code seen} has a bit for each of the 64 rounds up to
   * it.
   */
  final long[] newest;

  final long[] seen;

  int incarnation;

  /** Whether to wait for this neighbour; false for a newcomer until it has sent something. */
  boolean expected;

  /** First position for which to wait. */
  long since;

  /** Last round of this generation in which the neighbour takes part, once it has finished. */
  long last;

  /** Whether it is a source in the current graph. */
  boolean source;

  /** Whether the mailbox has used a message that was sent for the current exchange. */
  boolean heard;

  /** Whether its queue overflowed, which means that this worker has fallen behind. */
  boolean overrun;

  IncomingEdge(PeerId id, int parts) {
    this.id = id;
    this.taken = new long[parts];
    this.newest = new long[parts];
    this.seen = new long[parts];
    forget();
  }

  static long position(long round, int exchange) {
    return round << EXCHANGE_BITS | exchange;
  }

  static long roundOf(long position) {
    return position >> EXCHANGE_BITS;
  }

  static boolean valid(Header h, ExchangeTag p) {
    return h.version() >= 0
        && h.version() < 1L << 62 - EXCHANGE_BITS
        && p.exchange() < 1 << EXCHANGE_BITS;
  }

  /** Resets the record for a new generation or a new incarnation of the neighbour. */
  void forget() {
    Arrays.fill(taken, NOTHING);
    Arrays.fill(newest, NOTHING);
    Arrays.fill(seen, 0);
    overrun = false;
    heard = false;
    since = 0;
    last = Long.MAX_VALUE;
  }

  @Nullable Waiting find(long generation, long position, int part) {
    for (Waiting w : waiting) {
      if (w.position() == position && w.tag().part() == part && w.generation() == generation) {
        return w;
      }
    }
    return null;
  }

  /** The newest queued position of this generation; −1 for none. */
  long newestQueued(long generation) {
    long position = NOTHING;
    for (Waiting w : waiting) {
      if (w.generation() == generation) {
        position = Math.max(position, w.position());
      }
    }
    return position;
  }

  void add(Waiting message) {
    int at = waiting.size();
    while (at > 0 && ORDER.compare(message, waiting.get(at - 1)) < 0) {
      at--;
    }
    waiting.add(at, message);
  }

  void remove(Waiting message) {
    waiting.remove(message);
    offered.remove(message);
  }

  int positions() {
    int count = 0;
    for (int i = 0; i < waiting.size(); i++) {
      Waiting w = waiting.get(i);
      Waiting last = i == 0 ? null : waiting.get(i - 1);
      if (last == null || last.position() != w.position() || last.generation() != w.generation()) {
        count++;
      }
    }
    return count;
  }

  /** Whether a message of that round has been received, or the round is too old to tell. */
  boolean wasReceived(int part, long round) {
    long back = newest[part] - round;
    return back >= 0 && (back >= Long.SIZE || (seen[part] >> back & 1) != 0);
  }

  /** Records that a message of that round was received. */
  void note(int part, long round) {
    if (round > newest[part]) {
      long up = round - newest[part];
      seen[part] = up >= Long.SIZE ? 1 : seen[part] << up | 1;
      newest[part] = round;
    } else {
      seen[part] |= 1L << (newest[part] - round);
    }
  }

  void clear() {
    waiting.forEach(w -> w.lease().close());
    waiting.clear();
    offered.clear();
  }
}
