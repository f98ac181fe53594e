package org.estafette.algorithm.peer;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedSet;
import java.util.function.Function;
import org.estafette.algorithm.PeerId;
import org.estafette.notice.Require;
import org.estafette.topology.DirectedEdge;
import org.estafette.topology.DirectedGraph;
import org.estafette.topology.Edge;
import org.estafette.topology.Graph;
import org.estafette.topology.MixingMatrix;

/**
 * Gossip over a fixed graph. If workers are lost, the remaining graph keeps its edges and gets new
 * weights; disconnected parts are joined by an edge between their lowest slots. A worker whose slot
 * is not in the graph is attached to the live worker with the fewest neighbours.
 */
final class FixedGraphView extends CachingGraphView<FixedGraphView.LiveGraph> {
  record LiveGraph(int[] slots, MixingMatrix weights, DirectedGraph arcs) {}

  /** Builds the graph over the given live slots. */
  private final Function<int[], LiveGraph> builder;

  FixedGraphView(Graph graph, Function<Graph, MixingMatrix> weights) {
    this.builder =
        slots -> {
          Graph rest = restOf(graph, slots);
          return new LiveGraph(slots, weights.apply(rest), DirectedGraph.of(rest));
        };
  }

  /** For push-sum: column-stochastic weights on a directed graph. */
  FixedGraphView(DirectedGraph directed) {
    this.builder =
        slots -> {
          DirectedGraph rest = restOf(directed, slots);
          return new LiveGraph(slots, MixingMatrix.columnStochastic(rest), rest);
        };
  }

  @Override
  public Neighbourhood around(PeerId self, SortedSet<PeerId> live, long round, int exchange) {
    LiveGraph graph = graph(live);
    int i = Arrays.binarySearch(graph.slots, self.slot());
    Require.argument(i >= 0, "%s is not live (expected one of %s)", self, live);
    List<PeerId> to = new ArrayList<>();
    List<Double> toWeights = new ArrayList<>();
    for (int j : graph.arcs.targets(i)) {
      to.add(PeerId.worker(graph.slots[j]));
      toWeights.add(graph.weights.weight(j, i));
    }
    List<PeerId> from = new ArrayList<>();
    List<Double> fromWeights = new ArrayList<>();
    for (int j : graph.arcs.sources(i)) {
      from.add(PeerId.worker(graph.slots[j]));
      fromWeights.add(graph.weights.weight(i, j));
    }
    return new Neighbourhood(
        self, graph.slots.length, to, from, graph.weights.weight(i, i), fromWeights, toWeights);
  }

  @Override
  LiveGraph build(SortedSet<PeerId> live) {
    return builder.apply(live.stream().mapToInt(PeerId::slot).toArray());
  }

  /** The graph over the live slots, renumbered by rank. */
  private static Graph restOf(Graph graph, int[] slots) {
    List<Edge> edges = new ArrayList<>();
    for (Edge e : graph.edges()) {
      int a = Arrays.binarySearch(slots, e.a());
      int b = Arrays.binarySearch(slots, e.b());
      if (a >= 0 && b >= 0) {
        edges.add(new Edge(a, b));
      }
    }
    Graph rest = Graph.of(slots.length, edges);
    int known = (int) Arrays.stream(slots).filter(slot -> slot < graph.size()).count();
    rest = joined(rest, known);
    for (int i = Math.max(known, 1); i < slots.length; i++) {
      int host = 0;
      for (int j = 1; j < i; j++) {
        host = rest.degree(j) < rest.degree(host) ? j : host;
      }
      edges = new ArrayList<>(rest.edges());
      edges.add(new Edge(host, i));
      rest = Graph.of(slots.length, edges);
    }
    return rest;
  }

  /** Connects the components of the first {@code known} nodes. */
  private static Graph joined(Graph rest, int known) {
    List<Edge> edges = new ArrayList<>(rest.edges());
    int before = -1;
    for (int[] part : rest.components()) {
      if (part[0] < known) {
        if (before >= 0) {
          edges.add(new Edge(before, part[0]));
        }
        before = part[0];
      }
    }
    return Graph.of(rest.size(), edges);
  }

  private static DirectedGraph restOf(DirectedGraph graph, int[] slots) {
    List<DirectedEdge> arcs = new ArrayList<>();
    for (int a = 0; a < slots.length; a++) {
      if (slots[a] < graph.size()) {
        for (int target : graph.targets(slots[a])) {
          int b = Arrays.binarySearch(slots, target);
          if (b >= 0) {
            arcs.add(new DirectedEdge(a, b));
          }
        }
      }
    }
    DirectedGraph rest = DirectedGraph.of(slots.length, arcs);
    if (!rest.stronglyConnected()) {
      // A ring through all live workers, in addition to the remaining edges.
      for (int a = 0; a < slots.length && slots.length > 1; a++) {
        arcs.add(new DirectedEdge(a, (a + 1) % slots.length));
      }
      rest = DirectedGraph.of(slots.length, arcs);
    }
    return rest;
  }
}
