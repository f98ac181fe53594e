package org.estafette.topology;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The tree along which RelaySum passes sums, at one generation. Nodes keep their numbers across
 * repairs, so the numbers may have gaps. The root does not affect the sum; it only determines which
 * node adopts a dead node's children. Immutable.
 */
public final class RelayTree {
  /** The parent of the root. */
  public static final int NONE = -1;

  private final long generation;
  private final SortedMap<Integer, Integer> parentOf;
  private final int[] nodes;
  private final int[] parents;
  private final int[][] children;
  private final int[] depths;
  private final int[] sizes;

  private RelayTree(long generation, SortedMap<Integer, Integer> parentOf) {
    this.generation = generation;
    this.parentOf = parentOf;
    this.nodes = parentOf.keySet().stream().mapToInt(Integer::intValue).toArray();
    this.parents = parentOf.values().stream().mapToInt(Integer::intValue).toArray();
    this.children = childrenOf();
    this.depths = new int[nodes.length];
    this.sizes = new int[nodes.length];
    measure();
  }

  /**
   * The tree of generation 0 over all nodes of a graph.
   *
   * @throws IllegalArgumentException if the graph is not a tree, or the root is not in it
   */
  public static RelayTree of(Graph tree, int root) {
    if (!tree.isTree()) {
      throw new IllegalArgumentException(
          "a relay needs a tree (expected n − 1 = "
              + (tree.size() - 1)
              + " edges without a cycle, was "
              + tree.edges().size()
              + (tree.connected() ? "" : " and not connected")
              + "); use SpanningTree.of(graph, root, BFS)");
    }
    if (root < 0 || root >= tree.size()) {
      throw new IllegalArgumentException(
          "root=" + root + " (expected a node 0 … " + (tree.size() - 1) + ")");
    }
    TreeMap<Integer, Integer> parentOf = new TreeMap<>();
    parentOf.put(root, NONE);
    List<Integer> queue = new ArrayList<>(List.of(root));
    for (int head = 0; head < queue.size(); head++) {
      int from = queue.get(head);
      for (int to : tree.neighbours(from)) {
        if (parentOf.putIfAbsent(to, from) == null) {
          queue.add(to);
        }
      }
    }
    return new RelayTree(0, parentOf);
  }

  /**
   * A tree over any nodes.
   *
   * @param generation number of repairs so far
   * @param parentOf the parent of each node, {@link #NONE} for the root
   * @throws IllegalArgumentException if that is not a tree
   */
  public static RelayTree of(long generation, Map<Integer, Integer> parentOf) {
    TreeMap<Integer, Integer> parents = new TreeMap<>(parentOf);
    List<Integer> roots = new ArrayList<>();
    parents.forEach((node, parent) -> {
      if (node < 0) {
        throw new IllegalArgumentException("node=" + node + " (expected numbers from 0)");
      }
      if (parent == NONE) {
        roots.add(node);
      } else if (!parents.containsKey(parent)) {
        throw new IllegalArgumentException(
            "node "
                + node
                + " has parent "
                + parent
                + ", which is not in the tree (expected one of "
                + parents.keySet()
                + ")");
      }
    });
    if (roots.size() != 1) {
      throw new IllegalArgumentException("roots=" + roots + " (expected exactly one)");
    }
    RelayTree tree = new RelayTree(generation, parents);
    int reached = tree.sizes[tree.index(roots.getFirst())];
    if (reached != parents.size()) {
      throw new IllegalArgumentException(
          "parents "
              + parents
              + " form a cycle (expected all "
              + parents.size()
              + " nodes under root "
              + roots.getFirst()
              + ", found "
              + reached
              + ")");
    }
    return tree;
  }

  private int[][] childrenOf() {
    List<List<Integer>> lists = new ArrayList<>();
    for (int i = 0; i < nodes.length; i++) {
      lists.add(new ArrayList<>());
    }
    parentOf.forEach((node, parent) -> {
      if (parent != NONE) {
        lists.get(index(parent)).add(node);
      }
    });
    int[][] all = new int[nodes.length][];
    Arrays.setAll(all, i -> lists.get(i).stream().mapToInt(Integer::intValue).toArray());
    return all;
  }

  /** Depths from the root down, sizes of subtrees from the leaves up. */
  private void measure() {
    List<Integer> order = new ArrayList<>(List.of(root()));
    for (int head = 0; head < order.size(); head++) {
      for (int child : children[index(order.get(head))]) {
        depths[index(child)] = depths[index(order.get(head))] + 1;
        order.add(child);
      }
    }
    for (int node : order.reversed()) {
      sizes[index(node)] = 1;
      for (int child : children[index(node)]) {
        sizes[index(node)] += sizes[index(child)];
      }
    }
  }

