package org.estafette.methods.peer.gossip;

import com.google.auto.service.AutoService;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Function;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.algorithm.peer.GraphView;
import org.estafette.algorithm.peer.Neighbourhood;
import org.estafette.algorithm.peer.PeerMethod;
import org.estafette.algorithm.peer.PeerMethodProvider;
import org.estafette.algorithm.peer.PeerPlan.Pace;
import org.estafette.algorithm.peer.PeerProvider;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Layout;
import org.estafette.memory.Lease;
import org.estafette.memory.Precision;
import org.estafette.topology.DirectedGraph;
import org.estafette.topology.Graph;
import org.estafette.topology.MixingMatrix;
import org.estafette.topology.advice.GraphRequirements;

/**
 * Push-sum (Kempe et al., 2003; with gradients Nedić and Olshevsky, 2016, Assran et al., 2019) on
 * any directed graph. A worker holds mass (x, w), w = 1 at the start; gradients are taken at z =
 * x/w. It sends P_ji·(x, w) to each j and keeps the rest; the columns of P sum to 1, so that Σx and
 * Σw are conserved on any graph. Shares that were not composed stay with the worker.
 *
 * <p>Each message counts exactly once, whenever it arrives. A lost one takes its mass with it;
 * {@link AsyncPushSum} is for lossy networks.
 */
public final class PushSum extends AbstractPushSum {
  /** How a step on z is applied to x. */
  public enum Step {
    /** x ← x − Δ: as published. Diverges if w becomes small, as with unequal speeds. */
    PLAIN,
    /** x ← x − w·Δ, which is z ← z − Δ. */
    WEIGHTED
  }

  private double sentShare;

  public PushSum(long length, Precision precision, Step step) {
    super(length, precision, step);
  }

  @Override
  public void rewire(Neighbourhood to, long generation) {
    settle(); // Shares composed for the previous graph count as sent.
    around = to;
  }

  @Override
  public boolean conflatable() {
    return false;
  }

  @Override
  void settle() {
    if (sentShare != 0) {
      own.scale(1 - sentShare);
      weight *= 1 - sentShare;
      sentShare = 0;
    }
  }

  @Override
  public double compose(PeerId to, int part, FlatVector into) {
    double share = share(to);
    sentShare += share;
    into.copyFrom(own);
    into.scale(share);
    return share * weight;
  }

  @Override
  public void receive(PeerId from, int part, double mass, Lease values) {
    try (values) {
      FlatVector message = values.vector();
      arrived.axpy(1, message);
      arrivedWeight += mass;
      point.copyFrom(own);
      point.scale(1 / weight);
      point.axpy(-1 / mass, message);
      squares += point.squaredNorm();
      received++;
    }
  }

  abstract static class OnDirectedGraphs implements PeerMethodProvider {
    @Override
    public Set<Pace> paces() {
      return EnumSet.of(Pace.SYNCHRONOUS, Pace.ASYNCHRONOUS);
    }

    @Override
    public GraphRequirements graphNeeds() {
      return new GraphRequirements.Connection();
    }

    @Override
    public GraphView graphView(
        Request request, Graph graph, Function<Graph, MixingMatrix> weights) {
      return GraphView.pushSum(DirectedGraph.of(graph));
    }
  }

  @AutoService(PeerProvider.class)
  public static final class Provider extends OnDirectedGraphs {
    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of(
              "push-sum", "Sends weighted shares of the model, also along directed edges.")
          .only(StrategyKind.GOSSIP);
    }

    @Override
    public PeerMethod method(Request request, Layout layout, Precision precision) {
      return request.pace() == Pace.ASYNCHRONOUS
          ? new AsyncPushSum(layout.length(), precision, Step.WEIGHTED)
          : new PushSum(layout.length(), precision, Step.PLAIN);
    }
  }
}
