package org.estafette.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.DoubleUnaryOperator;
import java.util.stream.IntStream;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.guard.GuardPlan;
import org.estafette.algorithm.mailbox.FifoQueue;
import org.estafette.algorithm.mailbox.QueueOptions;
import org.estafette.algorithm.outer.LinearOuter;
import org.estafette.algorithm.outer.OuterOptimizer;
import org.estafette.algorithm.outer.Rules;
import org.estafette.algorithm.outer.StalenessPolicy;
import org.estafette.algorithm.pace.GraceWindow;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.pace.ShardChoice;
import org.estafette.algorithm.server.LocalSgdWorker;
import org.estafette.algorithm.server.ParameterServer;
import org.estafette.algorithm.server.RoundCoordinator;
import org.estafette.algorithm.server.Server;
import org.estafette.algorithm.server.ServerPlan;
import org.estafette.algorithm.server.ServerWorker;
import org.estafette.algorithm.train.ReferenceTrainer;
import org.estafette.fault.FaultPlan;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Precision;
import org.estafette.memory.VectorPool;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Crowds of 1 to 256 with wrong and jumping speeds, unequal links and churn, on a noisy quadratic.
 * One step reaches the minimum of its sharpest direction, so weights that add up to 2 already
 * overshoot.
 */
final class StableCrowdsTest {
  private static final int DIMENSION = 64;
  private static final double ROUNDING = 1e-9;

  @Test
  void thePushesInFlightShouldKeepTheirBound() {
    IntStream.range(0, 18).forEach(StableCrowdsTest::check);
  }

  @Tag("nightly")
  @Test
  void thePushesInFlightShouldKeepTheirBoundWithManySeeds() {
    IntStream.range(18, 600).forEach(StableCrowdsTest::check);
  }

  @Test
  void weightsBySpeedShouldBreakIt() {
    assertThat(new Run(6, ServerPlan.BY_SPEED).inFlight(w -> w * w)).isGreaterThan(2);
  }

  private static void check(int seed) {
    Run run = new Run(seed, ServerPlan.BY_AGREEMENT);

    assertThat(run.inFlight(w -> w * w))
        .as("squared weights, seed %d", seed)
        .isLessThan(1 + ROUNDING);
    assertThat(run.inFlight(w -> w)).as("weights, seed %d", seed).isLessThan(8 + ROUNDING);
    assertThat(run.finished).as("finished, seed %d", seed).isTrue();
    assertThat(run.distance).as("share of the distance left, seed %d", seed).isLessThan(0.5);
  }

  /** A push, with the numbers of the decisions that began and ended its round. */
  private record Flight(int from, int to, double weight) {}

  private static final class Run implements SimulationListener {
    final boolean finished;
    final double distance;
    private final SplittableRandom random;
    private final Map<PeerId, Assigned> assigned = new HashMap<>();
    private final List<Flight> flights = new ArrayList<>();
    private int decisions;

    private record Assigned(long round, int decision) {}

    Run(int seed, double weight) {
      random = new SplittableRandom(seed);
      int most = 1 << (seed % 9);
      int workers = random.nextBoolean() ? most : random.nextInt(most / 2, most) + 1;
      Server server = server(workers, seed % 4 == 3, weight);
      VectorPool pool = VectorPool.unbounded("crowd", Precision.FLOAT64, DIMENSION);
      boolean tail = random.nextBoolean();
      try (ServerSimulator simulator =
          new ServerSimulator(
              plan(workers),
              new SimulatedServerParts(server, new FifoQueue(QueueOptions.of(1024, 1))),
              (slot, _) -> worker(slot == 0 ? 1 : tail ? 20 : Math.pow(100, random.nextDouble())),
              pool::lease,
              this)) {
        simulator.start();
        simulator.run(1e7, server::finished);
        finished = server.finished();
        distance = Math.sqrt(server.parameters().squaredNorm() / DIMENSION);
      }
    }

    private Server server(int workers, boolean rounds, double weight) {
      ServerPlan plan =
          new ServerPlan(
                  1,
                  weight,
                  new StalenessPolicy.Constant(),
                  0,
                  new LocalSteps.ByCost(1, 0.3, 0.3, false),
                  GraceWindow.ofRound(0.25),
                  new ShardChoice.Own(),
                  new long[] {1},
                  2000 + 30L * workers,
                  ServerPlan.ScheduleScope.RUN,
                  1)
              .with(GuardPlan.STANDARD.withoutComparing());
      FlatVector x = Precision.FLOAT64.zeros(DIMENSION);
      x.fill(1);
      OuterOptimizer outer = new LinearOuter(new Rules.Sgd(1), DIMENSION, Precision.FLOAT64);
      return rounds
          ? new RoundCoordinator(plan, x, outer, RoundCoordinator.Averaging.UNIFORM, workers, 1)
          : new ParameterServer(plan.withOverlap(0.1), x, outer);
    }

    private SimulationPlan plan(int workers) {
      double[] latencies = random.doubles(workers, 0, random.nextBoolean() ? 0.01 : 3).toArray();
      List<SimulationPlan.Death> deaths = new ArrayList<>();
      List<SimulationPlan.Join> joins = new ArrayList<>();
      for (int slot = 0; slot < workers; slot++) {
        if (slot > 0 && random.nextInt(3) == 0) {
          joins.add(new SimulationPlan.Join(25 * random.nextInt(1, 4), slot));
        } else if (random.nextInt(3) == 0) {
          deaths.add(new SimulationPlan.Death(random.nextDouble(200), slot, random.nextDouble(50)));
        }
      }
      return new SimulationPlan(
          workers,
          (from, to) -> new Link(latencies[Math.max(from, to)], 0),
          MessageLoss.NONE,
          2,
          deaths,
          joins,
          FaultPlan.NONE);
    }

    private SimulatedWorkerParts<ServerWorker> worker(double seconds) {
      double claimed =
          random.nextInt(4) == 0 ? Double.NaN : seconds * Math.exp(random.nextGaussian());
      return new SimulatedWorkerParts<>(
          new LocalSgdWorker(1, Double.POSITIVE_INFINITY, claimed),
          new ReferenceTrainer(
              DIMENSION,
              (_, _, x, gradient) -> {
                for (int j = 0; j < DIMENSION; j++) {
                  gradient.set(j, x.get(j) / (1 + j / 4.0) + random.nextDouble(-0.05, 0.05));
                }
                return x.squaredNorm();
              },
              _ -> 1),
          (_, steps) ->
              steps
                  * seconds
                  * (random.nextInt(10) == 0 ? Math.exp(2 * random.nextGaussian()) : 1));
    }

    @Override
    public void decided(double at, PeerId who, Decision decision) {
      decisions++;
      if (decision instanceof Decision.Assigned a) {
        assigned.merge(
            a.worker(),
            new Assigned(a.assignment().round(), decisions),
            (before, now) -> before.round() == now.round() ? before : now);
      } else if (decision instanceof Decision.Applied a) {
        flights.add(
            new Flight(
                Objects.requireNonNull(assigned.get(a.header().sender())).decision(),
                decisions,
                a.weight()));
      }
    }

    /** The highest sum of that function of the weights that were in flight at one moment. */
    double inFlight(DoubleUnaryOperator ofWeight) {
      double[] change = new double[decisions + 1];
      for (Flight flight : flights) {
        change[flight.from()] += ofWeight.applyAsDouble(flight.weight());
        change[flight.to()] -= ofWeight.applyAsDouble(flight.weight());
      }
      Arrays.parallelPrefix(change, Double::sum);
      return Arrays.stream(change).max().orElseThrow();
    }
  }
}
