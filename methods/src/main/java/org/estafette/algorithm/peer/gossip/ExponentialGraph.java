package org.estafette.algorithm.peer.gossip;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.peer.Neighbourhood;
import org.estafette.algorithm.peer.Surroundings;

/**
 * The one-peer exponential graph of {@link GossipMethods}. {@code AS_PUBLISHED} reproduces the
 * order of offsets in the code published with RelaySGD, which does not use all of them equally
 * often.
 *
 * @deprecated use {@link org.estafette.algorithm.peer.GraphView#exponential}
 */
@Deprecated
public record ExponentialGraph(int averagings, Order order) implements Surroundings {
  public enum Order {
    IN_TURN,
    AS_PUBLISHED
  }

  public ExponentialGraph {
    if (averagings < 1) {
      throw new IllegalArgumentException("averagings=" + averagings + " (expected >= 1)");
    }
  }

  public int offset(int workers, long round, int averaging) {
    if (workers < 2) {
      throw new IllegalArgumentException("workers=" + workers + " (expected >= 2)");
    }
    int period = 32 - Integer.numberOfLeadingZeros(workers - 1);
    long k =
        switch (order) {
          case IN_TURN -> round * averagings + averaging;
          case AS_PUBLISHED -> round * (averagings + averaging);
        };
    return 1 << Math.floorMod(k, period);
  }

  @Override
  public boolean varying() {
    return true;
  }

  @Override
  public Neighbourhood around(PeerId self, SortedSet<PeerId> live, long round, int averaging) {
    List<PeerId> all = new ArrayList<>(live);
    int at = all.indexOf(self);
    if (at < 0) {
      throw new IllegalArgumentException(self + " is not live (expected one of " + live + ")");
    }
    int n = all.size();
    if (n == 1) {
      return new Neighbourhood(self, 1, List.of(), List.of(), 1, List.of(), List.of());
    }
    int offset = offset(n, round - 1, averaging);
    PeerId to = all.get(Math.floorMod(at + offset, n));
    PeerId from = all.get(Math.floorMod(at - offset, n));
    List<Double> half = List.of(0.5);
    return new Neighbourhood(self, n, List.of(to), List.of(from), 0.5, half, half);
  }
}
