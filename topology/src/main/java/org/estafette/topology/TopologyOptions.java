package org.estafette.topology;

import java.util.List;

/**
 * Parameters of some kinds of graph; the other kinds ignore them.
 *
 * @param seed of the random graphs
 * @param degree of random-regular, neighbours of each node
 * @param probability of an edge in erdos-renyi; 0 means 2 ln n / n, which is nearly always
 *     connected
 * @param rows of the torus; 0 means as close to square as possible
 * @param root of the spanning tree of social-tree
 * @param edges of the kind "edges"
 */
public record TopologyOptions(
    long seed, int degree, double probability, int rows, int root, List<Edge> edges) {
  public TopologyOptions {
    edges = List.copyOf(edges);
  }

  /** Seed 1, degree 3, the rest by default. */
  public static TopologyOptions defaults() {
    return new TopologyOptions(1, 3, 0, 0, 0, List.of());
  }
}
