package org.estafette.methods.peer.gossip;

import com.google.auto.service.AutoService;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.algorithm.peer.Neighbourhood;
import org.estafette.algorithm.peer.PeerMethod;
import org.estafette.algorithm.peer.PeerMethodProvider;
import org.estafette.algorithm.peer.PeerProvider;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Layout;
import org.estafette.memory.Lease;
import org.estafette.memory.Precision;
import org.estafette.memory.TensorSpec;
import org.estafette.notice.Require;

/**
 * PowerGossip (Vogels, Karimireddy and Jaggi, 2020): each edge tracks the difference between its
 * ends, matrix by matrix, by power iterations of rank r that are warm-started from one another. In
 * an iteration of odd count both ends orthonormalise q and send X·q, and p = X_hi·q − X_lo·q; in
 * one of even count p and Xᵀ·p. Then X_hi ← X_hi − W_ij·p·qᵀ and X_lo ← X_lo + W_ij·p·qᵀ, all edges
 * from the same X. Other tensors are averaged directly in the first exchange of a round. The first
 * round does not change the matrices, because all workers start from the same parameters. Its
 * exchanges take place anyway, because a joining worker's first round is not the others' first.
 *
 * <p>A message holds r·m or r·c numbers per matrix, then the other parameters, at the front of the
 * vector, and only these are sent. Its mass is 1 + the iterations that its sender has done on this
 * edge. If the two counts differ because a message was lost, both restart from the basis of the
 * larger count: mismatched factors would drive the workers apart.
 */
public final class PowerGossip implements PeerMethod {
  private static final long NONE = Long.MIN_VALUE;

  private final int iterations;
  private final EdgeBasis basis;
  private final List<MatrixSlice> matrices;
  private final List<TensorSpec> others;
  private final FlatVector own;
  private final Map<PeerId, PowerEdge> edges = new TreeMap<>();
  private final Map<PeerId, Lease> received = new HashMap<>();
  private final Map<PeerId, Double> counts = new HashMap<>();
  private Neighbourhood around = Neighbourhood.NONE;
  private long generation = NONE;
  private boolean firstRound = true;
  private int exchange;
  private long composed;
  private double spread = Double.NaN;

  /**
   * @param rank r
   * @param iterations power iterations per round, one exchange each
   */
  public PowerGossip(
      Layout layout, Precision precision, int rank, int iterations, EdgeBasis basis) {
    Require.argument(
        rank >= 1 && iterations >= 1, "rank=%s, iterations=%s (expected >= 1)", rank, iterations);
    this.iterations = iterations;
    this.basis = basis;
    this.matrices = MatrixSlice.of(layout, rank);
    this.others = layout.tensors().stream().filter(t -> !MatrixSlice.isMatrix(t)).toList();
    this.own = precision.zeros(layout.length());
  }

  @Override
  public int vectors(int neighbours) {
    return 1;
  }

  @Override
  public void rewire(Neighbourhood to, long newGeneration) {
    if (generation != NONE && newGeneration > generation) {
      edges.clear();
    }
    generation = newGeneration;
    around = to;
    close();
    for (PeerId peer : to.from()) {
      edges.computeIfAbsent(
          peer,
          p -> {
            PowerEdge edge = new PowerEdge(matrices, basis, to.self().slot(), p.slot());
            if (!firstRound) {
              // If the other end joins, it skips its first round from the same factors.
              edge.skip(iterations);
            }
            return edge;
          });
    }
  }

  private PowerEdge edge(PeerId neighbour) {
    PowerEdge known = edges.get(neighbour);
    if (known == null) {
      throw new IllegalArgumentException(
          neighbour + " is not a neighbour (expected one of " + around.from() + ")");
    }
    return known;
  }

  @Override
  public boolean alike() {
    return false;
  }

  @Override
  public boolean conflatable() {
    return false;
  }

  @Override
  public void trained(FlatVector x, FlatVector delta, double rate) {
    own.difference(x, delta);
    exchange = 0;
  }

  @Override
  public double compose(PeerId to, int part, FlatVector into) {
    PowerEdge edge = edge(to);
    into.fill(0);
    if (!firstRound) {
      edge.compose(own, into);
    }
    long factors = firstRound ? 0 : products(edge.count());
    composed = exchange == 0 ? copyOthers(into, factors) : factors;
    return firstRound ? 0 : 1 + (double) edge.count();
  }

