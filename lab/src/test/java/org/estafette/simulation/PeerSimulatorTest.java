package org.estafette.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.mailbox.FifoQueue;
import org.estafette.algorithm.mailbox.QueueOptions;
import org.estafette.algorithm.peer.GraphView;
import org.estafette.algorithm.peer.PeerAlgorithm;
import org.estafette.algorithm.peer.PeerPlan;
import org.estafette.algorithm.peer.PeerWorker;
import org.estafette.algorithm.peer.relay.Fill;
import org.estafette.algorithm.peer.relay.RelaySgd;
import org.estafette.algorithm.train.ReferenceTrainer;
import org.estafette.fault.FaultEvent;
import org.estafette.history.HistoryListener;
import org.estafette.lab.experiment.LockStep;
import org.estafette.lab.quadratic.QuadraticsSpec;
import org.estafette.lab.quadratic.RandomQuadratics;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.Precision;
import org.estafette.memory.VectorPool;
import org.estafette.methods.peer.gossip.DpSgd;
import org.estafette.methods.peer.gossip.EdgeBasis;
import org.estafette.methods.peer.gossip.PowerGossip;
import org.estafette.testing.MessageCounts;
import org.estafette.topology.Graph;
import org.estafette.topology.MixingMatrix;
import org.estafette.topology.RelayTree;
import org.estafette.topology.Topologies;
import org.estafette.topology.TopologyOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Workers without a server in virtual time. */
class PeerSimulatorTest {
  private static final int N = 7;
  private static final double RATE = 0.2;
  private static final RandomQuadratics TASK = QuadraticsSpec.paper(N, 1, 4).generate();

  /** A simulated relay tree that notices leases that were not released. */
  private static final class Run implements AutoCloseable {
    final VectorPool pool = VectorPool.unbounded("test", Precision.FLOAT64, 10);
    final List<String> log = new ArrayList<>();
    final List<Decision> decisions = new ArrayList<>();
    final MessageCounts messages = new MessageCounts();
    final PeerSimulator simulator;

    Run(PeerPlan plan, SimulationPlan simulation, RandomQuadratics task) {
      GraphView tree = GraphView.relay(RelayTree.of(tree(task.workers()), 1));
      ReferenceTrainer trainer = new ReferenceTrainer(10, task.gradients(0.1, 3), t -> RATE);
      simulator =
          new PeerSimulator(
              simulation,
              (slot, incarnation) -> {
                PeerAlgorithm method = new RelaySgd(Fill.HOLD, 10, Precision.FLOAT64);
                Float64Vector x = Float64Vector.zeros(10);
                boolean late = simulation.joins().stream().anyMatch(j -> j.slot() == slot);
                return new SimulatedWorkerParts<>(
                    incarnation > 1 || late
                        ? PeerWorker.joining(plan, tree, method, x)
                        : PeerWorker.starting(plan, tree, method, x),
                    new FifoQueue(QueueOptions.of(64, 1)),
                    trainer,
                    StepTime.constant(1 + 0.1 * (slot % 7)));
              },
              pool::lease,
              (at, who, d) -> {
                log.add(at + " " + who + " " + d);
                decisions.add(d);
              },
              messages,
              FaultEvent.Listener.NONE);
    }

    Run finished() {
      simulator.start();
      simulator.run(1e6, simulator::finished);
      assertThat(simulator.finished()).isTrue();
      return this;
    }

    <T extends Decision> List<T> decisions(Class<T> kind) {
      return decisions.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    @Override
    public void close() {
      simulator.close();
      assertThat(pool.outstanding()).as("leases that were not released").isZero();
    }
  }

  private static Graph tree(int n) {
    return Topologies.named("binary-tree", n, TopologyOptions.defaults());
  }

  private static SimulationPlan network() {
    return SimulationPlan.of(N, new Link(0.05, 0.001));
  }

  @Test
  void synchronousRoundsShouldBeThoseOfWorkersInStepBitForBit() {
    RandomQuadratics.Gradients gradients = TASK.gradients(0.1, 3);
    List<PeerAlgorithm> methods = new ArrayList<>();
    for (int i = 0; i < N; i++) {
      methods.add(new RelaySgd(Fill.HOLD, 10, Precision.FLOAT64));
    }
    LockStep.Work work =
        (worker, round, at, delta) -> {
          // Like a trainer: the difference of two points, not the step itself.
          Float64Vector moved = Float64Vector.zeros(10);
          moved.copyFrom(at);
          gradients.gradient(worker, round, at, delta);
          moved.axpy(-RATE, delta);
          delta.difference(at, moved);
          return RATE;
        };
    try (Run run = new Run(PeerPlan.of(1, 1, 40), network(), TASK).finished();
        LockStep steps =
            new LockStep(
                methods,
                GraphView.relay(RelayTree.of(tree(N), 1)),
                PeerPlan.Pace.SYNCHRONOUS,
                work,
                MessageLoss.NONE,
                Float64Vector.zeros(10))) {
      for (int t = 0; t < 40; t++) {
        steps.round();
      }
      for (int i = 0; i < N; i++) {
        for (int k = 0; k < 10; k++) {
          assertThat(run.simulator.peer(i).parameters().get(k))
              .isEqualTo(steps.parameters(i).get(k));
        }
      }
      assertThat(run.simulator.consensusDistance2()).isEqualTo(steps.consensusDistance2());
    }
  }

