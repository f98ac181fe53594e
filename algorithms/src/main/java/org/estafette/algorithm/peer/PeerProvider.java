package org.estafette.algorithm.peer;

import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.apiguardian.api.API;
import org.estafette.algorithm.method.MethodProvider;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.peer.PeerPlan.Pace;
import org.estafette.algorithm.train.InnerOptimizer;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Layout;
import org.estafette.topology.Graph;
import org.estafette.topology.MixingMatrix;
import org.estafette.topology.RelayTree;
import org.estafette.topology.advice.GraphRequirements;

/**
 * Creates workers without a server; {@code estafette.gossip.method} or {@code estafette.relay.form}
 * gives its name. Most methods implement {@link PeerMethodProvider}; implement this interface
 * directly only if the workers have no common rounds.
 */
@API(status = API.Status.STABLE)
public interface PeerProvider extends MethodProvider {
  /** The paces it supports: by default synchronous rounds only. */
  default Set<Pace> paces() {
    return Set.of(Pace.SYNCHRONOUS);
  }

  /**
   * What it requires of the graph: by default weights under which all models converge to their
   * mean.
   */
  default GraphRequirements graphNeeds() {
    return new GraphRequirements.Averaging(-1);
  }

  /**
   * The graph as its workers see it: by default a relay tree if it needs a tree, otherwise gossip
   * with the configured weights.
   *
   * @param graph the configured graph of the initial workers
   * @param weights computes the weights of that graph, and of the remaining graph when workers are
   *     lost
   */
  default GraphView graphView(Request request, Graph graph, Function<Graph, MixingMatrix> weights) {
    return graphNeeds() instanceof GraphRequirements.Tree
        ? GraphView.relay(RelayTree.of(graph, 0))
        : GraphView.gossip(graph, weights);
  }

  /** Its own inner optimizer; empty to use the configured one. */
  default Optional<InnerOptimizer> optimizer(Request request) {
    return Optional.empty();
  }

  /**
   * How many vectors a worker with that many neighbours holds beside its model, its trainer and the
   * messages under way, for the estimate of memory.
   */
  default int vectors(Request request, int neighbours) {
    return 0;
  }

  /**
   * A worker.
   *
   * @param first its initial parameters, which it owns from now on
   * @param joins whether it joins an active run and must ask another worker for parameters
   * @throws IllegalArgumentException if the options do not fit the pace; the message is shown to
   *     the user
   */
  Peer create(Request request, GraphView graphView, Layout layout, FlatVector first, boolean joins);

  /**
   * The settings with which to create a worker.
   *
   * @param plan rounds and waiting, at one of the {@link #paces}
   * @param seed {@code estafette.seed}
   * @param beta1 {@code estafette.inner.beta1}
   * @param beta2 {@code estafette.inner.beta2}
   * @param weightDecay {@code estafette.inner.weight-decay}
   * @param values of the options that {@link #methodInfo} declares
   */
  record Request(
      PeerPlan plan,
      long seed,
      double beta1,
      double beta2,
      double weightDecay,
      OptionValues values) {

    /** The value of an option that the method declares. */
    public <T> T get(Option<T> option) {
      return values.get(option);
    }

    /** When workers wait for messages. */
    public Pace pace() {
      return plan.pace();
    }
  }

  /**
   * Whether one message gives a neighbour all that a worker has learned. If not, a missed message
   * loses work, and a worker that leaves hands in its work through a mean of all workers, from
   * which the others then start anew.
   */
  default boolean sendsWholeModels() {
    return true;
  }
}
