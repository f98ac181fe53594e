package org.estafette.actor.server;

import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.estafette.algorithm.PeerId;
import org.estafette.training.monitor.Line;
import org.jspecify.annotations.Nullable;

/**
 * Measures the bandwidth of workers' links with padded pings. Exchanges cannot show which link is
 * slow, since they all travel at once, and a worker that is left out takes part in none.
 */
final class LineProbes {
  /** A control message may have 256 KiB. This size takes 10 ms there and back at 100 Mbit/s. */
  private static final int MOST_BYTES = 64 << 10;

  private static final int LEAST_BYTES = 16 << 10;

  /** Other traffic only ever slows a probe down, so the fastest of a few counts. */
  private static final int SAMPLES = 2;

  private static final double SECONDS_BETWEEN_PROBES = 30;

  /** The largest share of a slow link's time that repeated probes may take. */
  private static final double SHARE_OF_LINE = 0.01;

  private static final double SHORTEST_SECONDS = 1e-4;

  private final int bytes;
  private final Map<PeerId, Probed> workers = new HashMap<>();

  private static final class Probed {
    final Deque<Double> speeds = new ArrayDeque<>();
    int sent;
    double roundTrip = Double.POSITIVE_INFINITY;
    double sentAt = Double.NEGATIVE_INFINITY;
  }

  /** Within its limits, a probe is as long as a 1-bit update, which the link must carry anyway. */
  LineProbes(long parameters) {
    this.bytes = Math.clamp(parameters / Byte.SIZE, LEAST_BYTES, MOST_BYTES);
  }

  /** The padding is random, so that compression cannot shorten it by much. */
  String padding() {
    byte[] random = new byte[bytes / 4 * 3];
    ThreadLocalRandom.current().nextBytes(random);
    return Base64.getEncoder().encodeToString(random);
  }

  /** The next worker to probe; null if none is due. One at a time, so that probes share no link. */
  @Nullable PeerId next(Collection<PeerId> wanted, double now) {
    PeerId next =
        wanted.stream()
            .filter(id -> of(id).sent < SAMPLES || now >= of(id).sentAt + pause(id))
            .min(Comparator.comparingDouble(id -> of(id).sentAt))
            .orElse(null);
    if (next != null) {
      of(next).sent++;
      of(next).sentAt = now;
    }
    return next;
  }

  private double pause(PeerId worker) {
    double seconds = bytes / bytesPerSecond(worker) / SHARE_OF_LINE;
    return seconds > SECONDS_BETWEEN_PROBES ? seconds : SECONDS_BETWEEN_PROBES;
  }

  private Probed of(PeerId worker) {
    return workers.computeIfAbsent(worker, _ -> new Probed());
  }

  /** Records a probe that has taken this many seconds longer than a plain ping. */
  void returned(PeerId worker, double seconds) {
    Deque<Double> speeds = of(worker).speeds;
    speeds.add(2 * bytes / Math.max(SHORTEST_SECONDS, seconds));
    if (speeds.size() > SAMPLES) {
      speeds.remove();
    }
  }

  /** Records a plain ping. Queues on a busy link only ever add delay, so the quickest counts. */
  void pinged(PeerId worker, double seconds) {
    of(worker).roundTrip = Math.min(of(worker).roundTrip, seconds);
  }

  /** The worker's link; null until it has been probed. */
  @Nullable Line line(PeerId worker) {
    double speed = bytesPerSecond(worker);
    double roundTrip = of(worker).roundTrip;
    return Double.isNaN(speed) || Double.isInfinite(roundTrip) ? null : new Line(speed, roundTrip);
  }

  /** NaN until enough probes are back. */
  private double bytesPerSecond(PeerId worker) {
    Deque<Double> speeds = of(worker).speeds;
    return speeds.size() < SAMPLES ? Double.NaN : Collections.max(speeds);
  }
}
