package org.estafette.algorithm.peer.gossip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.peer.Neighbourhood;
import org.estafette.algorithm.peer.PeerMethod;
import org.estafette.algorithm.peer.PeerPlan;
import org.estafette.algorithm.peer.Surroundings;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Layout;
import org.estafette.memory.Lease;
import org.estafette.memory.Precision;
import org.estafette.topology.Edge;
import org.estafette.topology.Graph;
import org.estafette.topology.MixingMatrix;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A program written as the manual of commit d8cf15c describes gets that release's results. */
@SuppressWarnings("deprecation")
final class ReleasedGossipTest {
  private static final Layout LAYOUT = Layout.of("w", 16);
  private static final Surroundings RING =
      Surroundings.gossip(
          Graph.of(5, IntStream.range(0, 5).mapToObj(i -> new Edge(i, (i + 1) % 5)).toList()),
          MixingMatrix::metropolisHastings);

  @ParameterizedTest
  @CsvSource({
    "dp-sgd, 2.4296296296296296",
    "d2, 2.7185185185185183",
    "exact-diffusion, 1.8814814814814813",
    "gradient-tracking, 3.0814814814814815",
    "qg, 2.4296296296296296",
    "qg-adam, 2.4296296296296296",
    "sgp, 2.0375",
    "push-sum, 7.466666666666667",
    "async-push-sum, 2.5925925925925926",
    "consensus-control, 2.4296296296296296",
    "powergossip, 2.4296296296296296"
  })
  void aMethodShouldAverageAsInTheRelease(String name, double expected) {
    assertThat(afterThreeRounds(name)).isCloseTo(expected, within(1e-12));
  }

  /** The first parameter of a worker whose neighbours all send the same vector. */
  static double afterThreeRounds(String name) {
    GossipOptions options = GossipMethods.defaults(name);
    Surroundings graph = GossipMethods.graph(options).<Surroundings>map(g -> g).orElse(RING);
    SortedSet<PeerId> live = new TreeSet<>(IntStream.range(0, 5).mapToObj(PeerId::worker).toList());
    FlatVector x = vector(1);
    try (PeerMethod method = GossipMethods.make(options, LAYOUT, Precision.FLOAT64)) {
      Neighbourhood around = graph.around(live.first(), live, 1, 0);
      method.rewire(around, 1);
      method.begin(x);
      for (int round = 1; round <= 3; round++) {
        method.trained(x, vector(0.1 * round), 0.5);
        for (int part = 0; part < method.parts(); part++) {
          for (PeerId to : around.to()) {
            method.compose(to, part, vector(0));
          }
          for (PeerId from : around.from()) {
            method.receive(from, part, round, Lease.unpooled(vector(round)));
          }
        }
        method.average(x);
      }
    }
    return x.get(0);
  }

  private static FlatVector vector(double value) {
    FlatVector vector = Precision.FLOAT64.zeros(LAYOUT.length());
    vector.fill(value);
    return vector;
  }

  @Test
  void aPairwiseWorkerShouldAcceptTheFormerNames() {
    PeerPlan plan = PeerPlan.of(1, 2, 3).withPatience(4).withAskAgain(5).withOrdered(true);
    assertThat(plan).isEqualTo(new PeerPlan(1, 2, 3, PeerPlan.Pace.SYNCHRONOUS, 4, 5, true, 1));
    try (PairwiseWorker worker = PairwiseWorker.starting(plan, RING, vector(7), 1)) {
      assertThat(worker.parameters().get(0)).isEqualTo(7);
    }
  }
}
