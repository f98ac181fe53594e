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
 * retransmissions and Akka's heartbeats are then dropped with the rest. This window goes by delay,
 * as LEDBAT's does (RFC 6817): it grows while a round trip takes little longer than on the idle
 * link, and shrinks when packets queue for longer or get lost.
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

  private static final int LEAST_PACKETS = 4;
  private static final double AFTER_LOSS = 0.7;

  /** Growth in a round trip once the link's limit has been met; until then the window doubles. */
  private static final double CAUTIOUS = 0.125;

  private final int least;
  private final int most;
  private final Consumer<CongestionWindow> onClose;
  private double window;
  private double growth = 1;
  private long roundTrip;
  private long shortest = Long.MAX_VALUE;
  private long shortestBefore = Long.MAX_VALUE;
  private long periodBegan;
  private long probed;
  private long shrunk;
  private boolean busy;

  /**
   * @param most bytes that the socket's buffer and the stream's term allow
   */
  CongestionWindow(int mtu, int most, long now, Consumer<CongestionWindow> onClose) {
    this.least = Math.min(most, LEAST_PACKETS * mtu);
    this.most = most;
    this.onClose = onClose;
    this.window = least;
    this.periodBegan = now;
    this.probed = now - IDLE_PROBE;
    this.shrunk = now;
  }

  /** Nanoseconds of the latest round trip; 0 before the first. */
  long roundTrip() {
    return roundTrip;
  }

  private long queueing() {
    return Math.max(0, roundTrip - Math.min(shortest, shortestBefore));
  }

  @Override
  public boolean shouldMeasureRtt(long now) {
    return now - probed >= (busy ? Math.max(BUSY_PROBE, roundTrip / 2) : IDLE_PROBE);
  }

  @Override
  public void onRttMeasurementSent(long now) {
    probed = now;
    busy = false;
  }

  @Override
  public void onRttMeasurement(long now, long nanos, InetSocketAddress source) {
    if (now - periodBegan > PERIOD) {
      periodBegan = now;
      shortestBefore = shortest;
      shortest = Long.MAX_VALUE;
      // Empties the queue, which would otherwise pass for the idle link's delay.
      double own = (double) queueing() / Math.max(roundTrip, TARGET);
      window = Math.max(least, window * (1 - 1.5 * own));
    }
    // A process that was suspended reports any time.
    roundTrip = Math.clamp(nanos, 0, 2 * IDLE_PROBE);
    shortest = Math.min(shortest, roundTrip);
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
      window = Math.min(most, window + growth * room * Math.min(window, complete - completeBefore));
    }
    return CongestionControl.packOutcome((int) window, false);
  }

  /** At most once in a round trip, which is how long the effect takes to show. */
  private void shrink(long now, double factor) {
    if (now - shrunk >= Math.max(roundTrip, BUSY_PROBE)) {
      shrunk = now;
      growth = CAUTIOUS;
      window = Math.max(least, factor * window);
    }
  }

  @Override
  public int initialWindowLength() {
    return least;
  }

  @Override
  public int maxWindowLength() {
    return most;
  }

  @Override
  public void close() {
    onClose.accept(this);
  }

  /**
   * The windows of a driver. They also say when it asks again for lost packets: after two round
   * trips of the slowest link. Aeron would ask every 0.1 ms, and get the packets many times.
   */
  static final class All implements FeedbackDelayGenerator {
    private final List<CongestionWindow> open = new ArrayList<>();

    CongestionWindow open(int mtu, int most, long now) {
      open.add(new CongestionWindow(mtu, most, now, open::remove));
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
