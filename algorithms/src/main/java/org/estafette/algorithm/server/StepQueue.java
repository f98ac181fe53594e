package org.estafette.algorithm.server;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The steps of a shard that all workers share. Steps that come back, because their round was lost,
 * refused or cut short, are handed out again before any new ones.
 */
final class StepQueue {
  /** The number of steps that came back, by the first of them. */
  private final TreeMap<Long, Integer> returned = new TreeMap<>();

  /** The first step that was never handed out. */
  private long fresh;

  /** The step with which the next round begins. */
  long next() {
    return returned.isEmpty() ? fresh : returned.firstKey();
  }

  /** Takes up to {@code wanted} consecutive steps from {@link #next} on, and says how many. */
  int take(int wanted) {
    Map.Entry<Long, Integer> first = returned.pollFirstEntry();
    if (first == null) {
      fresh += wanted;
      return wanted;
    }
    int taken = Math.min(wanted, first.getValue());
    giveBack(first.getKey() + taken, first.getValue() - taken);
    return taken;
  }

  /** Takes steps back, and joins them with their neighbours, so that rounds stay long. */
  void giveBack(long start, int steps) {
    if (steps == 0) {
      return;
    }
    long from = start;
    long to = start + steps;
    Map.Entry<Long, Integer> before = returned.lowerEntry(start);
    if (before != null && before.getKey() + before.getValue() == start) {
      from = before.getKey();
      returned.remove(from);
    }
    Integer after = returned.remove(to);
    to += after == null ? 0 : after;
    if (to == fresh) {
      fresh = from;
    } else {
      returned.put(from, Math.toIntExact(to - from));
    }
  }

  /** The steps that wait to be handed out again. */
  List<OpenSteps> returned() {
    return returned.entrySet().stream()
        .map(e -> new OpenSteps(e.getKey(), e.getValue(), OpenSteps.NOBODY))
        .toList();
  }

  /** Begins anew, with that many first steps handed out. */
  void restore(long handedOut) {
    returned.clear();
    fresh = handedOut;
  }
}
