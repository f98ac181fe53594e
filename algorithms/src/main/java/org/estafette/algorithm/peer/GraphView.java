package org.estafette.algorithm.peer;

import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.estafette.algorithm.PeerId;
import org.estafette.topology.DirectedGraph;
import org.estafette.topology.Graph;
import org.estafette.topology.MixingMatrix;
import org.estafette.topology.RelayTree;

/**
 * The graph as each worker sees it. A pure function of its arguments, so workers that know the same
 * live set agree on the graph without communicating.
 */
public interface GraphView {
  /**
   * A worker's neighbourhood for one exchange.
   *
   * @param self a member of {@code live}
   * @param live the live workers of one generation
   * @param round rounds since the generation began, including this one: from 1
   * @param exchange index within that round, from 0
   */
  Neighbourhood around(PeerId self, SortedSet<PeerId> live, long round, int exchange);

  /**
   * Returns a set equal to {@code live}, if possible the same object for all workers, which lets
   * {@link #around} find its cached result quickly.
   */
  default SortedSet<PeerId> shared(SortedSet<PeerId> live) {
    return live;
  }

  /** Whether the graph changes between exchanges. */
  default boolean varying() {
    return false;
  }

  /**
   * Gossip over a graph whose nodes are slots.
   *
   * @param weights computes the weights of the remaining graph, such as {@link
   *     MixingMatrix#metropolisHastings}
   */
  static GraphView gossip(Graph graph, Function<Graph, MixingMatrix> weights) {
    return new FixedGraphView(graph, weights);
  }

  /**
   * Builds the graph anew for each number of live workers, who take its nodes in the order of their
   * slots.
   *
   * @param ofSize is empty if there is no graph of that size
   * @param otherwise serves such numbers; its nodes are slots
   */
  static GraphView elastic(IntFunction<Optional<GraphView>> ofSize, GraphView otherwise) {
    return new ElasticGraphView(ofSize, otherwise);
  }

  /** Push-sum over a directed graph whose nodes are slots, with column-stochastic weights. */
  static GraphView pushSum(DirectedGraph graph) {
    return new FixedGraphView(graph);
  }

  /**
   * The one-peer exponential graph, which changes with every exchange.
   *
   * @param exchanges exchanges per round
   */
  static GraphView exponential(int exchanges) {
    return new ExponentialGraphView(exchanges);
  }

  /** A relay tree whose nodes are slots, repaired when workers are not live. */
  static GraphView relay(RelayTree tree) {
    return new TreeGraphView(List.of(tree));
  }

  /** Two relay trees over the same slots, for parts 0 and 1. */
  static GraphView relay(RelayTree even, RelayTree odd) {
    return new TreeGraphView(List.of(even, odd));
  }
}
