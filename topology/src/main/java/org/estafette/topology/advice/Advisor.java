package org.estafette.topology.advice;

import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.estafette.topology.Graph;
import org.estafette.topology.MixingMatrix;
import org.estafette.topology.RelayTiming;
import org.estafette.topology.RelayTree;
import org.estafette.topology.spectrum.Spectrum;

/** Checks a plan from its graph and weights alone. */
public final class Advisor {
  private static final double TOLERANCE = 1e-9;

  /** Within this margin of its limit, a method converges only for very small step sizes. */
  private static final double MARGIN = 0.01;

  private Advisor() {}

  /** Returns the most severe finding; may need the eigenvalues of W, n³ operations. */
  public static Advice judge(Plan plan) {
    return judge(plan, () -> Spectrum.of(plan.mixing()));
  }

  /**
   * As {@link #judge(Plan)}, with a precomputed spectrum.
   *
   * @param spectrum of the plan's mixing matrix; used only if W is symmetric
   */
  public static Advice judge(Plan plan, Supplier<Spectrum> spectrum) {
    Graph graph = plan.graph();
    if (!(plan.needs() instanceof GraphRequirements.OwnGraph) && !graph.connected()) {
      return disconnected(graph);
    }
    return switch (plan.needs()) {
      case GraphRequirements.OwnGraph own -> new Advice.Ok();
      case GraphRequirements.Connection connection -> new Advice.Ok();
      case GraphRequirements.Tree tree -> relay(graph, tree.harmfulDelay());
      case GraphRequirements.Averaging averaging ->
          averaging(plan.mixing(), spectrum, averaging.above());
    };
  }

  private static Advice disconnected(Graph graph) {
    List<String> parts = graph.components().stream().limit(4).map(Advisor::abbreviate).toList();
    int count = graph.components().size();
    return new Advice.Refused(
        "the graph splits into "
            + count
            + " parts that cannot reach each other: "
            + String.join(", ", parts)
            + (count > parts.size() ? ", …" : ""),
        "add edges between the parts, or use a connected kind such as ring or random-regular");
  }

  private static String abbreviate(int[] nodes) {
    return nodes.length <= 6
        ? Arrays.toString(nodes)
        : "[" + nodes[0] + " … " + nodes[nodes.length - 1] + ": " + nodes.length + " nodes]";
  }

  private static Advice relay(Graph graph, int harmfulDelay) {
    if (!graph.isTree()) {
      return new Advice.Refused(
          "a relay passes each sum on once per edge and so needs a tree (expected "
              + (graph.size() - 1)
              + " edges without a cycle, was "
              + graph.edges().size()
              + ")",
          "relay over a spanning tree of this graph, or use chain, binary-tree or star");
    }
    if (graph.size() <= harmfulDelay) {
      return new Advice.Ok(); // No path can be that long.
    }
    int delay = RelayTree.of(graph, 0).maxDelay(RelayTiming.SYNCHRONOUS);
    return delay < harmfulDelay
        ? new Advice.Ok()
        : new Advice.Warning(
            "messages arrive up to τ_max="
                + delay
                + " rounds late, and this method is stable only for step sizes of the order of"
                + " 1/τ_max",
            "relay models instead, or use a shallower tree");
  }

  /**
   * Checks that W preserves the mean, reaches consensus, and has no eigenvalue at or below the
   * method's limit.
   */
  private static Advice averaging(MixingMatrix w, Supplier<Spectrum> known, double above) {
    if (!w.rowStochastic()) {
      return new Advice.Refused(
          "rows of W do not sum to 1 with non-negative weights, so identical models would change",
          "use Metropolis–Hastings weights, or push-sum for directed graphs");
    }
    boolean limited = above > -1;
    boolean symmetric = w.asymmetry() <= TOLERANCE;
    if (limited && !symmetric) {
      return new Advice.Refused(
          "it needs symmetric weights (W differs from its transpose by " + w.asymmetry() + ")",
          "use Metropolis–Hastings weights");
    }
    if (!w.columnStochastic()) {
      return new Advice.Warning(
          "columns of W do not sum to 1, so nodes with many neighbours count for more in the"
              + " result",
          "use Metropolis–Hastings weights");
    }
    if (!symmetric) {
      return new Advice.Ok();
    }
    Spectrum spectrum = known.get();
    double smallest = spectrum.smallest();
    // All eigenvalues of (W + I) / 2 are at least 0.
    if ((above < -1 ? spectrum.gapOfSecond() : spectrum.gap()) < TOLERANCE) {
      return new Advice.Refused(
          "averaging with W never reaches consensus (λ₂="
              + rounded(spectrum.second())
              + ", λ_min="
              + rounded(smallest)
              + ", expected both within (−1, 1))",
          "use the lazy weights (W + I) / 2, or Metropolis–Hastings");
    }
    if (limited && smallest <= above + TOLERANCE) {
      return new Advice.Refused(
          "it diverges if λ_min ≤ " + rounded(above) + " (λ_min=" + rounded(smallest) + ")",
          "use the lazy weights (W + I) / 2 (with d2 that is exact-diffusion), or another graph"
              + " (complete, star, a small chain); on an even ring also a smaller edge weight, such"
              + " as 0.323");
    }
    if (limited && smallest < above + MARGIN - TOLERANCE) {
      return new Advice.Warning(
          "λ_min=" + rounded(smallest) + " is close to " + rounded(above) + ", where it diverges",
          "keep the step size small, or use the lazy weights (W + I) / 2");
    }
    return new Advice.Ok();
  }

  private static String rounded(double value) {
    return String.valueOf(Math.round(value * 1e4) / 1e4);
  }
}
