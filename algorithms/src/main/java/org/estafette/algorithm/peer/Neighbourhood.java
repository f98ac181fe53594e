package org.estafette.algorithm.peer;

import java.util.List;
import org.apiguardian.api.API;
import org.estafette.algorithm.PeerId;
import org.estafette.notice.Require;

/**
 * A worker's neighbours and weights for one exchange. In an undirected graph, {@code to} and {@code
 * from} are equal; in a directed or time-varying one they differ.
 *
 * @param self the worker
 * @param workers n, live workers of the whole graph
 * @param to workers it sends to, in ascending order
 * @param from workers it receives from, in ascending order
 * @param selfWeight W_ii
 * @param fromWeights W_ij for each j of {@code from}
 * @param toWeights W_ji for each j of {@code to}. Columns of a column-stochastic matrix, including
 *     the self weight, sum to 1
 * @param partners if the method uses several graphs (double relay trees): the neighbours in the
 *     graph of each part; empty if every neighbour exchanges every part
 */
@API(status = API.Status.STABLE)
public record Neighbourhood(
    PeerId self,
    int workers,
    List<PeerId> to,
    List<PeerId> from,
    double selfWeight,
    List<Double> fromWeights,
    List<Double> toWeights,
    List<List<PeerId>> partners) {
  /** A placeholder until the graph is known. */
  public static final Neighbourhood NONE =
      new Neighbourhood(PeerId.worker(0), 1, List.of(), List.of(), 1, List.of(), List.of());

  /** A neighbourhood in one graph. */
  public Neighbourhood(
      PeerId self,
      int workers,
      List<PeerId> to,
      List<PeerId> from,
      double selfWeight,
      List<Double> fromWeights,
      List<Double> toWeights) {
    this(self, workers, to, from, selfWeight, fromWeights, toWeights, List.of());
  }

  /**
   * @throws IllegalArgumentException if the lists do not match
   */
  public Neighbourhood {
    to = List.copyOf(to);
    from = List.copyOf(from);
    fromWeights = List.copyOf(fromWeights);
    toWeights = List.copyOf(toWeights);
    partners = partners.stream().map(List::copyOf).toList();
    Require.argument(
        fromWeights.size() == from.size() && toWeights.size() == to.size(),
        "weights from=%d of %d, to=%d of %d (expected one for each neighbour)",
        fromWeights.size(),
        from.size(),
        toWeights.size(),
        to.size());
    Require.argument(!from.contains(self) && !to.contains(self), "%s is its own neighbour", self);
  }

  /** Whether that part is exchanged with that neighbour. */
  public boolean carries(PeerId neighbour, int part) {
    return partners.isEmpty() || partners.get(part).contains(neighbour);
  }

  /** Whether the worker sends to the same neighbours it receives from. */
  public boolean undirected() {
    return to.equals(from);
  }
}
