package org.estafette.channel;

import io.aeron.driver.Configuration;
import io.aeron.driver.CongestionControl;
import io.aeron.driver.FeedbackDelayGenerator;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Congestion control of one incoming UDP stream: how many bytes its sender may have in flight.
 *
 * <p>Aeron's own window is fixed. On a slow link that floods the router's queue, and
 * retransmissions and Akka's heartbeats are then dropped with the rest. This window is delay-based,
 * like LEDBAT's (RFC 6817): it grows while a round trip takes little longer than on the idle link,
 * and shrinks when packets queue for longer or get lost.
 *
 * <p>Used by the media driver's one thread.
 */
final class CongestionWindow implements CongestionControl {
  private static final long MILLI = 1_000_000;

  /** Queueing delay at which the window stops growing. Busy or sleeping threads cause less. */
  private static final long TARGET = 100 * MILLI;

  private static final long BUSY_PROBE = 20 * MILLI;
  private static final long IDLE_PROBE = 1000 * MILLI;

  /** The shortest round trip is remembered for one or two of these, since routes change. */
  private static final long PERIOD = 60_000 * MILLI;

  private static final int MIN_PACKETS = 4;
  private static final double AFTER_LOSS = 0.7;

  /** Growth per round trip after the first congestion; until then the window doubles. */
  private static final double AVOIDANCE_GROWTH = 0.125;

  private final int minWindow;
  private final int maxWindow;
  private final Consumer<CongestionWindow> onClose;
  private double window;
  private double growth = 1;
  private long roundTrip;
  private long minRtt = Long.MAX_VALUE;
  private long previousMinRtt = Long.MAX_VALUE;
  private long periodStart;
  private long lastProbe;
  private long lastShrink;
  private boolean busy;

  /**
   * @param maxWindow bytes that the socket's buffer and the stream's term allow
   */
  CongestionWindow(int mtu, int maxWindow, long now, Consumer<CongestionWindow> onClose) {
    this.minWindow = Math.min(maxWindow, MIN_PACKETS * mtu);
    this.maxWindow = maxWindow;
    this.onClose = onClose;
    this.window = minWindow;
    this.periodStart = now;
    this.lastProbe = now - IDLE_PROBE;
    this.lastShrink = now;
  }

  /** Nanoseconds of the latest round trip; 0 before the first. */
  long roundTrip() {
    return roundTrip;
  }

  private long queueing() {
    return Math.max(0, roundTrip - Math.min(minRtt, previousMinRtt));
  }

  @Override
  public boolean shouldMeasureRtt(long now) {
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
    // A suspended process can report an arbitrary time.
    roundTrip = Math.clamp(nanos, 0, 2 * IDLE_PROBE);
    minRtt = Math.min(minRtt, roundTrip);
    if (queueing() > TARGET) {
      shrink(now, Math.max(0.5, 1 - (double) (queueing() - TARGET) / roundTrip));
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
    if (loss) {
      shrink(now, AFTER_LOSS);
    } else if (complete > completeBefore) {
      busy = true;
      double room = Math.max(0, 1 - (double) queueing() / TARGET);
      window =
          Math.min(maxWindow, window + growth * room * Math.min(window, complete - completeBefore));
    }
    return CongestionControl.packOutcome((int) window, false);
  }

  /** At most once per round trip, which is how long the effect takes to show. */
  private void shrink(long now, double factor) {
    if (now - lastShrink >= Math.max(roundTrip, BUSY_PROBE)) {
      lastShrink = now;
      growth = AVOIDANCE_GROWTH;
      window = Math.max(minWindow, factor * window);
    }
  }

  @Override
  public int initialWindowLength() {
    return minWindow;
  }

  @Override
  public int maxWindowLength() {
    return maxWindow;
  }

  @Override
  public void close() {
    onClose.accept(this);
  }

  /**
   * The windows of a driver. They also set the delay before a NAK is repeated: after two round
   * trips of the slowest link. Aeron would repeat it every 0.1 ms, and get the packets many times.
   */
  static final class All implements FeedbackDelayGenerator {
    private final List<CongestionWindow> open = new ArrayList<>();

    CongestionWindow open(int mtu, int maxWindow, long now) {
      open.add(new CongestionWindow(mtu, maxWindow, now, open::remove));
      return open.getLast();
    }

    @Override
    public long generateDelayNs() {
      return Configuration.NAK_UNICAST_DELAY_DEFAULT_NS;
    }

    @Override
    public long retryDelayNs() {
      long delay = MILLI;
      for (int i = 0; i < open.size(); i++) {
        delay = Math.max(delay, 2 * open.get(i).roundTrip());
      }
      return delay;
    }
  }
}
