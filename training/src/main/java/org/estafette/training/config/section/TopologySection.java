package org.estafette.training.config.section;

import java.util.List;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.method.Scope;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.training.config.key.Keys;
import org.estafette.training.config.key.MethodChoice;
import org.estafette.training.config.key.MethodKind;
import org.estafette.training.config.key.SectionReader;
import org.estafette.training.config.setting.ConfigException;

/**
 * {@code estafette.topology}, with "auto" resolved.
 *
 * @param kind the graph's name as it was written
 * @param places the keys of the nodes that get the first slots
 */
public record TopologySection(
    String kind,
    MethodChoice graph,
    String weights,
    double edgeWeight,
    boolean lazy,
    List<String> places) {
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

  private static final Option<List<String>> PLACES =
      Option.<String>list(
              "topology.places",
              "the --key of a node for each place from 0 on, for example [hub, left, right]",
              given -> given instanceof String || given instanceof Number ? given.toString() : null,
              "The --key of the node for place 0, 1, … of the graph; others take the next places.")
          .in(Scope.ADJUSTABLE);

  public static final Keys KEYS =
      new Keys()
          .section("topology", "The graph of workers without a server.")
          .method(
              MethodKind.GRAPH,
              "auto",
              "\"auto\": binary-tree for relay, ring for gossip. A relay uses a spanning tree.")
          .add(WEIGHTS, EDGE_WEIGHT, LAZY, PLACES);

  public static TopologySection read(SectionReader v, StrategyKind strategy) {
    String fitting = strategy == StrategyKind.RELAY ? "binary-tree" : "ring";
    String written = v.text(MethodKind.GRAPH.key());
    String kind = written.equals("auto") ? fitting : written;
    // A run with a server builds no graph, and accepts any name.
    boolean used = strategy == StrategyKind.RELAY || strategy == StrategyKind.GOSSIP;
    List<String> places = v.get(PLACES);
    return new TopologySection(
        kind,
        MethodKind.GRAPH.choose(v, strategy, used ? kind : fitting),
        v.get(WEIGHTS),
        v.get(EDGE_WEIGHT),
        v.get(LAZY),
        used ? distinct(places) : List.of());
  }

  private static List<String> distinct(List<String> places) {
    for (int place = 0; place < places.size(); place++) {
      int first = places.indexOf(places.get(place));
      if (first != place) {
        throw ConfigException.formatted(
            "estafette.topology.places names %s for the places %s and %s (expected one place"
                + " for each node); give every node a --key of its own, and call the workers of"
                + " one node KEY-0, KEY-1, …",
            places.get(place), first, place);
      }
    }
    return places;
  }
}
