package org.estafette.topology;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/** Spanning trees, which let a relay run on any connected graph. */
public final class SpanningTree {

  private SpanningTree() {}

  /**
   * The breadth-first tree over all nodes of the graph, whose delays are short. It reaches every
   * node by the shortest path from the root, the smallest one in lexicographic order.
   *
   * @throws IllegalArgumentException for a disconnected graph or an unknown root
   */
  public static Graph of(Graph graph, int root) {
    if (root < 0 || root >= graph.size()) {
      throw new IllegalArgumentException(
          "root=" + root + " (expected a node 0 … " + (graph.size() - 1) + ")");
    }
    List<Edge> edges = breadthFirst(graph, root);
    if (edges.size() != graph.size() - 1) {
      throw new IllegalArgumentException(
          "root "
              + root
              + " reaches "
              + (edges.size() + 1)
              + " of n="
              + graph.size()
              + " nodes (expected a connected graph; add edges between its "
              + graph.components().size()
              + " parts)");
    }
    return Graph.of(graph.size(), edges);
  }

  private static List<Edge> breadthFirst(Graph graph, int root) {
    boolean[] seen = new boolean[graph.size()];
    seen[root] = true;
    ArrayDeque<Integer> queue = new ArrayDeque<>(List.of(root));
    List<Edge> edges = new ArrayList<>();
    while (!queue.isEmpty()) {
      int from = queue.remove();
      for (int to : graph.neighbours(from)) {
        if (!seen[to]) {
          seen[to] = true;
          edges.add(new Edge(from, to));
          queue.add(to);
        }
      }
    }
    return edges;
  }
}
