package org.estafette.algorithm.peer;

import java.util.SortedSet;
import java.util.function.Function;
import org.estafette.algorithm.PeerId;
import org.estafette.topology.DirectedGraph;
import org.estafette.topology.Graph;
import org.estafette.topology.MixingMatrix;
import org.estafette.topology.RelayTree;

/**
 * The former name of {@link GraphView}, kept for existing programs.
 *
 * @deprecated use {@link GraphView}
 */
@Deprecated
public interface Surroundings extends GraphView {
  static Surroundings gossip(Graph graph, Function<Graph, MixingMatrix> weights) {
    return of(GraphView.gossip(graph, weights));
  }

  static Surroundings pushSum(DirectedGraph graph) {
    return of(GraphView.pushSum(graph));
  }

  static Surroundings exponential(int exchanges) {
    return of(GraphView.exponential(exchanges));
  }

  static Surroundings relay(RelayTree tree) {
    return of(GraphView.relay(tree));
  }

  static Surroundings relay(RelayTree even, RelayTree odd) {
    return of(GraphView.relay(even, odd));
  }

  private static Surroundings of(GraphView view) {
    return new Surroundings() {
      @Override
      public Neighbourhood around(PeerId self, SortedSet<PeerId> live, long round, int exchange) {
        return view.around(self, live, round, exchange);
      }

      @Override
      public SortedSet<PeerId> shared(SortedSet<PeerId> live) {
        return view.shared(live);
      }

      @Override
      public boolean varying() {
        return view.varying();
      }
    };
  }
}
