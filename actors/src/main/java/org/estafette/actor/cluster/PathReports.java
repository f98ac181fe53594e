package org.estafette.actor.cluster;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.ObjIntConsumer;

/**
 * Decides which of a member's bad paths to other members the run is to name. Silence may also mean
 * that the other member has died, so it counts only if that member answers the coordinator.
 */
final class PathReports {
  /** Probes of the member at a {@code host:port}. They block. */
  interface Probes {
    boolean coordinatorReaches(String udp) throws IOException;

    boolean thisNodeReaches(String udp);
  }

  private final Map<String, Integer> told = new HashMap<>();
  private int turn;

  /**
   * Looks into one of the paths that are news, so that the caller is not kept for long.
   *
   * @param bad the size of the packets that get to each such member, or 0
   * @param report takes an entry of that map
   */
  void review(Map<String, Integer> bad, Probes probes, ObjIntConsumer<String> report)
      throws IOException {
    told.keySet().retainAll(bad.keySet());
    var news =
        bad.entrySet().stream().filter(e -> !e.getValue().equals(told.get(e.getKey()))).toList();
    if (news.isEmpty()) {
      return;
    }
    var path = news.get(Math.floorMod(turn++, news.size()));
    String udp = path.getKey();
    if (path.getValue() > 0 || (probes.coordinatorReaches(udp) && !probes.thisNodeReaches(udp))) {
      told.put(udp, path.getValue());
      report.accept(udp, path.getValue());
    }
  }
}
