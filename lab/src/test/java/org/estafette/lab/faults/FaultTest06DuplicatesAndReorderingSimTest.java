package org.estafette.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.Supplier;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.peer.GraphView;
import org.estafette.algorithm.peer.PeerAlgorithm;
import org.estafette.algorithm.peer.PeerPlan;
import org.estafette.algorithm.peer.relay.Fill;
import org.estafette.algorithm.peer.relay.RelayGrad;
import org.estafette.algorithm.peer.relay.RelaySgd;
import org.estafette.fault.Fault;
import org.estafette.fault.FaultPlan;
import org.estafette.history.HistoryEvent;
import org.estafette.history.PeerEvent;
import org.estafette.lab.history.peer.Invariant;
import org.estafette.memory.Precision;
import org.estafette.methods.peer.gossip.D2;
import org.estafette.methods.peer.gossip.DpSgd;
import org.estafette.methods.peer.gossip.GradientTracking;
import org.estafette.topology.MixingMatrix;
import org.estafette.topology.RelayTree;
import org.estafette.topology.Topologies;
import org.estafette.topology.TopologyOptions;
import org.junit.jupiter.api.Test;

/** 6. Whole messages arrive twice and out of order. */
class FaultTest06DuplicatesAndReorderingSimTest {
  private static FaultPlan faults(long seed) {
    return ServerRig.plan(
        seed,
        ServerRig.at(1, new Fault.Duplicate(0.3, 5000)),
        ServerRig.at(1, new Fault.Delay(0.4, 5000)));
  }

  @Test
  void synchronousRoundsShouldEndBitForBitAsWithoutThem() {
    ServerRig.Outcome clean = ServerRig.synchronous(FaultPlan.NONE).good();
    Seeds.each(
        40,
        getClass(),
        seed -> {
          ServerRig.Outcome run = ServerRig.synchronous(faults(seed)).good();
          assertThat(run.parameters()).containsExactly(clean.parameters());
          duplicatesAreCounted(run);
        });
  }

  @Test
  void anAsynchronousServerShouldCountEachDuplicate() {
    ServerRig.Outcome control = ServerRig.asynchronous(FaultPlan.NONE).good();
    Seeds.each(
        40,
        getClass(),
        seed -> {
          ServerRig.Outcome run = ServerRig.asynchronous(faults(seed)).good();
          run.within(5, control);
          duplicatesAreCounted(run);
        });
  }

  private static void duplicatesAreCounted(ServerRig.Outcome run) {
    long injected = run.facts().stream().filter(HistoryEvent.Duplicated.class::isInstance).count();
    assertThat(injected).isPositive();
    assertThat((long) run.refused().getOrDefault(Refusal.DUPLICATE, 0)).isEqualTo(injected);
  }

  @Test
  void roundsBetweenWorkersShouldEndBitForBitAsWithoutThem() {
    shouldBeTheSame(
        () -> new RelaySgd(Fill.HOLD, 3, Precision.FLOAT64),
        tree(),
        new Invariant.RelayedModels(Fill.HOLD));
    shouldBeTheSame(
        () -> new RelayGrad(3, Precision.FLOAT64), tree(), new Invariant.RelayedGradients());
    shouldBeTheSame(
        () -> new DpSgd(3, Precision.FLOAT64, false), ring(), new Invariant.Mixing(false, false));
    shouldBeTheSame(
        () -> new D2(3, Precision.FLOAT64, true), ring(), new Invariant.Mixing(true, false));
    shouldBeTheSame(
        () -> new GradientTracking(3, Precision.FLOAT64), ring(), new Invariant.Mixing(true, true));
  }

  private static GraphView tree() {
    return GraphView.relay(
        RelayTree.of(Topologies.named("binary-tree", PeerRig.N, TopologyOptions.defaults()), 0));
  }

  private static GraphView ring() {
    return GraphView.gossip(
        Topologies.named("ring", PeerRig.N, TopologyOptions.defaults()),
        MixingMatrix::metropolisHastings);
  }

  private void shouldBeTheSame(
      Supplier<PeerAlgorithm> method, GraphView graph, Invariant invariant) {
    PeerRig rig =
        new PeerRig(
            graph, PeerPlan.of(1, 1, 60), method, invariant, t -> 0.02, Double.POSITIVE_INFINITY);
    List<double[]> clean = rig.run(PeerRig.network(FaultPlan.NONE)).good().parameters();
    Seeds.each(
        6,
        getClass(),
        seed -> {
          PeerRig.Outcome run = rig.run(PeerRig.network(faults(seed))).good();
          for (int i = 0; i < clean.size(); i++) {
            assertThat(run.parameters().get(i)).containsExactly(clean.get(i));
          }
          assertThat(run.count(PeerEvent.Duplicated.class)).isPositive();
          assertThat(run.refused().values().stream().mapToLong(n -> n).sum())
              .as("refused: %s", run.refused())
              .isEqualTo(run.count(PeerEvent.Duplicated.class));
        });
  }
}
