package org.estafette.topology;

import java.util.Arrays;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Removes nodes from relay trees and adds nodes to them. Every node computes the same new tree from
 * the same old one and the same event, so no vote is needed; each change is a new generation, and
 * messages of an old generation are refused.
 */
public final class TreeRepair {
  /** A new node is attached to a node with fewer neighbours than this. */
  static final int MAX_DEGREE = 3;

  private TreeRepair() {}

  /**
   * The tree without a dead node. Its children are adopted by their grandparent. If the root died,
   * its child with the smallest number takes its place and adopts its siblings.
   *
   * @throws IllegalArgumentException if the node is not in the tree, or is the last one
   */
  public static RelayTree remove(RelayTree tree, int dead) {
    int[] orphans = tree.children(dead);
    if (tree.size() == 1) {
      throw Checks.refusal(
          "node %s is the only node in the tree of generation %s (expected at least 2 nodes)",
          dead, tree.generation());
    }
    int grandparent = tree.parent(dead);
    Map<Integer, Integer> parents = new TreeMap<>(tree.parents());
    parents.remove(dead);
    int newParent = grandparent == RelayTree.NONE ? orphans[0] : grandparent;
    for (int orphan : orphans) {
      parents.put(orphan, orphan == newParent ? RelayTree.NONE : newParent);
    }
    return RelayTree.of(tree.generation() + 1, parents);
  }

  /**
   * The tree with a new node under the node nearest to the root that has fewer than three
   * neighbours; among those the one with the fewest neighbours, then the smallest number. Every
   * tree has a leaf, so such a node exists.
   *
   * @throws IllegalArgumentException if the node is already in the tree
   */
  public static RelayTree attach(RelayTree tree, int node) {
    int parent =
        IntStream.of(tree.nodes())
            .filter(i -> tree.neighbours(i).length < MAX_DEGREE)
            .boxed()
            .min(
                Comparator.<Integer>comparingInt(tree::depth)
                    .thenComparingInt(i -> tree.neighbours(i).length)
                    .thenComparingInt(i -> i))
            .orElseThrow();
    return attach(tree, node, parent);
  }

  /**
   * The tree with a new leaf under a given node.
   *
   * @throws IllegalArgumentException if the node is already in the tree, or the parent is not
   */
  public static RelayTree attach(RelayTree tree, int node, int parent) {
    if (tree.contains(node)) {
      throw Checks.refusal(
          "node=%s is already in the tree of generation %s (expected none of %s; remove it first if"
              + " it rejoined)",
          node, tree.generation(), Arrays.toString(tree.nodes()));
    }
    Map<Integer, Integer> parents = new TreeMap<>(tree.parents());
    parents.put(node, parent);
    return RelayTree.of(tree.generation() + 1, parents);
  }
}
