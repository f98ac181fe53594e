package org.estafette.actor.config;

import java.util.List;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.method.StrategyKind;

/** {@code estafette.topology}, with "auto" resolved. */
public record TopologySection(
    String kind,
    int degree,
    double probability,
    int rows,
    List<List<Integer>> edges,
    String weights,
    double edgeWeight,
    boolean lazy) {
  private static final Option<String> KIND =
      Option.text(
          "topology.kind",
          "auto",
          "\"auto\": binary-tree for relay, ring for gossip. A relay uses a spanning tree.");
  private static final Option<Integer> DEGREE =
      Option.integer(
          "topology.degree", 3, Range.atLeast(2), "Neighbours of each worker in random-regular.");
  private static final Option<Double> PROBABILITY =
      Option.number(
          "topology.probability",
          0,
          Range.within(0, 1),
          "Edge probability in erdos-renyi; 0: 2 ln n / n, nearly always connected.");
  private static final Option<Integer> ROWS =
      Option.integer(
          "topology.rows", 0, Range.atLeast(0), "Rows of a torus; 0: as square as possible.");
  private static final Option<List<List<Integer>>> EDGES =
      Option.list(
          "topology.edges",
          "pairs of workers, for example [[0, 1], [1, 2]]",
          Option.integers("edge", List.of(), Range.atLeast(0), 2, "").where("", l -> l.size() == 2)
              ::read,
          "The pairs of workers of \"edges\": [[0, 1], [1, 2], …].");
  private static final Option<String> WEIGHTS =
      Option.choice(
          "topology.weights",
          "metropolis-hastings",
          List.of("metropolis-hastings", "max-degree", "edge"),
          "Gossip weights: \"metropolis-hastings\", \"max-degree\" (all equal) or \"edge\" (all"
              + " edge-weight).");
  private static final Option<Double> EDGE_WEIGHT =
      Option.number("topology.edge-weight", 0.3, Range.above(0), "At most 1 / largest degree.");
  private static final Option<Boolean> LAZY =
      Option.flag(
          "topology.lazy",
          false,
          "Use (W + I) / 2 instead of W: half as fast, and safe for every method.");

  static final Keys KEYS =
      new Keys()
          .section("topology", "The graph of workers without a server.")
          .add(KIND, DEGREE, PROBABILITY, ROWS, EDGES, WEIGHTS, EDGE_WEIGHT, LAZY);

  static TopologySection read(SectionReader v, StrategyKind strategy) {
    String fitting = strategy == StrategyKind.RELAY ? "binary-tree" : "ring";
    return new TopologySection(
        v.get(KIND).equals("auto") ? fitting : v.get(KIND),
        v.get(DEGREE),
        v.get(PROBABILITY),
        v.get(ROWS),
        v.get(EDGES),
        v.get(WEIGHTS),
        v.get(EDGE_WEIGHT),
        v.get(LAZY));
  }
}