  @Test
  void theSameRunTwiceShouldBeTheSameBitForBit() {
    PeerPlan plan = PeerPlan.of(1, 2, 60).withPace(PeerPlan.Pace.ASYNCHRONOUS);
    SimulationPlan hard =
        network()
            .losing(new MessageLoss(0.1, 0.1, 5))
            .dying(2, List.of(new SimulationPlan.Death(30.5, 3, 20)))
            .joining(List.of(new SimulationPlan.Join(12, 6)));
    try (Run one = new Run(plan, hard, TASK).finished();
        Run other = new Run(plan, hard, TASK).finished()) {
      assertThat(other.log).isEqualTo(one.log);
      assertThat(other.messages).usingRecursiveComparison().isEqualTo(one.messages);
      assertThat(other.simulator.now()).isEqualTo(one.simulator.now());
      assertThat(one.messages.lost).isPositive();
      assertThat(one.messages.doubled).isPositive();
      // 1 at the start, one each for the join, the death and the return.
      assertThat(one.simulator.generation).isEqualTo(4);
    }
  }

  @Test
  void aLostMessageShouldBeWaitedForNoLongerThanTheTimeout() {
    PeerPlan plan = PeerPlan.of(1, 1, 50).withTimeout(0.5);
    try (Run run = new Run(plan, network().losing(MessageLoss.of(0.1, 9)), TASK).finished()) {
      double share = run.messages.lost / (double) run.messages.sent;
      assertThat(share).isBetween(0.05, 0.16);
      assertThat(run.decisions(Decision.Mixed.class)).anyMatch(m -> m.held() > 0);
      assertThat(run.simulator.slowest()).isEqualTo(50);
    }
  }

  @Test
  void survivorsShouldLearnOfADeathAndReachTheirOwnOptimum() {
    RandomQuadratics rest = TASK.only(0, 1, 2, 4, 5, 6);
    PeerPlan plan = PeerPlan.of(1, 1, 400).withTimeout(0.5);
    SimulationPlan dying =
        network().dying(3, List.of(new SimulationPlan.Death(20.2, 3, Double.POSITIVE_INFINITY)));
    try (Run run = new Run(plan, dying, TASK).finished()) {
      assertThat(run.simulator.live(3)).isFalse();
      assertThatThrownBy(() -> run.simulator.peer(3)).hasMessageContaining("slot 3");
      assertThat(run.simulator.generation).isEqualTo(2);
      assertThat(run.decisions(Decision.Rewired.class)).hasSize(N + N - 1);
      // With noise σ = 0.1 the final parameters scatter; the survivors' do so around their optimum.
      assertThat(rest.error(run.simulator.mean())).isLessThan(2e-3);
      assertThat(TASK.error(run.simulator.mean())).isGreaterThan(5e-3);
    }
  }

  @Test
  void aLateJoinerShouldTakePartWithoutStoppingTheOthers() {
    PeerPlan plan = PeerPlan.of(1, 1, 200);
    SimulationPlan joining = network().joining(List.of(new SimulationPlan.Join(50, 5)));
    try (Run run = new Run(plan, joining, TASK).finished()) {
      assertThat(run.simulator.live(5)).isTrue();
      assertThat(run.decisions(Decision.Joined.class)).hasSize(1);
      assertThat(run.simulator.slowest()).isEqualTo(200);
      assertThat(run.simulator.consensusDistance2()).isLessThan(1e-2);
    }
  }

  private static PeerSimulator simulator(
      PeerPlan plan,
      SimulationPlan simulation,
      GraphView graph,
      Supplier<PeerAlgorithm> method,
      VectorPool pool,
      HistoryListener history) {
    int length = (int) pool.length();
    ReferenceTrainer trainer =
        new ReferenceTrainer(
            length,
            (shard, step, at, gradient) -> {
              for (int k = 0; k < length; k++) {
                gradient.set(k, at.get(k) - shard);
              }
              return 0;
            },
            t -> RATE);
    return new PeerSimulator(
        simulation,
        (slot, incarnation) -> {
          PeerAlgorithm own = method.get();
          boolean late = simulation.joins().stream().anyMatch(j -> j.slot() == slot);
          Float64Vector x = Float64Vector.zeros(length);
          return new SimulatedWorkerParts<>(
              incarnation > 1 || late
                  ? PeerWorker.joining(plan, graph, own, x)
                  : PeerWorker.starting(plan, graph, own, x),
              new FifoQueue(QueueOptions.of(64, 1)),
              trainer,
              StepTime.constant(slot == 3 ? 0.3 : 1 + 0.1 * slot));
        },
        pool::lease,
        (at, who, d) -> {},
        history,
        FaultEvent.Listener.NONE);
  }

