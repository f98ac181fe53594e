package org.estafette.topology;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;

/** An immutable directed graph over the nodes 0 … size − 1, for push-sum. */
public final class DirectedGraph {
  private final int[][] targets;
  private final int[][] sources;

  private DirectedGraph(int[][] targets, int[][] sources) {
    this.targets = targets;
    this.sources = sources;
  }

  /**
   * A graph of {@code size} nodes; an arc given twice counts once.
   *
   * @throws IllegalArgumentException if there are no nodes, or an arc has an unknown node
   */
  public static DirectedGraph of(int size, Collection<DirectedEdge> arcs) {
    Checks.require(size >= 1, "size=%s (expected at least one node)", size);
    List<TreeSet<Integer>> out = Stream.generate(TreeSet<Integer>::new).limit(size).toList();
    List<TreeSet<Integer>> in = Stream.generate(TreeSet<Integer>::new).limit(size).toList();
    for (DirectedEdge arc : arcs) {
      if (arc.from() >= size || arc.to() >= size) {
        throw Checks.refusal(
            "arc %s (expected nodes 0 … %s of a graph with n=%s)", arc, size - 1, size);
      }
      out.get(arc.from()).add(arc.to());
      in.get(arc.to()).add(arc.from());
    }
    return new DirectedGraph(arrays(out), arrays(in));
  }

  /** Both directions of every edge. */
  public static DirectedGraph of(Graph graph) {
    List<DirectedEdge> arcs = new ArrayList<>();
    for (Edge e : graph.edges()) {
      arcs.add(new DirectedEdge(e.a(), e.b()));
      arcs.add(new DirectedEdge(e.b(), e.a()));
    }
    return of(graph.size(), arcs);
  }

  /** Each node sends to those 1, 2, 4, … &lt; n ahead of it: the static exponential graph. */
  public static DirectedGraph exponential(int n) {
    List<DirectedEdge> arcs = new ArrayList<>();
    for (int i = 0; i < n; i++) {
      for (int offset = 1; offset < n; offset *= 2) {
        arcs.add(new DirectedEdge(i, (i + offset) % n));
      }
    }
    return of(n, arcs);
  }

  private static int[][] arrays(List<TreeSet<Integer>> sets) {
    int[][] rows = new int[sets.size()][];
    Arrays.setAll(rows, i -> sets.get(i).stream().mapToInt(Integer::intValue).toArray());
    return rows;
  }

  public int size() {
    return targets.length;
  }

  public int outDegree(int node) {
    return targets[node].length;
  }

  /** A node's out-neighbours, ascending; a copy. */
  public int[] targets(int node) {
    return targets[node].clone();
  }

  /** A node's in-neighbours, ascending; a copy. */
  public int[] sources(int node) {
    return sources[node].clone();
  }

  /** Whether every node reaches every other one along the arcs; push-sum needs it. */
  public boolean stronglyConnected() {
    return reachesAll(targets) && reachesAll(sources);
  }

  private static boolean reachesAll(int[][] next) {
    return Arrays.stream(Graph.distancesFrom(0, next)).noneMatch(d -> d == Graph.UNREACHABLE);
  }
}