  @Override
  public long numbers() {
    return Math.max(1, composed); // A frame without a tensor would be dropped.
  }

  /** Number of product elements in a message of that iteration. */
  private long products(long count) {
    long sum = 0;
    for (MatrixSlice m : matrices) {
      sum += (long) (count % 2 == 1 ? m.rows() : m.columns()) * m.rank();
    }
    return sum;
  }

  /** Writes the tensors that are not matrices; returns where they end. */
  private long copyOthers(FlatVector into, long from) {
    long at = from;
    for (TensorSpec tensor : others) {
      for (long i = 0; i < tensor.size(); i++) {
        into.set(at++, own.get(tensor.offset() + i));
      }
    }
    return at;
  }

  @Override
  public void receive(PeerId from, int part, double mass, Lease values) {
    if (!around.from().contains(from)) {
      values.close();
      throw new IllegalArgumentException(
          "message from " + from + " (expected one of " + around.from() + ")");
    }
    Lease old = received.put(from, values);
    if (old != null) {
      old.close();
    }
    counts.put(from, mass);
  }

  @Override
  public boolean average(FlatVector x) {
    double squares = exchange == 0 ? averageOthers() : 0;
    int answered = received.size();
    for (int j = 0; j < around.from().size(); j++) {
      PeerId peer = around.from().get(j);
      Lease message = received.get(peer);
      PowerEdge edge = edge(peer);
      if (firstRound) {
        edge.skip(1);
      } else if (message != null && countOf(peer) != edge.count()) {
        edge.reset(Math.max(countOf(peer), edge.count()) + 1);
      } else if (message != null) {
        squares += edge.advance(message.vector());
        edge.move(own, around.fromWeights().get(j));
      }
    }
    close();
    spread = answered == 0 ? Double.NaN : Math.sqrt(squares / answered);
    exchange++;
    boolean more = exchange < iterations;
    firstRound &= more;
    x.copyFrom(own);
    return more;
  }

  /** The iterations that a neighbour has done on its edge; −1 in its first round. */
  private long countOf(PeerId neighbour) {
    return counts.getOrDefault(neighbour, 0.0).longValue() - 1;
  }

  /** Plain gossip of the tensors that are not matrices; returns the sum of squared distances. */
  private double averageOthers() {
    double squares = 0;
    List<FlatVector> messages = new ArrayList<>();
    List<Double> weights = new ArrayList<>();
    List<Long> starts = new ArrayList<>();
    double sum = around.selfWeight();
    for (int j = 0; j < around.from().size(); j++) {
      PeerId peer = around.from().get(j);
      Lease message = received.get(peer);
      if (message != null) {
        long count = countOf(peer);
        messages.add(message.vector());
        weights.add(around.fromWeights().get(j));
        starts.add(count < 0 ? 0 : products(count));
        sum += around.fromWeights().get(j);
      }
    }
    if (!(sum > 0)) {
      return 0;
    }
    long at = 0;
    for (TensorSpec tensor : others) {
      for (long i = 0; i < tensor.size(); i++, at++) {
        double mine = own.get(tensor.offset() + i);
        double mean = around.selfWeight() / sum * mine;
        for (int k = 0; k < messages.size(); k++) {
          double theirs = messages.get(k).get(starts.get(k) + at);
          mean += weights.get(k) / sum * theirs;
          squares += (theirs - mine) * (theirs - mine);
        }
        own.set(tensor.offset() + i, mean);
      }
    }
    return squares;
  }

  @Override
  public double spread() {
    return spread;
  }

  @Override
  public void close() {
    received.values().forEach(Lease::close);
    received.clear();
    counts.clear();
  }

  @AutoService(PeerProvider.class)
  public static final class Provider implements PeerMethodProvider {
    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of("powergossip", "Sends low-rank differences of matrices.")
          .only(StrategyKind.GOSSIP);
    }

    @Override
    public boolean sendsWholeModels() {
      return false;
    }

    @Override
    public PeerMethod method(Request request, Layout layout, Precision precision) {
      return new PowerGossip(layout, precision, 1, 1, EdgeBasis.seeded(0));
    }
  }
}
