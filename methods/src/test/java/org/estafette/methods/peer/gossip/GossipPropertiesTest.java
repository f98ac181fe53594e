package org.estafette.methods.peer.gossip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.peer.GraphView;
import org.estafette.algorithm.peer.PeerAlgorithm;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.train.InnerOptimizer;
import org.estafette.algorithm.train.ReferenceTrainer;
import org.estafette.algorithm.train.Sgd;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Layout;
import org.estafette.memory.Precision;
import org.estafette.testing.GossipInRounds;
import org.estafette.testing.MethodsInStep;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Invariants of all gossip methods, on a ring of six workers with different quadratics. */
class GossipPropertiesTest {
  private static final int WORKERS = 6;
  private static final Layout LAYOUT = Layout.builder().add("matrix", 4, 4).add("bias", 5).build();
  private static final long SEED = 20_26;

  private final List<FlatVector> x = new ArrayList<>();
  private List<PeerAlgorithm> methods = new ArrayList<>();
  private List<ReferenceTrainer> trainers = new ArrayList<>();

  static List<String> names() {
    return GossipInRounds.names();
  }

  private MethodsInStep workers(
      String name, Precision precision, boolean startEqual, MethodsInStep.Loss loss) {
    GossipInRounds method = GossipInRounds.of(name);
    return workers(method, () -> method.make(LAYOUT, precision), precision, startEqual, loss);
  }

  private MethodsInStep workers(
      GossipInRounds kind,
      Supplier<PeerAlgorithm> make,
      Precision precision,
      boolean startEqual,
      MethodsInStep.Loss loss) {
    x.clear();
    methods = new ArrayList<>();
    trainers = new ArrayList<>();
    InnerOptimizer optimizer = kind.optimizer().orElse(new Sgd(0));
    for (int i = 0; i < WORKERS; i++) {
      FlatVector start = precision.zeros(LAYOUT.length());
      for (int k = 0; k < start.length(); k++) {
        start.set(k, CounterRandom.gaussian(CounterRandom.key(SEED, startEqual ? 0 : i), k));
      }
      x.add(start);
      methods.add(make.get());
      trainers.add(
          new ReferenceTrainer(
              (int) LAYOUT.length(),
              (shard, step, at, gradient) -> {
                for (int k = 0; k < at.length(); k++) {
                  gradient.set(k, at.get(k) - target(shard, k));
                }
                return 0;
              },
              step -> 0.05,
              optimizer));
    }
    GraphView graph = kind.graph(WORKERS);
    TreeSet<PeerId> live = new TreeSet<>();
    for (int i = 0; i < WORKERS; i++) {
      live.add(PeerId.worker(i));
    }
    return new MethodsInStep(
        methods,
        trainers,
        x,
        (i, round, exchange) -> graph.around(PeerId.worker(i), live, round + 1, exchange),
        loss);
  }

  private static double target(int worker, int k) {
    return CounterRandom.gaussian(CounterRandom.key(SEED, worker, 1), k);
  }

  private static boolean noLoss(long round, int from, int to) {
    return false;
  }

  private double[] mean() {
    double[] mean = new double[(int) LAYOUT.length()];
    for (FlatVector one : x) {
      for (int k = 0; k < mean.length; k++) {
        mean[k] += one.get(k) / WORKERS;
      }
    }
    return mean;
  }

  private double apart() {
    double[] mean = mean();
    double squares = 0;
    for (FlatVector one : x) {
      for (int k = 0; k < mean.length; k++) {
        squares += (one.get(k) - mean[k]) * (one.get(k) - mean[k]) / WORKERS;
      }
    }
    return Math.sqrt(squares);
  }

