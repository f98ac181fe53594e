package org.estafette.topology;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.apiguardian.api.API;

/**
 * An immutable undirected graph over the nodes 0 … size − 1, without loops or parallel edges. It
 * may be disconnected; see {@link #connected()}.
 */
@API(status = API.Status.STABLE)
public final class Graph {
  /** In {@link #distances()}: no path. */
  public static final int UNREACHABLE = -1;

  private final int[][] neighbours;
  private final List<Edge> edges;

  private Graph(int[][] neighbours, List<Edge> edges) {
    this.neighbours = neighbours;
    this.edges = edges;
  }

  /**
   * A graph of {@code size} nodes. An edge given twice, or from both ends, counts once.
   *
   * @throws IllegalArgumentException if there are no nodes, or an edge has an unknown node
   */
  public static Graph of(int size, Collection<Edge> edges) {
    Checks.require(size >= 1, "size=%s (expected at least one node)", size);
    TreeSet<Edge> sorted = new TreeSet<>(edges);
    int[] degrees = new int[size];
    for (Edge e : sorted) {
      if (e.b() >= size) {
        throw Checks.refusal(
            "edge %s names node %s (expected nodes 0 … %s of a graph with n=%s)",
            e, e.b(), size - 1, size);
      }
      degrees[e.a()]++;
      degrees[e.b()]++;
    }
    int[][] neighbours = new int[size][];
    Arrays.setAll(neighbours, i -> new int[degrees[i]]);
    int[] next = new int[size];
    // Edges are sorted, so adding the smaller neighbours first keeps every row ascending.
    for (Edge e : sorted) {
      neighbours[e.b()][next[e.b()]++] = e.a();
    }
    for (Edge e : sorted) {
      neighbours[e.a()][next[e.a()]++] = e.b();
    }
    return new Graph(neighbours, List.copyOf(sorted));
  }

  /** Number of nodes. */
  public int size() {
    return neighbours.length;
  }

  /** Number of neighbours of a node. */
  public int degree(int node) {
    return neighbours[node].length;
  }

  /** The {@code k}-th neighbour of a node, in ascending order. */
  public int neighbour(int node, int k) {
    return neighbours[node][k];
  }

  /** The neighbours of a node in ascending order; a copy. */
  public int[] neighbours(int node) {
    return neighbours[node].clone();
  }

  /** Whether an edge joins the two. */
  public boolean adjacent(int a, int b) {
    return Arrays.binarySearch(neighbours[a], b) >= 0;
  }

  /** All edges, each once, in ascending order. */
  public List<Edge> edges() {
    return edges;
  }

  /** The largest number of neighbours of any node. */
  public int maxDegree() {
    return IntStream.range(0, size()).map(this::degree).max().orElseThrow();
  }

  /** Whether every node reaches every other one. */
  public boolean connected() {
    return components().size() == 1;
  }

  /** Whether the graph is connected and has no cycle. */
  public boolean isTree() {
    return edges.size() == size() - 1 && connected();
  }

  /** The connected components, each in ascending order, by their smallest node. */
  public List<int[]> components() {
    BitSet seen = new BitSet();
    List<int[]> parts = new ArrayList<>();
    for (int first = 0; first < size(); first = seen.nextClearBit(first)) {
      int[] distance = distancesFrom(first);
      int[] part = IntStream.range(0, size()).filter(j -> distance[j] != UNREACHABLE).toArray();
      Arrays.stream(part).forEach(seen::set);
      parts.add(part);
    }
    return parts;
  }

  /** Hops from one node to each; {@link #UNREACHABLE} where there is no path. */
  public int[] distancesFrom(int node) {
    return distancesFrom(node, neighbours);
  }

  /** The same along arcs, which are given as the targets of each node. */
  static int[] distancesFrom(int node, int[][] targets) {
    int[] distance = new int[targets.length];
    Arrays.fill(distance, UNREACHABLE);
    distance[node] = 0;
    int[] queue = new int[targets.length];
    queue[0] = node;
    int filled = 1;
    for (int head = 0; head < filled; head++) {
      int from = queue[head];
      for (int to : targets[from]) {
        if (distance[to] == UNREACHABLE) {
          distance[to] = distance[from] + 1;
          queue[filled++] = to;
        }
      }
    }
    return distance;
  }

  /** Hops between every two nodes, [size][size]; {@link #UNREACHABLE} where there is no path. */
  public int[][] distances() {
    return IntStream.range(0, size()).mapToObj(this::distancesFrom).toArray(int[][]::new);
  }

  /**
   * The longest of the shortest paths, in hops.
   *
   * @throws IllegalStateException for a disconnected graph
   */
  public int diameter() {
    if (!connected()) {
      throw new IllegalStateException(
          "a disconnected graph has no diameter: parts=" + components().size());
    }
    return IntStream.range(0, size()).map(this::eccentricity).max().orElseThrow();
  }

  /** The node of minimum eccentricity, the smallest on ties: a good root. */
  public int centre() {
    List<Integer> all = IntStream.range(0, size()).mapToObj(this::eccentricity).toList();
    return all.indexOf(Collections.min(all));
  }

  /** Hops to the farthest node that a node reaches. */
  int eccentricity(int node) {
    return Arrays.stream(distancesFrom(node)).max().orElseThrow();
  }

  @Override
  public boolean equals(Object o) {
    return o instanceof Graph g && size() == g.size() && edges.equals(g.edges);
  }

  @Override
  public int hashCode() {
    return 31 * size() + edges.hashCode();
  }

  @Override
  public String toString() {
    return "Graph[n=" + size() + ", edges=" + edges + "]";
  }
}
