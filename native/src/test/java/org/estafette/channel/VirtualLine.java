package org.estafette.channel;

import io.aeron.driver.CongestionControl;
import io.aeron.protocol.StatusMessageFlyweight;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;

/**
 * A {@link Pacer} and a {@link CongestionWindow} in virtual time, with a router's queue between
 * them. It calls both as Aeron's driver does.
 */
final class VirtualLine {
  static final int PACKET = 1024;
  static final int TERM = 4 << 20;
  static final long MILLI = 1_000_000;

  private static final int TERM_BITS = 22;
  private static final long STEP = MILLI / 4;
  private static final InetSocketAddress ADDRESS = new InetSocketAddress(0);

  /** The ids of terms overflow during a test. */
  private static final int FIRST_TERM = Integer.MAX_VALUE;

  private record Event(long at, long order, Runnable action) {}

  final CongestionWindow window = new IncomingStreams(TERM / 2).open(1, 1, PACKET, TERM, 0);
  double bytesPerMilli;
  double loss;
  long sent;
  long dropped;
  long duplicates;

  /** The longest that a packet has waited in the queue. */
  long longestWait;

  private final Pacer pacer = new Pacer(PACKET);
  private final StatusMessageFlyweight status = new StatusMessageFlyweight(ByteBuffer.allocate(64));
  private final Queue<Event> events =
      new PriorityQueue<>(Comparator.comparingLong(Event::at).thenComparingLong(Event::order));
  private final Random random = new Random(7);
  private final BitSet arrived = new BitSet();
  private final long oneWay;
  private final long queue;
  private long now;
  private long order;
  private long freeAt;
  private long offered;
  private long position;
  private long limit;
  private long lastSent;
  private long highest;
  private long complete;
  private long reported;
  private long reportedAt;
  private int reportedWindow;

  VirtualLine(double megabits, int roundTripMillis, int queueMillis) {
    this.bytesPerMilli = megabits * 125;
    this.oneWay = roundTripMillis * MILLI / 2;
    this.queue = queueMillis * MILLI;
  }

  /** Sends, and returns the time that it took as a multiple of the least possible. */
  double transfer(int bytes) {
    long began = now;
    offered += Math.ceilDiv(bytes, PACKET) * (long) PACKET;
    while (complete < offered) {
      step();
    }
    return (now - began) / (bytes / bytesPerMilli * MILLI + oneWay);
  }

  void pause(int millis) {
    for (long end = now + millis * MILLI; now < end; ) {
      step();
    }
  }

  private void step() {
    now += STEP;
    while (!events.isEmpty() && events.peek().at() <= now) {
      events.remove().action().run();
    }
    for (; position < offered && position + PACKET <= limit; position += PACKET) {
      send(position, PACKET);
      lastSent = now;
    }
    if (now - lastSent > 100 * MILLI) {
      send(position, 0);
      lastSent = now;
    }
    limit = pacer.onIdle(now, limit, position, false);
    receive();
  }

  private void receive() {
    long before = complete;
    int first = arrived.nextClearBit((int) (complete / PACKET));
    complete = (long) first * PACKET;
    long outcome = window.onTrackRebuild(now, complete, reported, highest, before, complete, false);
    int bytes = CongestionControl.receiverWindowLength(outcome);
    if (CongestionControl.shouldForceStatusMessage(outcome)
        || bytes != reportedWindow
        || complete > reported + bytes / 4
        || now - reportedAt > 200 * MILLI) {
      report(complete, bytes, window.pace());
    }
    if (complete < highest) {
      int next = arrived.nextSetBit(first);
      long end = next < 0 ? highest : (long) next * PACKET;
      int length = (int) Math.min(end - complete, TERM - complete % TERM);
      window.onGap(now, termId(complete), (int) (complete % TERM), length, this::request);
    }
    if (window.shouldMeasureRtt(now)) {
      long at = now;
      window.onRttMeasurementSent(at);
      back(() -> forth(0, () -> window.onRttMeasurement(now, now - at, ADDRESS)));
    }
  }

  private void report(long consumed, int bytes, long pace) {
    reported = consumed;
    reportedWindow = bytes;
    reportedAt = now;
    back(() -> {
      status.consumptionTermId(termId(consumed)).consumptionTermOffset((int) (consumed % TERM));
      status.receiverWindowLength(bytes).groupTag(pace);
      limit = pacer.onStatusMessage(status, ADDRESS, limit, FIRST_TERM, TERM_BITS, now);
    });
  }

  private void request(int termId, int termOffset, int bytes) {
    long start = (long) (termId - FIRST_TERM) * TERM + termOffset;
    back(() -> {
      for (int at = 0; at + PACKET <= Math.min(bytes, TERM - termOffset); at += PACKET) {
        send(start + at, PACKET);
      }
    });
  }

  private void send(long at, int bytes) {
    sent += bytes;
    forth(
        bytes,
        () -> {
          window.onPacket(now, termId(at), (int) (at % TERM), bytes);
          highest = Math.max(highest, at + bytes);
          if (bytes > 0) {
            duplicates += arrived.get((int) (at / PACKET)) ? 1 : 0;
            arrived.set((int) (at / PACKET));
          }
        });
  }

  private static int termId(long at) {
    return FIRST_TERM + (int) (at / TERM);
  }

  private void forth(int bytes, Runnable arrival) {
    if (freeAt - now > queue) {
      dropped += bytes;
    } else if (random.nextDouble() >= loss) {
      longestWait = Math.max(longestWait, freeAt - now);
      freeAt = Math.max(freeAt, now) + (long) (bytes / bytesPerMilli * MILLI);
      events.add(new Event(freeAt + oneWay, order++, arrival));
    }
  }

  private void back(Runnable arrival) {
    if (random.nextDouble() >= loss) {
      events.add(new Event(now + oneWay, order++, arrival));
    }
  }
}