  private int index(int node) {
    int i = Arrays.binarySearch(nodes, node);
    if (i < 0) {
      throw new IllegalArgumentException(
          "node="
              + node
              + " is not in the tree of generation "
              + generation
              + " (expected one of "
              + Arrays.toString(nodes)
              + ")");
    }
    return i;
  }

  /** Number of repairs so far; messages from another generation are refused. */
  public long generation() {
    return generation;
  }

  public int size() {
    return nodes.length;
  }

  /** The nodes in ascending order; a copy. */
  public int[] nodes() {
    return nodes.clone();
  }

  public boolean contains(int node) {
    return Arrays.binarySearch(nodes, node) >= 0;
  }

  public int root() {
    for (int i = 0; i < nodes.length; i++) {
      if (parents[i] == NONE) {
        return nodes[i];
      }
    }
    throw new IllegalStateException("no root in " + parentOf);
  }

  /** A node's parent; {@link #NONE} for the root. */
  public int parent(int node) {
    return parents[index(node)];
  }

  /** A node's children, ascending; a copy. */
  public int[] children(int node) {
    return children[index(node)].clone();
  }

  /** Parent and children, ascending. */
  public int[] neighbours(int node) {
    int parent = parent(node);
    int[] below = children[index(node)];
    if (parent == NONE) {
      return below.clone();
    }
    int[] all = Arrays.copyOf(below, below.length + 1);
    all[below.length] = parent;
    Arrays.sort(all);
    return all;
  }

  /** Hops to the root. */
  public int depth(int node) {
    return depths[index(node)];
  }

  /** The edges in ascending order. */
  public List<Edge> edges() {
    List<Edge> edges = new ArrayList<>();
    parentOf.forEach((node, parent) -> {
      if (parent != NONE) {
        edges.add(new Edge(node, parent));
      }
    });
    Collections.sort(edges);
    return edges;
  }

  /** The parent of each node, {@link #NONE} for the root; unmodifiable. */
  public Map<Integer, Integer> parents() {
    return Collections.unmodifiableSortedMap(parentOf);
  }

  /** τ_max: after that many rounds every node's sum includes all others. */
  public int maxDelay(RelayTiming timing) {
    return timing.delay(diameter());
  }

  /** The longest path, in hops. */
  public int diameter() {
    int[] height = new int[nodes.length];
    int longest = 0;
    List<Integer> byDepth = new ArrayList<>(parentOf.keySet());
    byDepth.sort((x, y) -> Integer.compare(depth(y), depth(x)));
    for (int node : byDepth) {
      int first = 0;
      int second = 0;
      for (int child : children[index(node)]) {
        int arm = height[index(child)] + 1;
        second = Math.max(second, Math.min(first, arm));
        first = Math.max(first, arm);
      }
      height[index(node)] = first;
      longest = Math.max(longest, first + second);
    }
    return longest;
  }

  /** Mean hops over all ordered pairs, including each node with itself. */
  public double meanDistance() {
    double n = nodes.length;
    double sum = 0;
    for (int i = 0; i < nodes.length; i++) {
      // The edge to i's parent is on every path into or out of i's subtree; the root adds 0.
      sum += 2.0 * sizes[i] * (n - sizes[i]);
    }
    return sum / (n * n);
  }

  /**
   * κ = 1 + mean_ij τ_ij: the factor by which RelaySGD is slower than SGD at the same learning
   * rate; multiply the rate by it to compare.
   */
  public double correction(RelayTiming timing) {
    double n = nodes.length;
    double mean = meanDistance();
    return timing == RelayTiming.OVERLAPPED ? 1 + mean : mean + 1 / n;
  }

  /** The tree as a graph over 0 … size − 1, in the order of {@link #nodes()}. */
  public Graph graph() {
    List<Edge> renumbered = new ArrayList<>();
    for (Edge e : edges()) {
      renumbered.add(new Edge(index(e.a()), index(e.b())));
    }
    return Graph.of(nodes.length, renumbered);
  }

  @Override
  public boolean equals(Object o) {
    return o instanceof RelayTree t && generation == t.generation && parentOf.equals(t.parentOf);
  }

  @Override
  public int hashCode() {
    return 31 * Long.hashCode(generation) + parentOf.hashCode();
  }

  @Override
  public String toString() {
    return "RelayTree[generation="
        + generation
        + ", root="
        + root()
        + ", parents="
        + parentOf
        + "]";
  }
}
