package org.estafette.topology;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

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
  private final int root;
  private final int[] parents;
  private final int[][] children;
  private final int[] depths;
  private final int[] sizes;

  private RelayTree(long generation, int root, SortedMap<Integer, Integer> parentOf) {
    this.generation = generation;
    this.parentOf = parentOf;
    this.nodes = parentOf.keySet().stream().mapToInt(Integer::intValue).toArray();
    this.root = root;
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
      throw Checks.refusal(
          "a relay needs a tree (expected n − 1 = %s edges without a cycle, was %s%s); use"
              + " SpanningTree.of(graph, root, BFS)",
          tree.size() - 1, tree.edges().size(), tree.connected() ? "" : " and not connected");
    }
    return new RelayTree(0, root, SpanningTree.parents(tree, root));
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
      Checks.require(node >= 0, "node=%s (expected numbers from 0)", node);
      if (parent == NONE) {
        roots.add(node);
      } else if (!parents.containsKey(parent)) {
        throw Checks.refusal(
            "node %s has parent %s, which is not in the tree (expected one of %s)",
            node, parent, parents.keySet());
      }
    });
    Checks.require(roots.size() == 1, "roots=%s (expected exactly one)", roots);
    RelayTree tree = new RelayTree(generation, roots.getFirst(), parents);
    int reached = tree.sizes[tree.index(tree.root)];
    if (reached != parents.size()) {
      throw Checks.refusal(
          "parents %s form a cycle (expected all %s nodes under root %s, found %s)",
          parents, parents.size(), tree.root, reached);
    }
    return tree;
  }

  private int[][] childrenOf() {
    Map<Integer, List<Integer>> below =
        parentOf.keySet().stream().collect(Collectors.groupingBy(this::parent));
    return Arrays.stream(nodes)
        .mapToObj(node -> below.getOrDefault(node, List.of()).stream().mapToInt(i -> i).toArray())
        .toArray(int[][]::new);
  }

  /** Depths from the root down, sizes of subtrees from the leaves up. */
  private void measure() {
    List<Integer> order = new ArrayList<>(List.of(root));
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
      throw Checks.refusal(
          "node=%s is not in the tree of generation %s (expected one of %s)",
          node, generation, Arrays.toString(nodes));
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
    return root;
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
    return IntStream.concat(IntStream.of(parent(node)), IntStream.of(children(node)))
        .filter(other -> other != NONE)
        .sorted()
        .toArray();
  }

  /** Hops to the root. */
  public int depth(int node) {
    return depths[index(node)];
  }

  /** The edges in ascending order. */
  public List<Edge> edges() {
    return Arrays.stream(nodes)
        .filter(node -> node != root)
        .mapToObj(node -> new Edge(node, parent(node)))
        .sorted()
        .toList();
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
    // In a tree, a longest path begins at a deepest node.
    int deepest =
        parentOf.keySet().stream().max(Comparator.comparingInt(this::depth)).orElseThrow();
    return graph().eccentricity(index(deepest));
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
    return Graph.of(
        nodes.length, edges().stream().map(e -> new Edge(index(e.a()), index(e.b()))).toList());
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
    return String.format(
        Locale.ROOT, "RelayTree[generation=%s, root=%s, parents=%s]", generation, root, parentOf);
  }
}
