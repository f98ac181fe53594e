package org.estafette.cli.topology;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.util.List;
import java.util.Map;
import org.apache.commons.io.function.Uncheck;
import org.jspecify.annotations.Nullable;

/**
 * The analysis of a graph.
 *
 * @param n number of nodes
 * @param averaging its effect on gossip; null if the graph is too large for its spectrum
 * @param relays each relay tree: the graph itself, a spanning tree of it, or two trees
 * @param advice by method
 * @param edges each as two numbers
 */
record TopologyReport(
    String kind,
    int n,
    Shape shape,
    @Nullable Averaging averaging,
    List<Relay> relays,
    Map<String, Assessment> advice,
    List<int[]> edges) {

  /**
   * Basic properties.
   *
   * @param edges number of edges
   * @param minDegree smallest number of neighbours
   * @param maxDegree largest number of neighbours
   * @param parts number of connected components
   * @param diameter longest of the shortest paths; null if the graph is not connected
   * @param meanDistance mean number of hops over all ordered pairs, including a node and itself
   */
  record Shape(
      int edges,
      int minDegree,
      int maxDegree,
      int parts,
      @Nullable Integer diameter,
      @Nullable Double meanDistance,
      boolean tree) {}

  /**
   * The effect on gossip.
   *
   * @param weights kind of the mixing matrix W
   * @param period number of averaging steps after which a time-varying graph repeats; otherwise 1
   * @param lambda2 second largest eigenvalue; null for a time-varying graph
   * @param lambdaMin smallest eigenvalue
   * @param spectralGap 1 − the second largest absolute eigenvalue
   * @param effectiveNeighbours n_W by γ
   * @param toy the noisy quadratic
   */
  record Averaging(
      String weights,
      int period,
      @Nullable Double lambda2,
      @Nullable Double lambdaMin,
      @Nullable Double spectralGap,
      Map<String, Neighbours> effectiveNeighbours,
      Toy toy) {}

  /** n_W: the mean over all nodes, and the worst node's. */
  record Neighbours(double mean, double worst) {}

  /**
   * The best convergence rate on random quadratics with noise ζ, compared with a single node and
   * with a complete graph.
   */
  record Toy(double zeta, double bestStepSize, double bestRate, double alone, double complete) {}

  /**
   * A relay tree.
   *
   * @param over what the tree is, as text
   * @param tauMax rounds until every node has received the models of all others, synchronous
   * @param tauMaxOverlapped tauMax if sending overlaps with local steps
   * @param correction κ, synchronous
   * @param correctionOverlapped κ, overlapped
   * @param mixing m and p of the delay matrix; null for large trees
   */
  record Relay(
      String over,
      int root,
      int tauMax,
      int tauMaxOverlapped,
      double correction,
      double correctionOverlapped,
      @Nullable Mixing mixing) {}

  /** Every m rounds, deviations shrink by the share p; convergence rates depend on m / p. */
  record Mixing(int m, double p, double ratio) {}

  /** ok, warning or refused; the latter two with reason and remedy. */
  record Assessment(String verdict, @Nullable String reason, @Nullable String remedy) {}

  private static final JsonMapper MAPPER =
      JsonMapper.builder()
          .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
          .configure(SerializationFeature.INDENT_OUTPUT, true)
          .defaultPropertyInclusion(
              JsonInclude.Value.construct(JsonInclude.Include.NON_NULL, JsonInclude.Include.ALWAYS))
          .build();

  /** The report as JSON, with names in snake_case and without null values. */
  String toJson() {
    return Uncheck.get(() -> MAPPER.writeValueAsString(this));
  }
}
