package org.estafette.algorithm.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.estafette.algorithm.peer.PeerPlan.Pace;
import org.estafette.algorithm.peer.relay.Fill;
import org.estafette.algorithm.peer.relay.RelayGrad;
import org.estafette.algorithm.peer.relay.RelaySgd;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.Precision;
import org.estafette.methods.peer.gossip.AsyncPushSum;
import org.estafette.methods.peer.gossip.ConsensusControl;
import org.estafette.methods.peer.gossip.DpSgd;
import org.estafette.methods.peer.gossip.EdgeBasis;
import org.estafette.methods.peer.gossip.GradientTracking;
import org.estafette.methods.peer.gossip.PowerGossip;
import org.estafette.methods.peer.gossip.PushSum;
import org.estafette.testing.PeerNet;
import org.estafette.testing.PeerNet.NetworkConditions;
import org.estafette.topology.DirectedGraph;
import org.estafette.topology.Graph;
import org.estafette.topology.MixingMatrix;
import org.estafette.topology.RelayTree;
import org.estafette.topology.Topologies;
import org.estafette.topology.TopologyOptions;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Whatever happens, live workers finish their rounds, with finite parameters and no leaked lease.
 */
class PeerWorkerFuzzTest {
  private static final Layout LAYOUT = Layout.builder().add("matrix", 3, 3).build();
  private static final int DIMENSION = (int) LAYOUT.length();

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Integer.getInteger("estafette.fuzz.seeds", 150));
  }

  /** One run's choices, all from the seed. */
  private static final class Scenario {
    final SplittableRandom random;
    final int workers;
    final GraphView graph;
    final Supplier<PeerAlgorithm> method;
    final PeerPlan plan;
    final NetworkConditions activeFaults;

    Scenario(long seed) {
      random = new SplittableRandom(seed);
      workers = 2 + random.nextInt(7);
      int kind = random.nextInt(10);
      String tree = List.of("chain", "star", "binary-tree").get(random.nextInt(3));
      graph =
          switch (kind) {
            case 0, 1 -> GraphView.relay(RelayTree.of(shape(tree), 0));
            case 2 ->
                GraphView.relay(
                    RelayTree.of(shape("binary-tree"), 0),
                    RelayTree.of(shape("reversed-binary-tree"), 0));
            case 3 -> GraphView.gossip(shape("chain"), MixingMatrix::metropolisHastings);
            case 4 -> GraphView.exponential(1);
            case 5 -> GraphView.pushSum(DirectedGraph.of(shape(tree)));
            default -> GraphView.gossip(shape(tree), MixingMatrix::metropolisHastings);
          };
      int exchanges = kind == 3 ? 1 + random.nextInt(3) : 1;
      method =
          switch (kind) {
            case 0 -> () -> new RelaySgd(Fill.HOLD, DIMENSION, Precision.FLOAT64);
            case 1 -> () -> new RelayGrad(DIMENSION, Precision.FLOAT64);
            case 2 -> () -> new RelaySgd(Fill.HOLD, DIMENSION, Precision.FLOAT64);
            case 3, 4 -> () -> new PlainGossip(exchanges, DIMENSION);
            case 5 -> () -> new AsyncPushSum(DIMENSION, Precision.FLOAT64, PushSum.Step.WEIGHTED);
            case 6 -> () -> new ConsensusControl(DIMENSION, Precision.FLOAT64, 0.2, 6);
            case 7 -> () -> new DpSgd(DIMENSION, Precision.FLOAT64, true);
            case 8 -> () -> new GradientTracking(DIMENSION, Precision.FLOAT64);
            default ->
                () -> new PowerGossip(LAYOUT, Precision.FLOAT64, 1, 2, EdgeBasis.seeded(seed));
          };
      Pace pace =
          kind == 7
              ? Pace.OVERLAPPED
              : exchanges > 1 || kind == 6 || kind >= 8
                  ? Pace.SYNCHRONOUS
                  : Pace.values()[random.nextInt(3)];
      boolean lossy = random.nextInt(3) == 0;
      activeFaults =
          new NetworkConditions(
              random.nextDouble(), lossy ? 0.2 : 0, random.nextBoolean() ? 0.2 : 0);
      plan =
          PeerPlan.of(1, 1, 10 + random.nextInt(50))
              .withPace(pace)
              .withTimeout(lossy || kind == 6 ? 3 : Double.POSITIVE_INFINITY);
    }

    Graph shape(String kind) {
      return Topologies.named(kind, workers, TopologyOptions.defaults());
    }

    PeerWorker worker(boolean joins) {
      Float64Vector x = Float64Vector.zeros(DIMENSION);
      return joins
          ? PeerWorker.joining(plan, graph, method.get(), x)
          : PeerWorker.starting(plan, graph, method.get(), x);
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void shouldFinishUnderAnyFaults(long seed) {
    Scenario scene = new Scenario(seed);
    int places = scene.workers + 2;
    try (PeerNet net =
        new PeerNet(seed, scene.activeFaults, PeerNet.centers(seed, places, DIMENSION), 0.02)) {
      for (int slot = 0; slot < scene.workers; slot++) {
        net.add(slot, 1, 0.5 + scene.random.nextDouble(), scene.worker(false));
      }
      net.start();
      List<Integer> dead = new ArrayList<>();
      int incarnation = 1;
      double at = 0;
      for (int what = 0; what < scene.random.nextInt(5); what++) {
        at += scene.random.nextDouble() * 20;
        net.run(at);
        int slot = scene.random.nextInt(places);
        boolean present = net.nodes.containsKey(slot) && !dead.contains(slot);
        if (present && net.nodes.size() - dead.size() > 1) {
          net.die(slot);
          dead.add(slot);
        } else if (!present) {
          net.join(slot, ++incarnation, 0.5 + scene.random.nextDouble(), scene.worker(true));
          dead.remove((Integer) slot);
        }
      }
      net.run(1e5);
      assertThat(net.nodes.values())
          .filteredOn(node -> !dead.contains(node.slot))
          .as(
              "not finished; replay with seed=%d: n=%d, %s, %s, dead=%s",
              seed, scene.workers, scene.plan, scene.activeFaults, dead)
          .allSatisfy(node -> {
            assertThat(node.peer.finished())
                .as(net.nodes.values().stream().map(n -> n.peer.toString()).toList().toString())
                .isTrue();
            assertThat(node.peer.parameters().isFinite()).isTrue();
          });
    }
  }
}
