package org.estafette.algorithm.server;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The steps of a shard that all workers share. Steps that come back, because their round was lost,
 * refused or cut short, are handed out again before any new ones.
 */
public final class StepQueue {
  /** The number of steps that came back, by the first of them. */
  private final TreeMap<Long, Integer> returned = new TreeMap<>();

  /** The first step that was never handed out. */
  private long fresh;

  /** The step with which the next round begins. */
  public long next() {
    return returned.isEmpty() ? fresh : returned.firstKey();
  }

  /** The same for a worker that leaves the steps that came back to others. */
  public long nextFresh() {
    return fresh;
  }

  /** The number of steps that came back. */
  long waiting() {
    return returned.values().stream().mapToLong(steps -> steps).sum();
  }

  /**
   * Takes up to {@code wanted} consecutive steps, and says how many.
   *
   * @param start {@link #next} or {@link #nextFresh}
   */
  public int take(long start, int wanted) {
    Integer there = returned.remove(start);
    if (there == null) {
      fresh += wanted;
      return wanted;
    }
    int taken = Math.min(wanted, there);
    giveBack(start + taken, there - taken, false);
    return taken;
  }

  /**
   * Takes steps back, and joins them with their neighbours, so that rounds stay long.
   *
   * @param refused whether they must stay apart from the steps that were never handed out
   */
  public void giveBack(long start, int steps, boolean refused) {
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
    if (to == fresh && !refused) {
      fresh = from;
    } else {
      returned.put(from, Math.toIntExact(to - from));
    }
  }

  /** The steps that wait to be handed out again. */
  public List<OpenSteps> returned() {
    return returned.entrySet().stream()
        .map(e -> new OpenSteps(e.getKey(), e.getValue(), OpenSteps.NOBODY))
        .toList();
  }

  /** Begins anew, with that many first steps handed out. */
  public void restore(long handedOut) {
    returned.clear();
    fresh = handedOut;
  }
}
