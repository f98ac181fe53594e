package org.estafette.algorithm.peer;

import java.util.Arrays;
import java.util.List;
import java.util.SortedSet;
import org.estafette.algorithm.PeerId;
import org.estafette.notice.Require;

/**
 * The one-peer exponential graph: in each exchange a worker sends half its mass to the peer 2^k
 * ahead in the order of live slots, with k cycling. If the number of live workers is a power of
 * two, all hold the mean after log₂ n exchanges; otherwise k cycles through ⌈log₂ n⌉ offsets.
 */
final class ExponentialGraphView extends CachingGraphView<PeerId[]> {

  private final int perRound;

  /**
   * @param perRound exchanges per round
   */
  ExponentialGraphView(int perRound) {
    Require.argument(perRound >= 1, "perRound=%s (expected >= 1)", perRound);
    this.perRound = perRound;
  }

  @Override
  public boolean varying() {
    return true;
  }

  @Override
  PeerId[] build(SortedSet<PeerId> live) {
    return live.toArray(PeerId[]::new);
  }

  @Override
  public Neighbourhood around(PeerId self, SortedSet<PeerId> live, long round, int exchange) {
    PeerId[] order = graph(live);
    int n = order.length;
    if (n == 1) {
      return new Neighbourhood(self, 1, List.of(), List.of(), 1, List.of(), List.of());
    }
    int i = Arrays.binarySearch(order, self);
    int period = Integer.SIZE - Integer.numberOfLeadingZeros(n - 1);
    int offset = 1 << Math.floorMod((round - 1) * perRound + exchange, period);
    List<Double> half = List.of(0.5);
    return new Neighbourhood(
        self,
        n,
        List.of(order[(i + offset) % n]),
        List.of(order[Math.floorMod(i - offset, n)]),
        0.5,
        half,
        half);
  }
}