  @ParameterizedTest
  @MethodSource("names")
  void shouldMoveTheMeanModelByTheMeanStep(String name) {
    // One local step of SGD on functions whose gradients are linear: the mean of x moves as one
    // model would on the mean of the functions, whatever the exchange mixes.
    if (GossipInRounds.of(name).optimizer().isPresent() || name.equals("async-push-sum")) {
      return; // Momentum follows the exchange; weights follow who sent.
    }
    MethodsInStep all = workers(name, Precision.FLOAT64, false, GossipPropertiesTest::noLoss);
    double[] expected = mean();
    for (int round = 0; round < 12; round++) {
      all.round(1);
      for (int k = 0; k < expected.length; k++) {
        double target = 0;
        for (int i = 0; i < WORKERS; i++) {
          target += target(i, k) / WORKERS;
        }
        expected[k] -= 0.05 * (expected[k] - target);
      }
      assertThat(mean()).as("round " + round).containsExactly(expected, within(1e-12));
    }
  }

  @ParameterizedTest
  @MethodSource("names")
  void shouldAgreeInFloat32WithFloat64(String name) {
    MethodsInStep exact = workers(name, Precision.FLOAT64, true, GossipPropertiesTest::noLoss);
    for (int round = 0; round < 8; round++) {
      exact.round(2);
    }
    List<FlatVector> expected = List.copyOf(x);
    MethodsInStep single = workers(name, Precision.FLOAT32, true, GossipPropertiesTest::noLoss);
    for (int round = 0; round < 8; round++) {
      single.round(2);
    }
    // Adam divides by roots of small moments, and power iterations by small norms.
    double tolerance = name.equals("qg-adam") || name.equals("powergossip") ? 1e-3 : 1e-5;
    for (int i = 0; i < WORKERS; i++) {
      for (int k = 0; k < LAYOUT.length(); k++) {
        assertThat(x.get(i).get(k))
            .as("worker " + i + " element " + k)
            .isCloseTo(expected.get(i).get(k), within(tolerance));
      }
    }
  }

  @ParameterizedTest
  @MethodSource("names")
  void shouldReleaseEveryLeaseAndNotGrowThePool(String name) {
    MethodsInStep all =
        workers(
            name,
            Precision.FLOAT64,
            false,
            (round, from, to) ->
                CounterRandom.uniform(CounterRandom.key(SEED, from, to), round) < 0.2);
    for (int round = 0; round < 20; round++) {
      all.round(1);
      assertThat(all.pool().outstanding()).isZero();
    }
    int made = all.pool().made();
    for (int round = 0; round < 20; round++) {
      all.round(1);
    }
    assertThat(all.pool().made()).isEqualTo(made);
  }

  @ParameterizedTest
  @MethodSource("names")
  void shouldBringWorkersTogetherDespiteLostMessages(String name) {
    MethodsInStep all =
        workers(
            name,
            Precision.FLOAT64,
            false,
            (round, from, to) ->
                CounterRandom.uniform(CounterRandom.key(SEED, from, to), round) < 0.05);
    double before = apart();
    for (int round = 0; round < 60; round++) {
      all.round(1);
    }
    if (name.equals("push-sum")) {
      return; // Lost mass is lost in x too: only z = x/w is comparable.
    }
    assertThat(apart()).isLessThan(0.6 * before);
  }

  private static PeerAlgorithm dpSgd() {
    return new DpSgd(LAYOUT.length(), Precision.FLOAT64, false);
  }

  @Test
  void shouldExchangeMoreOftenForATighterConsensus() {
    int[] exchanges = new int[3];
    double[] apart = new double[3];
    double[] fractions = {Double.POSITIVE_INFINITY, 1, 0.1};
    for (int f = 0; f < fractions.length; f++) {
      double fraction = fractions[f];
      MethodsInStep all =
          workers(
              GossipInRounds.of("consensus-control"),
              () -> new ConsensusControl(LAYOUT.length(), Precision.FLOAT64, fraction, 60),
              Precision.FLOAT64,
              true,
              GossipPropertiesTest::noLoss);
      for (int round = 0; round < 30; round++) {
        all.round(1);
        exchanges[f] += all.exchanges();
      }
      apart[f] = apart();
    }
    assertThat(exchanges[0]).isEqualTo(30);
    assertThat(exchanges[1]).isGreaterThan(exchanges[0]);
    assertThat(exchanges[2]).isGreaterThan(exchanges[1]);
    assertThat(apart[1]).isLessThan(apart[0]);
    assertThat(apart[2]).isLessThan(0.3 * apart[1]);
  }
}
