package org.estafette.methods.peer.gossip;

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
 * Push-sum for workers of unequal speed on a network that loses, duplicates and reorders messages.
 * A message holds the cumulative mass sent over its edge, and the receiver adds the increment: the
 * next message makes up for a lost one, and an old or duplicate one adds nothing. The mass only
 * grows, which orders the messages. The step should be the weighted one, x ← x − w·Δ: the published
 * x ← x − Δ diverges if workers differ in speed.
 *
 * <p>A sum loses precision as it grows. The rounding remainder stays with the sender, so that no
 * mass is lost by rounding, however long the run.
 *
 * <p>When the live workers change, every edge restarts at 0 on both ends; mass in flight is lost
 * from both x and w, which leaves z = x/w unchanged.
 *
 * <p>After k rounds in float32, the workers stay apart by about k·6·10⁻⁸ of what they send in one
 * round.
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

  private final Map<PeerId, Edge> outgoing = new TreeMap<>();
  private final Map<PeerId, Edge> incoming = new TreeMap<>();

  /** The shares sent since the last {@link #settle}, as rounded by the edges' sums. */
  private final FlatVector composed;

  private double leaving;
  private long generation = NONE;

  public AsyncPushSum(long length, Precision precision, PushSum.Step step) {
    super(length, precision, step);
    this.composed = precision.zeros(length);
  }

  @Override
  public int vectors(int neighbours) {
    return super.vectors(neighbours) + 1 + 2 * neighbours;
  }

  @Override
  public void rewire(Neighbourhood to, long newGeneration) {
    settle();
    around = to;
    if (generation != NONE && newGeneration > generation) {
      restart(outgoing);
      restart(incoming);
    }
    generation = newGeneration;
    // Edges are created here, so that rounds allocate no vectors.
    to.to().forEach(peer -> edge(outgoing, peer));
    to.from().forEach(peer -> edge(incoming, peer));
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
      known = new Edge(own.precision().zeros(own.length()));
      edges.put(peer, known);
    }
    return known;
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
    Edge edge = edge(outgoing, to);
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
      Edge edge = edge(incoming, from);
      if (!(mass > edge.weight)) {
        return; // Outdated or duplicate.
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
      received++;
    }
  }

  @AutoService(PeerProvider.class)
  public static final class Provider extends PushSum.OnDirectedGraphs {
    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of(
              "async-push-sum", "Push-sum with cumulative messages, for asynchronous workers.")
          .only(StrategyKind.GOSSIP);
    }

    @Override
    public PeerMethod method(Request request, Layout layout, Precision precision) {
      return new AsyncPushSum(layout.length(), precision, PushSum.Step.WEIGHTED);
    }
  }
}
