package org.example;

import com.google.auto.service.AutoService;
import java.util.ArrayList;
import java.util.List;
import org.estafette.algorithm.graph.GraphProvider;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.topology.Edge;
import org.estafette.topology.Graph;

/** A graph: a line in which workers are also linked to those a few places away. */
@AutoService(GraphProvider.class)
public final class WideChain implements GraphProvider {
  private static final Option<Integer> REACH =
      Option.integer("reach", 2, Range.atLeast(1), "Neighbours on each side.");

  @Override
  public MethodInfo methodInfo() {
    return MethodInfo.of("wide-chain", "A line with links to the next few workers.", REACH);
  }

  @Override
  public Graph create(Request request) {
    List<Edge> edges = new ArrayList<>();
    for (int a = 0; a < request.nodes(); a++) {
      for (int b = a + 1; b < request.nodes() && b - a <= request.get(REACH); b++) {
        edges.add(new Edge(a, b));
      }
    }
    return Graph.of(request.nodes(), edges);
  }
}
