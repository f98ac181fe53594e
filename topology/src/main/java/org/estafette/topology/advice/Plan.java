package org.estafette.topology.advice;

import org.estafette.topology.Graph;
import org.estafette.topology.MixingMatrix;

/**
 * The graph-related settings of a run.
 *
 * @param mixing its weights; used for {@link GraphRequirements.Averaging} only
 */
public record Plan(GraphRequirements needs, Graph graph, MixingMatrix mixing) {
  public Plan {
    if (graph.size() != mixing.size()) {
      throw new IllegalArgumentException(
          "weights for n=" + mixing.size() + " (expected n=" + graph.size() + " as in the graph)");
    }
  }

  /** With Metropolis–Hastings weights. */
  public static Plan of(GraphRequirements needs, Graph graph) {
    return new Plan(needs, graph, MixingMatrix.metropolisHastings(graph));
  }
}
