package org.estafette.topology;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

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
    SortedMap<Integer, Integer> parents = parents(graph, root);
    if (parents.size() != graph.size()) {
      throw Checks.refusal(
          "root %s reaches %s of n=%s nodes (expected a connected graph; add edges between its %s"
              + " parts)",
          root, parents.size(), graph.size(), graph.components().size());
    }
    parents.remove(root);
    return Graph.of(
        graph.size(),
        parents.entrySet().stream().map(e -> new Edge(e.getKey(), e.getValue())).toList());
  }

  /** The parent in that tree of each node that the root reaches. */
  static SortedMap<Integer, Integer> parents(Graph graph, int root) {
    int last = graph.size() - 1;
    Checks.require(root >= 0 && root <= last, "root=%s (expected a node 0 … %s)", root, last);
    SortedMap<Integer, Integer> parents = new TreeMap<>(Map.of(root, RelayTree.NONE));
    ArrayDeque<Integer> queue = new ArrayDeque<>(List.of(root));
    while (!queue.isEmpty()) {
      int from = queue.remove();
      for (int to : graph.neighbours(from)) {
        if (parents.putIfAbsent(to, from) == null) {
          queue.add(to);
        }
      }
    }
    return parents;
  }
}