  private static GraphView ring(int n) {
    return GraphView.gossip(
        Topologies.named("ring", n, TopologyOptions.defaults()), MixingMatrix::metropolisHastings);
  }

  @Test
  void aGreetingShouldNotReachAWorkerThatDiedMeanwhile() {
    VectorPool pool = VectorPool.unbounded("test", Precision.FLOAT64, 10);
    MessageCounts messages = new MessageCounts();
    PeerPlan plan = PeerPlan.of(1, 1, 20).withPace(PeerPlan.Pace.OVERLAPPED);
    SimulationPlan dying =
        network().dying(0.1, List.of(new SimulationPlan.Death(0.01, 3, Double.POSITIVE_INFINITY)));
    try (PeerSimulator simulator =
        simulator(
            plan, dying, ring(N), () -> new DpSgd(10, Precision.FLOAT64, true), pool, messages)) {
      simulator.start();
      simulator.run(1e6, simulator::finished);
      assertThat(simulator.slowest()).isEqualTo(20);
      assertThat(messages.lost).as("greetings of two neighbours").isEqualTo(2);
    }
    assertThat(pool.outstanding()).as("leases that were not released").isZero();
  }

  @Test
  void aWorkerThatJoinsPowerGossipShouldTakeAllExchangesOfItsFirstRound() {
    Layout layout = Layout.builder().add("matrix", 3, 3).add("b", 1).build();
    VectorPool pool = VectorPool.unbounded("test", Precision.FLOAT64, layout.length());
    PeerPlan plan = PeerPlan.of(1, 1, 60); // Unordered links, no timeout.
    try (PeerSimulator simulator =
        simulator(
            plan,
            network().joining(List.of(new SimulationPlan.Join(20.5, 3))),
            ring(N),
            () -> new PowerGossip(layout, Precision.FLOAT64, 1, 3, EdgeBasis.seeded(5)),
            pool,
            HistoryListener.NONE)) {
      simulator.start();
      simulator.run(1e6, simulator::finished);
      assertThat(simulator.finished()).as("nobody waits for ever").isTrue();
      assertThat(simulator.mean().isFinite()).isTrue();
    }
    assertThat(pool.outstanding()).as("leases that were not released").isZero();
  }

  @Test
  void powerGossipShouldTakeTheTimeOfItsFactorsOnALink() {
    Layout layout = Layout.builder().add("matrix", 4, 2).add("b", 2).build();
    long length = layout.length();
    double plain = secondsOnLinks(length, () -> new DpSgd(length, Precision.FLOAT64, false));
    double power =
        secondsOnLinks(
            length, () -> new PowerGossip(layout, Precision.FLOAT64, 1, 1, EdgeBasis.seeded(5)));
    // Not exactly, as the workers differ in speed.
    assertThat(plain).isCloseTo(3.0 * length, within(0.25));
    // The biases in each round; no factor in the first, then one of either side.
    assertThat(power).isCloseTo(3 * 2 + 4 + 2, within(0.25));
  }

  /** What links that take a second for each number add to three rounds. */
  private static double secondsOnLinks(long length, Supplier<PeerAlgorithm> method) {
    return seconds(length, method, new Link(0, 1)) - seconds(length, method, new Link(0, 0));
  }

  private static double seconds(long length, Supplier<PeerAlgorithm> method, Link link) {
    VectorPool pool = VectorPool.unbounded("test", Precision.FLOAT64, length);
    try (PeerSimulator simulator =
        simulator(
            PeerPlan.of(1, 1, 3),
            SimulationPlan.of(N, link),
            ring(N),
            method,
            pool,
            HistoryListener.NONE)) {
      simulator.start();
      simulator.run(1e6, simulator::finished);
      return simulator.now();
    }
  }

  @Test
  @Tag("nightly")
  void thousandsOfWorkersShouldFit() {
    int n = 3000;
    RandomQuadratics task = QuadraticsSpec.paper(n, 1, 2).generate();
    SimulationPlan many = SimulationPlan.of(n, new Link(0.01, 0));
    try (Run run = new Run(PeerPlan.of(1, 1, 5), many, task).finished()) {
      assertThat(run.simulator.handled()).isEqualTo(5L * (n + 2 * (n - 1)));
    }
  }

  @Test
  void shouldRefuseAPlanThatCannotBegin() {
    assertThatThrownBy(() ->
            network()
                .joining(
                    IntStream.range(0, N).mapToObj(i -> new SimulationPlan.Join(1, i)).toList()))
        .hasMessageContaining("at least one from the start");
    assertThatThrownBy(() -> network().dying(1, List.of(new SimulationPlan.Death(1, N, 0))))
        .hasMessageContaining("slot=7");
    assertThatThrownBy(() -> MessageLoss.of(1, 0)).hasMessageContaining("lost=1.0");
  }
}
