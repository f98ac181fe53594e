package org.estafette.algorithm.peer.allreduce;

/**
 * One worker's part in a reduce-scatter and an all-gather, by the algorithm of Bruck et al. (1997),
 * which suits any number of workers. In each hop it sends one message and receives one.
 *
 * <p>Slices are counted from the worker's own, which has the offset 0. The reduce-scatter gives
 * away the farther half of those that are left, until only that one is. The all-gather takes the
 * same edges backwards.
 *
 * @param rank the worker's place among the workers, and so the number of its slice
 */
record Hops(int rank, int workers) {
  /** The hops of a round. */
  int count() {
    return 2 * levels();
  }

  /** The hops of each of the two phases. */
  int levels() {
    return Integer.SIZE - Integer.numberOfLeadingZeros(workers - 1);
  }

  boolean gathers(int hop) {
    return hop >= levels();
  }

  private int distance(int hop) {
    return 1 << (gathers(hop) ? hop - levels() : levels() - 1 - hop);
  }

  /** The rank to which it sends. */
  int to(int hop) {
    return at(gathers(hop) ? -distance(hop) : distance(hop));
  }

  /** The rank from which it receives. */
  int from(int hop) {
    return at(gathers(hop) ? distance(hop) : -distance(hop));
  }

  /** The offset of the first slice that it sends. */
  int first(int hop) {
    return gathers(hop) ? 0 : distance(hop);
  }

  /** How many slices it sends, which is at most half of them. */
  int slices(int hop) {
    return Math.min(distance(hop), workers - distance(hop));
  }

  /** The slice, or the rank, at that offset. */
  int at(int offset) {
    return Math.floorMod(rank + offset, workers);
  }

  int offsetOf(int slice) {
    return Math.floorMod(slice - rank, workers);
  }
}
