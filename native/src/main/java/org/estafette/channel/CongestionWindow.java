package org.estafette.channel;

import io.aeron.driver.CongestionControl;
import java.net.InetSocketAddress;

/**
 * Congestion control of one incoming UDP stream: how many bytes its sender may have in flight, and
 * at which pace.
 *
 * <p>Aeron's own window is fixed. On a slow link that floods the router's queue, and
 * retransmissions and Akka's heartbeats are then dropped with the rest. This window is delay-based,
 * like LEDBAT's (RFC 6817): it grows while a round trip takes little longer than on the idle link,
 * and shrinks when packets queue for longer or overflow the queue. A few losses without a queue
 * come from the line itself, such as a radio's, and a smaller window would not prevent them.
 *
 * <p>Used by the media driver's one thread.
 */
final class CongestionWindow implements CongestionControl {
  /** Asks the sender for bytes of the stream again. */
  interface Repeater {
    void repeat(int termId, int termOffset, int bytes);
  }

  private static final long MILLI = 1_000_000;

  /** Queueing delay at which the window stops growing. Busy or sleeping threads cause less. */
  private static final long TARGET = 100 * MILLI;

  /** Shorter times say more about the threads at both ends than about the line. */
  private static final long NOISE = 2 * MILLI;

  private static final long BUSY_PROBE = 20 * MILLI;
  private static final long IDLE_PROBE = 1000 * MILLI;

  /** The shortest round trip is remembered for one or two of these, since routes change. */
  private static final long PERIOD = 60_000 * MILLI;

  private static final int MIN_PACKETS = 4;

  /** The first window of TCP (RFC 6928). */
  private static final int FIRST_BYTES = 14_600;

  private static final double AFTER_LOSS = 0.8;

  /** The share of lost bytes that a line without a queue may have, as in BBR. */
  private static final double TOLERATED_LOSS = 0.02;

  /**
   * Growth per round trip after the first congestion, unless half a packet is more. Until then the
   * window doubles. Each overflow of a queue drops about this share of a window.
   */
  private static final double AVOIDANCE_GROWTH = 1.0 / 16;

  private final int mtu;
  private final int term;
  private final int minWindow;
  private final int maxWindow;
  private final Gaps gaps;
  private final IncomingStreams streams;
  private double window;
  private boolean doubles = true;

  /** Lost bytes beyond the tolerated share. */
  private double excessLoss;

  private long roundTrip;
  private long minRtt = Long.MAX_VALUE;
  private long previousMinRtt = Long.MAX_VALUE;
  private long periodStart;
  private long lastProbe;

  /** When the newest probe that has been answered was sent. All that arrives now left after it. */
  private long answered;

  private long lastShrink;
  private boolean busy;

  /** The position that the stream would have reached without its gaps; -1 before it is known. */
  private long received = -1;

  private long roundStart;
  private long bytesOfRound;
  private long bytesOfLastRound;

  /**
   * The term from which the positions in {@link #gaps} count, since Aeron does not tell its own.
   */
  private int firstTermId;

  private boolean begun;

  /**
   * @param term bytes of the stream's term
   * @param streams all that share the socket
   */
  CongestionWindow(int mtu, int term, long now, IncomingStreams streams) {
    this.mtu = mtu;
    this.term = term;
    this.maxWindow = Math.min(term / 2, streams.buffer());
    this.minWindow = Math.min(maxWindow, MIN_PACKETS * mtu);
    this.gaps = new Gaps(term, mtu);
    this.streams = streams;
    this.window = initialWindowLength();
    this.periodStart = now;
    this.roundStart = now;
    this.lastProbe = now - IDLE_PROBE;
    this.answered = now;
    this.lastShrink = now - 1;
  }

  /** Bytes a second that spread the window over a round trip of the idle link; 0 for no limit. */
  long pace() {
    return isNear() ? 0 : (long) (window * 1e9 / idleRoundTrip());
  }

  boolean hasReceivedSince(long time) {
    return bytesOfRound > 0 && roundStart - time > 0;
  }

  /** A near sender's bytes in flight are not on the line, but wait in the socket. */
  private boolean isNear() {
    return idleRoundTrip() < NOISE || idleRoundTrip() == Long.MAX_VALUE;
  }

  private long idleRoundTrip() {
    return Math.min(minRtt, previousMinRtt);
  }

  private long queueing() {
    return Math.max(0, roundTrip - idleRoundTrip());
  }

  @Override
  public boolean shouldMeasureRtt(long now) {
    if (gaps.missing() > 0) {
      return now - lastProbe >= Math.max(NOISE, roundTrip / 4);
    }
    return now - lastProbe >= (busy ? Math.max(BUSY_PROBE, roundTrip / 2) : IDLE_PROBE);
  }

  @Override
  public void onRttMeasurementSent(long now) {
    lastProbe = now;
    busy = false;
  }

