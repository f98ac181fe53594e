package org.estafette.algorithm.peer.relay;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.estafette.algorithm.PeerId;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.estafette.notice.Require;
import org.jspecify.annotations.Nullable;

/**
 * Holds the messages received over each edge of one tree, to be relayed over all other edges.
 *
 * <p>A leave-one-out sum is never computed by subtracting from the total, which would leave a
 * rounding error. Few neighbours are summed directly; at a star's centre prefix and suffix sums
 * make the cost linear in the degree.
 */
final class RelaySums implements AutoCloseable {
  /** Up to this many neighbours are summed directly: that reads less memory. */
  private static final int DIRECT = 6;

  /** A message that is held. */
  static final class Entry {
    final Lease lease;
    final double count;

    /** Whether the message arrived in this exchange. */
    boolean fresh = true;

    boolean applied;
    boolean relayed;

    Entry(Lease lease, double count) {
      this.lease = lease;
      this.count = count;
    }

    FlatVector vector() {
      return lease.vector();
    }
  }

  private List<PeerId> neighbours = List.of();
  private List<List<Entry>> edges = List.of();
  private FlatVector[] xs = new FlatVector[8];
  private double[] weights = new double[8];
  private int operands;

  // For many neighbours: the prefix sum up to `next`, and the suffix sum after each edge.
  private final List<FlatVector> suffixSums = new ArrayList<>();
  private @Nullable FlatVector prefixSum;
  private double prefixCount;
  private int next;
  private boolean sumsValid;

  /** Switches to another tree and discards the held messages. */
  void rewire(List<PeerId> now) {
    close();
    neighbours = List.copyOf(now);
    edges = now.stream().<List<Entry>>map(_ -> new ArrayList<>(1)).toList();
    if (now.size() <= DIRECT) {
      suffixSums.clear();
      prefixSum = null;
    }
  }

  /** The messages held for each neighbour, in the neighbours' order. */
  List<List<Entry>> edges() {
    return edges;
  }

  List<PeerId> neighbours() {
    return neighbours;
  }

  /** The number of models in the held messages. */
  double count() {
    double count = 0;
    for (List<Entry> edge : edges) {
      count += countOf(edge);
    }
    return count;
  }

  /** Drops the messages that did not arrive in this exchange. */
  void dropOld() {
    for (List<Entry> edge : edges) {
      if (!edge.isEmpty() && !edge.getFirst().fresh) {
        drop(edge, 0);
      }
    }
  }

  /** Makes every held message an operand, after which it is no longer fresh. */
  void heldOperands(double weight) {
    for (List<Entry> edge : edges) {
      for (Entry e : edge) {
        operand(e.vector(), weight);
        e.fresh = false;
      }
    }
  }

  /** RMS distance between {@code own} and the mean model of each fresh message; NaN for none. */
  static double spread(List<RelaySums> trees, FlatVector own, FlatVector scratch) {
    double sum = 0;
    int received = 0;
    for (RelaySums tree : trees) {
      for (List<Entry> edge : tree.edges) {
        for (Entry e : edge) {
          if (e.fresh && e.count > 0) {
            tree.operand(e.vector(), 1 / e.count).operand(own, -1).sumInto(scratch);
            sum += scratch.squaredNorm();
            received++;
          }
        }
      }
    }
    return Math.sqrt(sum / received);
  }

  private int index(PeerId neighbour) {
    int i = Collections.binarySearch(neighbours, neighbour);
    Require.argument(
        i >= 0,
        "%s is not a neighbour in the relay tree (expected one of %s)",
        neighbour,
        neighbours);
    return i;
  }

  /** Replaces the neighbour's previous message. */
  void replace(PeerId from, double count, Lease values) {
    List<Entry> edge = edges.get(index(from));
    edge.forEach(e -> e.lease.close());
    edge.clear();
    edge.add(new Entry(values, count));
    sumsValid = false;
  }

