package org.estafette.lab.experiment.model;

import java.util.SortedSet;
import java.util.function.LongToDoubleFunction;
import java.util.stream.Stream;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.peer.GraphView;
import org.estafette.algorithm.peer.Neighbourhood;
import org.estafette.algorithm.peer.PeerPlan;
import org.estafette.lab.experiment.LockStep;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Precision;
import org.estafette.methods.peer.gossip.DpSgd;
import org.estafette.simulation.MessageLoss;
import org.estafette.topology.Graph;
import org.estafette.topology.MixingMatrix;

/**
 * D-SGD with decaying gains (Swenson, Murray, Kar and Poor, arXiv 2003.02818):
 *
 * <pre>x_n ← x_n − α_k·g_n + β_k·Σ_{l~n} (x_l − x_n),  k = 1, 2, …</pre>
 *
 * This is {@link DpSgd} in the form that averages the parameters from before the step, on a graph
 * whose edges weigh β_k.
 */
public final class DecayingGossip {
  /** Writes a worker's gradient in step k. */
  @FunctionalInterface
  public interface Gradients {
    void gradient(int worker, long k, FlatVector at, FlatVector into);
  }

  private DecayingGossip() {}

  /** One worker for each node of the graph, from the point of that index. */
  public static LockStep start(
      Graph graph,
      double[][] points,
      LongToDoubleFunction alpha,
      LongToDoubleFunction beta,
      Gradients gradients) {
    int length = points[0].length;
    LockStep workers =
        new LockStep(
            Stream.generate(() -> new DpSgd(length, Precision.FLOAT64, true))
                .limit(graph.size())
                .toList(),
            new FadingEdges(graph, beta),
            PeerPlan.Pace.SYNCHRONOUS,
            (worker, round, at, delta) -> {
              double rate = alpha.applyAsDouble(round + 1);
              gradients.gradient(worker, round + 1, at, delta);
              delta.scale(rate);
              return rate;
            },
            MessageLoss.NONE,
            Float64Vector.zeros(length));
    for (int n = 0; n < graph.size(); n++) {
      workers.parameters(n).copyFrom(Float64Vector.of(points[n]));
    }
    return workers;
  }

  private record FadingEdges(Graph graph, LongToDoubleFunction weight) implements GraphView {
    @Override
    public Neighbourhood around(PeerId self, SortedSet<PeerId> live, long round, int exchange) {
      return GraphView.gossip(graph, g -> MixingMatrix.edgeWeight(g, weight.applyAsDouble(round)))
          .around(self, live, round, exchange);
    }

    @Override
    public boolean varying() {
      return true;
    }
  }
}
