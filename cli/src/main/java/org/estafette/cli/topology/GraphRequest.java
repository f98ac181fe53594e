package org.estafette.cli.topology;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.estafette.algorithm.graph.GraphProvider;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.topology.DoubleTrees;
import org.estafette.topology.Edge;
import org.estafette.topology.Graph;
import org.estafette.topology.MixingMatrix;
import org.estafette.topology.Topologies;
import org.estafette.topology.TopologyOptions;
import org.estafette.training.config.key.MethodChoice;
import org.estafette.training.config.key.MethodKind;

/**
 * The graph to analyse.
 *
 * @param kind a kind of {@link Topologies}, a user's graph, or one of the two that consist of
 *     several graphs
 * @param n number of nodes
 * @param options of the kind
 * @param typed those that were given on the command line, for a user's graph that declares them
 * @param weights metropolis-hastings, max-degree, lazy, or a number: the same weight for every edge
 */
record GraphRequest(
    String kind, int n, TopologyOptions options, Map<String, String> typed, String weights) {
  static final String DOUBLE_TREES = "double-binary-trees";
  static final String ONE_PEER = "time-varying-exponential";

  /** The default weights. */
  static final String METROPOLIS = "metropolis-hastings";

  /** Replaces an alias of the kind by its own name. */
  GraphRequest {
    String name = MethodKind.GRAPH.registeredName(kind);
    kind = MethodKind.GRAPH.knows(name) ? name : Topologies.canonical(kind);
  }

  /** All kinds that can be analysed. */
  static List<String> kinds() {
    List<String> all = new ArrayList<>(Topologies.kinds());
    all.add(DOUBLE_TREES);
    all.add(ONE_PEER);
    return Stream.concat(all.stream(), MethodKind.GRAPH.methods().names().stream())
        .distinct()
        .toList();
  }

  boolean isDoubleTrees() {
    return kind.equals(DOUBLE_TREES);
  }

  boolean isOnePeer() {
    return kind.equals(ONE_PEER);
  }

  /** The graph; the union of both trees, or of all edges of a time-varying graph. */
  Graph graph() {
    if (isOnePeer()) {
      return Topologies.named("exponential", n, options);
    }
    if (!isDoubleTrees()) {
      return isOwn() ? own() : Topologies.named(kind, n, options);
    }
    DoubleTrees trees = DoubleTrees.binary(n);
    List<Edge> edges = new ArrayList<>(trees.a().edges());
    edges.addAll(trees.b().edges());
    return Graph.of(n, edges);
  }

  private boolean isOwn() {
    return !Topologies.kinds().contains(kind) && MethodKind.GRAPH.knows(kind);
  }

  private Graph own() {
    GraphProvider provider =
        MethodKind.GRAPH.provider(new MethodChoice(kind, OptionValues.none(), Map.of()));
    OptionValues values = OptionValues.of(provider.methodInfo().options(), typed);
    return new GraphProvider.Request(n, options.seed(), values).graphOf(provider);
  }

  MixingMatrix mixing(Graph graph) {
    return switch (weights) {
      case METROPOLIS -> MixingMatrix.metropolisHastings(graph);
      case "max-degree" -> MixingMatrix.maxDegree(graph);
      case "lazy" -> MixingMatrix.metropolisHastings(graph).lazy();
      default -> MixingMatrix.edgeWeight(graph, number(weights));
    };
  }

  private static double number(String text) {
    try {
      return Double.parseDouble(text);
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(
          "weights="
              + text
              + " (expected metropolis-hastings, max-degree, lazy, or a number: the weight of every"
              + " edge)",
          e);
    }
  }
}