  /** Adds a message to the neighbour's previous ones. */
  void add(PeerId from, double count, Lease values) {
    edges.get(index(from)).add(new Entry(values, count));
    sumsValid = false;
  }

  /** Invalidates the cached sums after a change to the messages or the worker's vector. */
  void invalidate() {
    sumsValid = false;
  }

  void drop(List<Entry> edge, int index) {
    edge.remove(index).lease.close();
    sumsValid = false;
  }

  /**
   * into ← own + Σ of the unrelayed messages from all neighbours except {@code to}.
   *
   * @return 1 + their counts
   */
  double others(FlatVector own, PeerId to, FlatVector into) {
    int at = index(to);
    if (neighbours.size() <= DIRECT) {
      return direct(own, at, into);
    }
    if (at == 0) {
      begin(own);
    }
    return sumsValid && at == next ? fromRunningSums(at, into) : direct(own, at, into);
  }

  private double direct(FlatVector own, int excluded, FlatVector into) {
    operand(own, 1);
    double count = 1;
    for (int k = 0; k < edges.size(); k++) {
      if (k != excluded) {
        count += operandsOf(edges.get(k));
      }
    }
    sumInto(into);
    return count;
  }

  private double operandsOf(List<Entry> edge) {
    double count = 0;
    for (int i = 0; i < edge.size(); i++) {
      Entry e = edge.get(i);
      if (!e.relayed) {
        operand(e.vector(), 1);
        count += e.count;
      }
    }
    return count;
  }

  /** Adds an operand for the next {@link #sumInto}. */
  RelaySums operand(FlatVector x, double weight) {
    if (operands == xs.length) {
      xs = Arrays.copyOf(xs, 2 * operands);
      weights = Arrays.copyOf(weights, 2 * operands);
    }
    xs[operands] = x;
    weights[operands++] = weight;
    return this;
  }

  /** into ← Σ weight·operand; into may be one of them. The next sum begins empty. */
  void sumInto(FlatVector into) {
    into.weightedSum(xs, weights, operands);
    operands = 0;
  }

  /** The vectors that this allocates for that many neighbours. */
  static int vectors(int neighbours) {
    return neighbours <= DIRECT ? 0 : 1 + neighbours;
  }

  private void begin(FlatVector own) {
    int degree = neighbours.size();
    if (prefixSum == null) {
      prefixSum = own.precision().zeros(own.length());
    }
    while (suffixSums.size() < degree) {
      suffixSums.add(own.precision().zeros(own.length()));
    }
    prefixSum.copyFrom(own);
    prefixCount = 1;
    // suffixSums[k] = sum of the messages from k + 1, k + 2, …
    for (int k = degree - 2; k >= 0; k--) {
      if (k < degree - 2) {
        operand(suffixSums.get(k + 1), 1);
      }
      operandsOf(edges.get(k + 1));
      sumInto(suffixSums.get(k));
    }
    next = 0;
    sumsValid = true;
  }

  private double fromRunningSums(int at, FlatVector into) {
    FlatVector sum = Objects.requireNonNull(prefixSum);
    operand(sum, 1);
    double count = prefixCount;
    if (at < neighbours.size() - 1) {
      operand(suffixSums.get(at), 1);
      for (int k = at + 1; k < edges.size(); k++) {
        count += countOf(edges.get(k));
      }
    }
    sumInto(into);
    for (Entry e : edges.get(at)) {
      if (!e.relayed) {
        sum.axpy(1, e.vector());
        prefixCount += e.count;
      }
    }
    next = at + 1;
    return count;
  }

  private static double countOf(List<Entry> edge) {
    double count = 0;
    for (int i = 0; i < edge.size(); i++) {
      count += edge.get(i).relayed ? 0 : edge.get(i).count;
    }
    return count;
  }

  @Override
  public void close() {
    for (List<Entry> edge : edges) {
      edge.forEach(e -> e.lease.close());
      edge.clear();
    }
    sumsValid = false;
  }
}
