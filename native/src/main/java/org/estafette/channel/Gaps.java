package org.estafette.channel;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * What an incoming UDP stream lacks, and what its sender has been asked to repeat.
 *
 * <p>Aeron asks only for the first gap, so each further one would cost a round trip in which the
 * line stands still. This class asks for all at once, as TCP does with selective acknowledgements.
 *
 * <p>No timer decides that a repeated packet is lost too. A probe of the round trip takes the same
 * way as a request and its packets, so these are lost once a later probe has been answered.
 */
final class Gaps {
  interface Requests {
    /** The sender is to repeat these bytes, which lie in one term. */
    void repeat(long position, int bytes);

    /** Bytes that were asked for at that time have not come. */
    void lostAgain(long bytes, long askedAt);
  }

  private record Gap(long end, long askedUpTo, long askedAt) {}

  private static final long NONE = Long.MIN_VALUE;

  private final int term;
  private final int mtu;
  private final NavigableMap<Long, Gap> byStart = new TreeMap<>();
  private long highest = NONE;
  private long unexplained = NONE;
  private long missing;

  Gaps(int term, int mtu) {
    this.term = term;
    this.mtu = mtu;
  }

  long missing() {
    return missing;
  }

  /** Takes in a packet, or a heartbeat without bytes; returns the bytes that it shows as lost. */
  long arrived(long start, long end) {
    if (highest == NONE) {
      highest = start;
    }
    if (start - (byStart.isEmpty() ? highest : byStart.firstKey()) > term / 2) {
      // No sender may be so far ahead, and Aeron drops the packet too.
      return 0;
    }
    long lost = start - highest;
    if (lost < 0) {
      fill(start, end);
    }
    for (long from = highest; from < start; ) {
      long to = Math.min(start, (from & -term) + term);
      put(from, new Gap(to, from, 0));
      from = to;
    }
    highest = Math.max(highest, end);
    return Math.max(0, lost);
  }

  /**
   * Takes in the first gap in Aeron's buffer, which has the last word: Aeron may have refused a
   * packet that was counted here. One report alone may be older than the latest packet.
   */
  void first(long start, int bytes) {
    fill(NONE, start);
    if (!byStart.containsKey(start) && start == unexplained) {
      fill(start, start + bytes);
      put(start, new Gap(start + bytes, start, 0));
      highest = Math.max(highest, start + bytes);
    }
    unexplained = byStart.containsKey(start) ? NONE : start;
  }

  /** Aeron's buffer has no gap. */
  void clear() {
    byStart.clear();
    missing = 0;
  }

  /**
   * Asks for the gaps that are due, the oldest first.
   *
   * @param answered when the newest probe that has been answered was sent
   * @param window the most bytes that may be asked for at a time
   */
  void ask(long now, long answered, long window, Requests requests) {
    long room = window;
    for (Map.Entry<Long, Gap> entry : byStart.entrySet()) {
      Gap gap = entry.getValue();
      long awaited = awaited(entry.getKey(), gap);
      if (awaited > 0 && answered - gap.askedAt() > 0) {
        requests.lostAgain(awaited, gap.askedAt());
        entry.setValue(new Gap(gap.end(), entry.getKey(), 0));
      } else {
        room -= awaited;
      }
    }
    for (Map.Entry<Long, Gap> entry : byStart.entrySet()) {
      if (room < mtu) {
        return;
      }
      long start = entry.getKey();
      Gap gap = entry.getValue();
      if (awaited(start, gap) == 0) {
        int bytes = (int) Math.min(room, gap.end() - start);
        entry.setValue(new Gap(gap.end(), start + bytes, now));
        requests.repeat(start, bytes);
        room -= bytes;
      }
    }
  }

  /** A request that ends inside a packet does not bring that packet. */
  private long awaited(long start, Gap gap) {
    if (gap.askedUpTo() >= gap.end()) {
      return gap.end() - start;
    }
    return gap.askedUpTo() - start < mtu ? 0 : gap.askedUpTo() - start;
  }

  private void fill(long start, long end) {
    for (Map.Entry<Long, Gap> last = byStart.lowerEntry(end);
        last != null && last.getValue().end() > start && start < end;
        last = byStart.lowerEntry(end)) {
      long from = last.getKey();
      Gap gap = last.getValue();
      byStart.remove(from);
      missing -= gap.end() - from;
      if (from < start) {
        put(from, new Gap(start, gap.askedUpTo(), gap.askedAt()));
      }
      if (gap.end() > end) {
        put(end, gap);
      }
    }
  }

  private void put(long start, Gap gap) {
    byStart.put(start, gap);
    missing += gap.end() - start;
  }
}
