package org.estafette.algorithm.peer.gossip;

import com.google.auto.service.AutoService;
import java.util.Map;
import java.util.TreeMap;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.algorithm.peer.Neighbourhood;
import org.estafette.algorithm.peer.PeerMethod;
import org.estafette.algorithm.peer.PeerProvider;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Layout;
import org.estafette.memory.Lease;
import org.estafette.memory.Precision;
import org.jspecify.annotations.Nullable;

/**
 * Push-sum for workers of unequal speed on a network that loses, doubles and reorders. A message
 * holds the sum of all mass that was ever given over its edge, and the receiver takes what is new
 * in it: the next message makes up for a lost one, and an older or doubled one says nothing new.
 * Its mass only grows, which tells older from newer. The step should be the weighted one, x ← x −
 * w·Δ: the published x ← x − Δ blows up where workers differ in speed.
 *
 * <p>A sum loses digits as it grows. What it could not take stays with the sender, so that no mass
 * is lost by rounding, however long the run.
 *
 * <p>When the live workers change, every edge restarts at 0 on both ends; what was on the way is
 * lost, in x and w alike, and leaves z = x/w where it was.
 */
public final class AsyncPushSum extends AbstractPushSum {
  private static final long NONE = Long.MIN_VALUE;

  /** Mass that went over one directed edge. */
  private static final class Edge {
    final FlatVector total;
    double weight;

    Edge(FlatVector total) {
      this.total = total;
    }
  }

  private final long length;
  private final Precision precision;
  private final Map<PeerId, Edge> given = new TreeMap<>();
  private final Map<PeerId, Edge> taken = new TreeMap<>();

  /** The shares sent since the last {@link #settle}, as rounded by the edges' sums. */
  private final FlatVector composed;

  private double leaving;
  private long epoch = NONE;

  /** For vectors of that length and precision. */
  public AsyncPushSum(long length, Precision precision, PushSum.Step step) {
    super(length, precision, step);
    this.length = length;
    this.precision = precision;
    this.composed = precision.zeros(length);
  }

  @Override
  public void rewire(Neighbourhood to, long newEpoch) {
    settle();
    around = to;
    if (epoch != NONE && newEpoch > epoch) {
      restart(given);
      restart(taken);
    }
    epoch = newEpoch;
    // Edges are made here, so that no vector is made in a round.
    to.to().forEach(peer -> edge(given, peer));
    to.from().forEach(peer -> edge(taken, peer));
  }

  private static void restart(Map<PeerId, Edge> edges) {
    for (Edge edge : edges.values()) {
      edge.total.fill(0);
      edge.weight = 0;
    }
  }

  private Edge edge(Map<PeerId, Edge> edges, PeerId peer) {
    @Nullable Edge known = edges.get(peer);
    if (known == null) {
      known = new Edge(precision.zeros(length));
      edges.put(peer, known);
    }
    return known;
  }

  @Override
  public boolean conflatable() {
    return true;
  }

  @Override
  void settle() {
    if (leaving != 0) {
      own.axpy(-1, composed);
      composed.fill(0);
      weight *= 1 - leaving;
      leaving = 0;
    }
  }

  @Override
  public double compose(PeerId to, int part, FlatVector into) {
    double share = share(to);
    Edge edge = edge(given, to);
    leaving += share;
    into.copyFrom(edge.total);
    edge.total.axpy(share, own);
    into.difference(edge.total, into);
    composed.axpy(1, into);
    edge.weight += share * weight;
    into.copyFrom(edge.total);
    return edge.weight;
  }

  @Override
  public void receive(PeerId from, int part, double mass, Lease values) {
    try (values) {
      Edge edge = edge(taken, from);
      if (!(mass > edge.weight)) {
        return; // Older than what was taken, or the same once more.
      }
      FlatVector message = values.vector();
      double fresh = mass - edge.weight;
      point.difference(message, edge.total);
      arrived.axpy(1, point);
      arrivedWeight += fresh;
      edge.total.copyFrom(message);
      edge.weight = mass;
      point.scale(1 / fresh);
      point.axpy(-1 / weight, own);
      squares += point.squaredNorm();
      heard++;
    }
  }

  /** {@code estafette.gossip.method = "async-push-sum"}. */
  @AutoService(PeerProvider.class)
  public static final class Provider extends PushSum.OnDirectedGraphs {
    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of(
              "async-push-sum",
              "Push-sum whose messages hold all that was ever sent, for asynchronous workers.")
          .only(StrategyKind.GOSSIP);
    }

    @Override
    public PeerMethod method(Request request, Layout layout, Precision precision) {
      return new AsyncPushSum(layout.length(), precision, PushSum.Step.WEIGHTED);
    }
  }
}
