package org.estafette.topology;

/**
 * Two trees over the same nodes, each for half of the coordinates: the inner nodes of one are
 * (nearly all) leaves of the other, so that every node sends about the same amount.
 *
 * @param a relays the even coordinates of the flat vector
 * @param b relays the odd ones
 */
public record DoubleTrees(Graph a, Graph b) {
  public DoubleTrees {
    if (a.size() != b.size() || !a.isTree() || !b.isTree()) {
      throw Checks.refusal(
          "double trees: a=%s, b=%s (expected two trees over the same nodes)", a, b);
    }
  }

  /** The binary tree and its mirror. */
  public static DoubleTrees binary(int n) {
    return new DoubleTrees(StandardGraphs.binaryTree(n), StandardGraphs.reversedBinaryTree(n));
  }
}