  @Override
  public void onRttMeasurement(long now, long nanos, InetSocketAddress source) {
    if (now - periodStart > PERIOD) {
      periodStart = now;
      previousMinRtt = minRtt;
      minRtt = Long.MAX_VALUE;
      // Empties the queue, which would otherwise be mistaken for the idle link's delay.
      double queuedFraction = (double) queueing() / Math.max(roundTrip, TARGET);
      window = Math.max(minWindow, window * (1 - 1.5 * queuedFraction));
    }
    answered = now - Math.max(0, nanos);
    // A suspended process can report an arbitrary time.
    roundTrip = Math.clamp(nanos, 0, 2 * IDLE_PROBE);
    minRtt = Math.min(minRtt, roundTrip);
    if (queueing() > TARGET) {
      shrink(now, answered, Math.max(0.5, 1 - (double) (queueing() - TARGET) / roundTrip));
    }
  }

  /** Takes in a packet that covers these bytes of a term; a heartbeat covers none. */
  void onPacket(long now, int termId, int termOffset, int bytes) {
    long start = position(termId, termOffset);
    long lost = gaps.arrived(start, start + bytes);
    excessLoss = Math.max(0, excessLoss - TOLERATED_LOSS * bytes);
    if (lost > 0) {
      onLoss(now, answered, lost);
    }
  }

  /** Aeron reports its first gap again and again until that is filled. All gaps are asked for. */
  void onGap(long now, int termId, int termOffset, int bytes, Repeater sender) {
    gaps.first(position(termId, termOffset), bytes);
    gaps.ask(
        now,
        answered,
        (long) window,
        new Gaps.Requests() {
          @Override
          public void repeat(long position, int length) {
            int id = firstTermId + (int) Math.floorDiv(position, term);
            sender.repeat(id, Math.floorMod(position, term), length);
          }

          @Override
          public void lostAgain(long length, long askedAt) {
            onLoss(now, askedAt, length);
          }
        });
  }

  private long position(int termId, int termOffset) {
    if (!begun) {
      begun = true;
      firstTermId = termId;
    }
    return (long) (termId - firstTermId) * term + termOffset;
  }

  private void onLoss(long now, long sentAfter, long bytes) {
    if (sentAfter - lastShrink <= 0) {
      return;
    }
    excessLoss += bytes;
    if (excessLoss > MIN_PACKETS * mtu || queueing() > Math.max(NOISE, idleRoundTrip() / 8)) {
      // A window that doubles has done so once more since the lost packet left. A stream that lacks
      // more than a whole window has a line that has become much slower.
      boolean farTooLarge = doubles || gaps.missing() > window;
      shrink(now, sentAfter, farTooLarge ? 0.5 : AFTER_LOSS);
    }
  }

  @Override
  public long onTrackRebuild(
      long now,
      long consumed,
      long lastReported,
      long highest,
      long completeBefore,
      long complete,
      boolean loss) {
    if (complete >= highest) {
      gaps.clear();
    }
    long beyondGaps = Math.max(0, highest - complete - gaps.missing());
    grow(now, complete + beyondGaps);
    // Aeron counts the window from the first gap, but what has arrived beyond it is not in flight.
    long bytes = Math.min(term / 2, (long) window + beyondGaps);
    // Each change costs a status message.
    int step = Math.max(1, Integer.highestOneBit((int) window) / 16);
    // Aeron reports only after a quarter of the window, which a far sender would then lack.
    boolean report = !isNear() && consumed - lastReported >= Math.max(2 * mtu, step);
    return CongestionControl.packOutcome((int) (bytes - bytes % step), report);
  }

  /** A window that the sender does not use has not been tried, and does not grow (RFC 7661). */
  private void grow(long now, long total) {
    long bytes = received < 0 ? 0 : total - received;
    received = Math.max(received, total);
    if (bytes <= 0) {
      return;
    }
    busy = true;
    if (now - roundStart > Math.max(BUSY_PROBE, roundTrip)) {
      roundStart = now;
      bytesOfLastRound = bytesOfRound;
      bytesOfRound = 0;
    }
    bytesOfRound += bytes;
    if (window < 3.0 * Math.max(bytesOfRound, bytesOfLastRound) && answered - lastShrink > 0) {
      double room = Math.max(0, 1 - (double) queueing() / TARGET);
      double growth = doubles ? 1 : Math.max(AVOIDANCE_GROWTH, 0.5 * mtu / window);
      window = Math.min(maxWindow, window + growth * room * Math.min(window, bytes));
    }
    if (isNear()) {
      window = Math.max(minWindow, Math.min(window, streams.share(now)));
    }
  }

  /** What was sent before the last cut had reached the sender is no reason for another. */
  private void shrink(long now, long sentAfter, double factor) {
    if (sentAfter - lastShrink > 0) {
      lastShrink = now;
      doubles = false;
      excessLoss = 0;
      window = Math.max(minWindow, factor * window);
    }
  }

  @Override
  public int initialWindowLength() {
    return Math.clamp(FIRST_BYTES, minWindow, maxWindow);
  }

  @Override
  public int maxWindowLength() {
    return term / 2;
  }

  @Override
  public void close() {
    streams.remove(this);
  }
}
