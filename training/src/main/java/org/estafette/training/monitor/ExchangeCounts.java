package org.estafette.training.monitor;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.PeerId;
import org.estafette.training.record.summary.Exchanges;
import org.jspecify.annotations.Nullable;

/** Counts the exchanges, lost messages and graph repairs of a run without a server. */
final class ExchangeCounts {
  private final Map<PeerId, List<PeerId>> neighbours = new TreeMap<>();
  private boolean withoutServer;
  private long fresh;
  private long held;
  private long superseded;
  private long generation;
  private int repairs;
  private @Nullable Double consensus;

  /** Continues the counts of a resumed run. */
  void resume(@Nullable Exchanges before) {
    if (before != null) {
      fresh = before.fresh();
      held = before.held();
      superseded = before.superseded();
      repairs = before.repairs();
    }
  }

  void mixed(Decision.Mixed m) {
    fresh += m.fresh();
    held += m.held();
  }

  void superseded(long messages) {
    superseded += messages;
  }

  void graph(long newGeneration, boolean lost) {
    withoutServer = true;
    generation = newGeneration;
    repairs += lost ? 1 : 0;
  }

  void consensus(double distance) {
    consensus = distance;
  }

  /** Whether a worker's neighbours have changed. Its first neighbours do not count as a change. */
  boolean rewired(Decision.Rewired r) {
    List<PeerId> before = neighbours.put(r.worker(), r.neighbours());
    return before != null && !before.equals(r.neighbours());
  }

  /** Null in a run with a server. */
  @Nullable Exchanges exchanges() {
    return withoutServer
        ? new Exchanges(fresh, held, superseded, generation, repairs, consensus)
        : null;
  }

  void forget(PeerId worker) {
    neighbours.remove(worker);
  }
}
