package org.estafette.actor.stage;

import java.util.HashMap;
import java.util.Map;
import java.util.stream.DoubleStream;

/** The measured speeds of the links between stage hosts, in bytes per second. */
final class LinkTable {
  /** The bandwidth between hosts that share memory, or whose link has not been measured. */
  static final double UNLIMITED = 1e12;

  private record Pair(int low, int high) {
    static Pair of(int one, int other) {
      return new Pair(Math.min(one, other), Math.max(one, other));
    }

    boolean has(int host) {
      return low == host || high == host;
    }
  }

  private final Map<Pair, Double> speeds = new HashMap<>();

  /** Of the two directions, the slower one counts. */
  void measured(int from, int to, double bytesPerSecond) {
    speeds.merge(Pair.of(from, to), bytesPerSecond, Math::min);
  }

  void forget(int host) {
    speeds.keySet().removeIf(pair -> pair.has(host));
  }

  /** A link that was not measured is taken to be as good as the best of its weaker end. */
  double between(int one, int other) {
    Double known = speeds.get(Pair.of(one, other));
    return known != null ? known : Math.min(best(one), best(other));
  }

  /** The slowest link of a host. */
  double worst(int host) {
    return of(host).min().orElse(UNLIMITED);
  }

  private double best(int host) {
    return of(host).max().orElse(UNLIMITED);
  }

  private DoubleStream of(int host) {
    return speeds.entrySet().stream()
        .filter(e -> e.getKey().has(host))
        .mapToDouble(Map.Entry::getValue);
  }
}
