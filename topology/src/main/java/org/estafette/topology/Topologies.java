package org.estafette.topology;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The graphs of this module by name. Runs and users add theirs as a {@code GraphProvider}. */
public final class Topologies {
  private interface Builder {
    Graph build(int n, TopologyOptions options);
  }

  private static final Map<String, Builder> KINDS = new LinkedHashMap<>();

  /** Alternative names used by papers and their code. */
  private static final Map<String, String> ALIASES =
      Map.of(
          "line", "chain",
          "path", "chain",
          "fully-connected", "complete",
          "tree", "binary-tree",
          "binary-tree-reversed", "reversed-binary-tree",
          "3-tree", "three-tree",
          "torus-twisted", "twisted-torus",
          "social-network", "social",
          "social-network-tree", "social-tree");

  static {
    KINDS.put("chain", (n, o) -> StandardGraphs.chain(n));
    KINDS.put("ring", (n, o) -> StandardGraphs.ring(n));
    KINDS.put("star", (n, o) -> StandardGraphs.star(n));
    KINDS.put("complete", (n, o) -> StandardGraphs.complete(n));
    KINDS.put("binary-tree", (n, o) -> StandardGraphs.binaryTree(n));
    KINDS.put("reversed-binary-tree", (n, o) -> StandardGraphs.reversedBinaryTree(n));
    KINDS.put("three-tree", (n, o) -> StandardGraphs.threeTree(n));
    KINDS.put("torus", (n, o) -> StandardGraphs.torus(n, o.rows()));
    KINDS.put("twisted-torus", (n, o) -> StandardGraphs.twistedTorus(n, o.rows()));
    KINDS.put("hypercube", (n, o) -> StandardGraphs.hypercube(n));
    KINDS.put("two-cliques", (n, o) -> StandardGraphs.twoCliques(n));
    KINDS.put("exponential", (n, o) -> StandardGraphs.exponential(n));
    KINDS.put("elastic", (n, o) -> StandardGraphs.exponential(n));
    KINDS.put("social", (n, o) -> SocialNetwork.graph(n));
    KINDS.put("social-tree", (n, o) -> SpanningTree.of(SocialNetwork.graph(n), o.root()));
    KINDS.put("random-regular", (n, o) -> RandomGraphs.regular(n, o.degree(), o.seed()));
    KINDS.put("erdos-renyi", (n, o) -> RandomGraphs.erdosRenyi(n, o.probability(), o.seed()));
    KINDS.put("edges", (n, o) -> Graph.of(n, o.edges()));
  }

  private Topologies() {}

  /** The kinds, in the order in which help lists them. */
  public static List<String> kinds() {
    return List.copyOf(KINDS.keySet());
  }

  /** Normalises a name and resolves aliases to a name in {@link #kinds()}. */
  public static String canonical(String kind) {
    String name = kind.strip().toLowerCase(Locale.ROOT).replace('_', '-');
    return ALIASES.getOrDefault(name, name);
  }

  /**
   * The graph of a kind.
   *
   * @param kind one of {@link #kinds()}; case and underscores do not matter
   * @param n number of nodes
   * @param options parameters of the random kinds, torus and edges
   * @throws IllegalArgumentException for an unknown kind (the nearest is named), or a size or
   *     option that the kind does not support
   */
  public static Graph named(String kind, int n, TopologyOptions options) {
    Builder builder = KINDS.get(canonical(kind));
    if (builder == null) {
      List<String> names = new ArrayList<>(KINDS.keySet());
      names.addAll(ALIASES.keySet());
      String nearest = canonical(NameSuggestion.nearest(canonical(kind), names));
      throw Checks.refusal(
          "topology=%s (did you mean %s? expected one of %s)",
          kind, nearest, String.join(", ", KINDS.keySet()));
    }
    Checks.require(n >= 1, "n=%s (expected at least one node)", n);
    return builder.build(n, options);
  }
}
