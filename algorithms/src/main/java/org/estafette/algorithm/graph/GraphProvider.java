package org.estafette.algorithm.graph;

import org.apiguardian.api.API;
import org.estafette.algorithm.method.MethodProvider;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.notice.Require;
import org.estafette.notice.Texts;
import org.estafette.topology.Graph;

/**
 * Creates the graph along which workers without a server exchange; {@code estafette.topology.kind}
 * and the command {@code topology} give its name, or name its class.
 *
 * <p>The flags of that command can set only options that are called degree, probability, rows or
 * root.
 */
@API(status = API.Status.STABLE)
public interface GraphProvider extends MethodProvider {
  /**
   * A graph of {@code request.nodes()} nodes. Every node of a cluster creates it for itself, so it
   * must depend only on the request.
   *
   * @throws IllegalArgumentException if there is no such graph of that size or with these options;
   *     the message should say what is possible
   */
  Graph create(Request request);

  /**
   * The settings with which to create a graph.
   *
   * @param nodes number of nodes, at least 1
   * @param seed for random choices
   * @param values of the options that {@link #methodInfo} declares
   */
  record Request(int nodes, long seed, OptionValues values) {
    /** The value of an option that the graph declares. */
    public <T> T get(Option<T> option) {
      return values.get(option);
    }

    /**
     * The graph of a provider, which may be a user's.
     *
     * @throws IllegalArgumentException if it has no graph of this size
     */
    public Graph graphOf(GraphProvider provider) {
      Require.argument(nodes >= 1, "n=%s (expected at least one node)", nodes);
      Graph graph = provider.create(this);
      if (graph.size() != nodes) {
        throw new IllegalArgumentException(
            Texts.format(
                "%s made a graph of %s nodes (expected %s)",
                provider.methodInfo().name(), graph.size(), nodes));
      }
      return graph;
    }
  }
}
