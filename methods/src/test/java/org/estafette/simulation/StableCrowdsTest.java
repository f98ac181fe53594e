package org.estafette.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.estafette.algorithm.scheduler.Constants.MOST_WEIGHT;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.coordinator.RunCoordinator;
import org.estafette.algorithm.guard.GuardPlan;
import org.estafette.algorithm.mailbox.FifoQueue;
import org.estafette.algorithm.mailbox.QueueOptions;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.outer.LinearOuter;
import org.estafette.algorithm.outer.OuterOptimizer;
import org.estafette.algorithm.outer.Rules;
import org.estafette.algorithm.outer.StalenessPolicy;
import org.estafette.algorithm.pace.BatchSize;
import org.estafette.algorithm.pace.GraceWindow;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.pace.ShardChoice;
import org.estafette.algorithm.peer.AssignedRound;
import org.estafette.algorithm.peer.CoordinatedPeer;
import org.estafette.algorithm.peer.GraphView;
import org.estafette.algorithm.peer.Peer;
import org.estafette.algorithm.peer.PeerAlgorithm;
import org.estafette.algorithm.peer.PeerLedger;
import org.estafette.algorithm.peer.PeerMembership;
import org.estafette.algorithm.peer.PeerPaces;
import org.estafette.algorithm.peer.PeerPlan;
import org.estafette.algorithm.peer.PeerProgress;
import org.estafette.algorithm.peer.PeerProvider;
import org.estafette.algorithm.peer.PeerWorker;
import org.estafette.algorithm.peer.RoundPace;
import org.estafette.algorithm.peer.RoundReceipt;
import org.estafette.algorithm.peer.relay.RelaySweep;
import org.estafette.algorithm.scheduler.OptimizerLimits;
import org.estafette.algorithm.scheduler.Scheduler;
import org.estafette.algorithm.scheduler.Weighting;
import org.estafette.algorithm.scheduler.Weights;
import org.estafette.algorithm.scheduler.fixed.WholeStepRoster;
import org.estafette.algorithm.server.LocalSgdWorker;
import org.estafette.algorithm.server.ParameterServer;
import org.estafette.algorithm.server.RoundTerms;
import org.estafette.algorithm.server.Schedulers;
import org.estafette.algorithm.server.Server;
import org.estafette.algorithm.server.ServerPlan;
import org.estafette.algorithm.server.ServerWorker;
import org.estafette.algorithm.train.LearningRate;
import org.estafette.algorithm.train.ReferenceTrainer;
import org.estafette.algorithm.train.StepScale;
import org.estafette.fault.FaultEvent;
import org.estafette.fault.FaultPlan;
import org.estafette.history.HistoryListener;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Layout;
import org.estafette.memory.Precision;
import org.estafette.memory.VectorPool;
import org.estafette.methods.peer.gossip.DpSgd;
import org.estafette.topology.Graph;
import org.estafette.topology.MixingMatrix;
import org.estafette.topology.RelayTree;
import org.estafette.topology.Topologies;
import org.estafette.topology.TopologyOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The invariant ρ·(Σw)² + (1 − ρ)·Σw² ≤ 1 in crowds with wrong and jumping speeds, unequal links
 * and churn, on a noisy quadratic. One step reaches the minimum of its sharpest direction, so
 * weights that add up to 2 already overshoot.
 *
 * <p>Each update is weighed with the ρ of its own moment, and a weight that has been applied cannot
 * be taken back when ρ rises. So the lowest ρ among the updates in flight is the one that holds.
 */
final class StableCrowdsTest {
  private static final int DIMENSION = 64;
  private static final int BATCH = 8;
  private static final double ROUNDING = 1e-9;
  private static final LocalSteps SCHEDULE =
      new LocalSteps.ByCost(1, 0.3, 0.3, false, Double.POSITIVE_INFINITY);

  enum Strategy {
    ASYNC,
    SYNC,
    GOSSIP,
    RELAY;

    Run run(int seed, boolean byAgreement) {
      return this == ASYNC || this == SYNC
          ? new ServerRun(seed, this == SYNC, byAgreement)
          : new PeerRun(seed, this == RELAY, byAgreement);
    }
  }

  @ParameterizedTest
  @EnumSource
  void theUpdatesInFlightShouldKeepTheirBound(Strategy strategy) {
    check(strategy, 0, strategy == Strategy.ASYNC ? 8 : 6);
  }

  @Tag("nightly")
  @ParameterizedTest
  @EnumSource
  void theUpdatesInFlightShouldKeepTheirBoundWithManySeeds(Strategy strategy) {
    check(strategy, 6, strategy == Strategy.ASYNC ? 150 : 60);
  }

  /** In this crowd, the worker that is quickest on a part is not the quickest on a whole batch. */
  @Test
  void someWorkerShouldTakeTheLastSample() {
    assertThat(Strategy.ASYNC.run(140, true).finished).isTrue();
  }

  /** In this crowd, all workers that could take the last part of a batch are set aside. */
  @Test
  void theLastPartShouldNotBeLeftToAWorkerThatWaits() {
    assertThat(Strategy.SYNC.run(48, true).finished).isTrue();
  }

  @ParameterizedTest
  @EnumSource(names = {"ASYNC", "GOSSIP"})
  void weightsBySpeedShouldBreakItEvenIfNoUpdatesAgreed(Strategy strategy) {
    assertThat(strategy.run(6, false).highest().squaredLength()).isGreaterThan(2);
  }

  private static void check(Strategy strategy, int firstSeed, int end) {
    double mostWeight = 0;
    for (int seed = firstSeed; seed < end; seed++) {
      Run run = strategy.run(seed, true);
      Load highest = run.highest();

      assertThat(highest.squaredLength()).as("seed %d", seed).isLessThan(1 + ROUNDING);
      assertThat(highest.weight()).as("seed %d", seed).isLessThan(MOST_WEIGHT + ROUNDING);
      assertThat(run.finished).as("finished, seed %d", seed).isTrue();
      assertThat(run.distance).as("share of the distance left, seed %d", seed).isLessThan(0.5);
      mostWeight = Math.max(mostWeight, highest.weight());
    }
    assertThat(mostWeight).as("a plain mean would keep the bound too").isGreaterThan(1.5);
  }

  /** An update that is in flight from one moment until just before another. */
  private record Flight(long from, long to, double weight, double agreement) {}

  /** The left side of the invariant, and Σw. */
  private record Load(double squaredLength, double weight) {}

  /** A random crowd, and the updates that it has made. */
  private abstract static class Run implements SimulationListener {
    final SplittableRandom random;
    final int workers;
    final VectorPool pool = VectorPool.unbounded("crowd", Precision.FLOAT64, DIMENSION);
    final List<Flight> flights = new ArrayList<>();
    private final boolean tail;
    boolean finished;
    double distance;

    Run(int seed, int most) {
      random = new SplittableRandom(seed);
      workers = random.nextBoolean() ? most : random.nextInt(most / 2, most) + 1;
      tail = random.nextBoolean();
    }

    /** The workers before {@code firstMortal} never die. */
    SimulationPlan plan(int firstMortal) {
      double[] latencies = random.doubles(workers, 0, random.nextBoolean() ? 0.01 : 3).toArray();
      List<SimulationPlan.Death> deaths = new ArrayList<>();
      List<SimulationPlan.Join> joins = new ArrayList<>();
      for (int slot = firstMortal; slot < workers; slot++) {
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
          FaultPlan.NONE,
          null,
          ProcessorTime.FREE);
    }

    double stepSeconds(int slot) {
      return slot == 0 ? 1 : tail ? 20 : Math.pow(100, random.nextDouble());
    }

    double claimed(double seconds) {
      return random.nextInt(4) == 0 ? Double.NaN : seconds * Math.exp(random.nextGaussian());
    }

    StepTime jumping(double seconds) {
      return (_, steps) ->
          steps * seconds * (random.nextInt(10) == 0 ? Math.exp(2 * random.nextGaussian()) : 1);
    }

    ReferenceTrainer trainer() {
      return new ReferenceTrainer(
          DIMENSION,
          (_, _, x, gradient) -> {
            for (int j = 0; j < DIMENSION; j++) {
              gradient.set(j, x.get(j) / (1 + j / 4.0) + random.nextDouble(-0.05, 0.05));
            }
            return x.squaredNorm();
          },
          _ -> 1);
    }

    static FlatVector ones() {
      FlatVector x = Precision.FLOAT64.zeros(DIMENSION);
      x.fill(1);
      return x;
    }

    /** The old weights know no agreement, and get the value that asks least of them. */
    static double agreementOf(Weighting weighting) {
      return weighting instanceof Weights measuring ? measuring.agreement() : 0;
    }

    /** The highest values at any moment. */
    Load highest() {
      Map<Long, List<Flight>> changes = new TreeMap<>();
      for (Flight flight : flights) {
        changes.computeIfAbsent(flight.from(), _ -> new ArrayList<>()).add(flight);
        changes.computeIfAbsent(flight.to(), _ -> new ArrayList<>()).add(flight);
      }
      TreeMap<Double, Integer> agreements = new TreeMap<>();
      double sum = 0;
      double squares = 0;
      Load highest = new Load(0, 0);
      for (Map.Entry<Long, List<Flight>> moment : changes.entrySet()) {
        for (Flight flight : moment.getValue()) {
          int sign = flight.from() == moment.getKey() ? 1 : -1;
          sum += sign * flight.weight();
          squares += sign * flight.weight() * flight.weight();
          agreements.merge(flight.agreement(), sign, (a, b) -> a + b == 0 ? null : a + b);
        }
        double rho = agreements.isEmpty() ? 0 : agreements.firstKey();
        highest =
            new Load(
                Math.max(highest.squaredLength(), rho * sum * sum + (1 - rho) * squares),
                Math.max(highest.weight(), sum));
      }
      return highest;
    }
  }

  /** Up to 256 workers. A push is in flight from its assignment until it is applied. */
  private static final class ServerRun extends Run {
    private final Server server;
    private final Map<PeerId, Assigned> assigned = new HashMap<>();
    private int decisions;

    private record Assigned(long round, int decision) {}

    ServerRun(int seed, boolean rounds, boolean byAgreement) {
      super(seed, 1 << (seed % 9));
      server = server(rounds, byAgreement ? ServerPlan.BY_AGREEMENT : ServerPlan.BY_SPEED);
      try (ServerSimulator simulator =
          new ServerSimulator(
              plan(0),
              new SimulatedServerParts(server, new FifoQueue(QueueOptions.of(1024, 1))),
              (slot, _) -> worker(slot),
              pool::lease,
              this)) {
        simulator.start();
        simulator.run(rounds ? 1e7 : 1e5, server::finished);
        finished = server.finished();
        distance = Math.sqrt(server.parameters().squaredNorm() / DIMENSION);
      }
    }

    private Server server(boolean rounds, double weight) {
      ServerPlan plan =
          new ServerPlan(
              1,
              weight,
              new StalenessPolicy.Constant(),
              0,
              SCHEDULE,
              GraceWindow.ofRound(0.25),
              random.nextBoolean() ? new ShardChoice.Own() : new ShardChoice.Shared(),
              new long[] {1},
              1000 + 10L * workers,
              ServerPlan.ScheduleScope.RUN,
              1,
              GuardPlan.STANDARD.withoutComparing(),
              rounds ? Double.POSITIVE_INFINITY : 0.1,
              LearningRate.constant(Double.NaN),
              StepScale.UNKNOWN,
              new BatchSize(BATCH, 0));
      OuterOptimizer outer = new LinearOuter(new Rules.Sgd(1), DIMENSION, Precision.FLOAT64);
      return rounds
          ? ParameterServer.synchronous(plan, ones(), outer, RoundTerms.mean(workers, 1))
          : new ParameterServer(plan, ones(), outer);
    }

    private SimulatedWorkerParts<ServerWorker> worker(int slot) {
      double seconds = stepSeconds(slot);
      server.admit(PeerId.worker(slot), false, random.nextBoolean());
      return new SimulatedWorkerParts<>(
          new LocalSgdWorker(1, Double.POSITIVE_INFINITY, claimed(seconds)),
          trainer(),
          jumping(seconds));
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
                a.weight(),
                agreementOf(Schedulers.weighting(server))));
      }
    }
  }

  /**
   * Up to 64 peers, and their coordinator. They learn new weights a round or two late, so the bound
   * is exact only for each set of weights that the coordinator gives them. That they converge shows
   * that the delay does no harm.
   */
  private static final class PeerRun extends Run implements PeerMembership.Workers {
    private static final int ROUNDS = 100;
    private static final PeerPlan PLAN = PeerPlan.of(1, 1, Long.MAX_VALUE).withTimeout(1e4);

    private final boolean relay;
    private final Scheduler scheduler;
    private final PeerLedger ledger =
        new PeerLedger(
            new RunCoordinator(new BatchSize(BATCH, 1), Long.MAX_VALUE, null),
            PeerProgress.NONE,
            PLAN,
            PeerLedger.HandOver.TO_NEIGHBOUR,
            this);
    private final PeerMembership membership;
    private final PeerSimulator simulator;
    private final Map<PeerId, CoordinatedPeer> peers = new TreeMap<>();
    private final Map<PeerId, Double> lengths = new HashMap<>();
    private boolean started;
    private boolean paced;
    private long decisions;
    private long unweighed;

    PeerRun(int seed, boolean relay, boolean byAgreement) {
      super(seed, 1 << (seed % 7));
      this.relay = relay;
      scheduler =
          byAgreement
              ? Scheduler.ofPeers(
                  SCHEDULE,
                  new BatchSize(BATCH, 1),
                  new OptimizerLimits(Double.NaN, MOST_WEIGHT, false),
                  workers)
              : WholeStepRoster.ofPeers(SCHEDULE);
      PeerPaces.Limits limits =
          new PeerPaces.Limits(
              _ -> relay ? Double.POSITIVE_INFINITY : 8, MOST_WEIGHT, () -> 100_000, false);
      membership =
          new PeerMembership(
              ledger,
              new PeerPaces(scheduler, true, byAgreement ? limits : PeerPaces.Limits.NONE),
              false,
              GuardPlan.STANDARD.withoutComparing(),
              this);
      // If all were gone, the run would go back to its last mean.
      simulator =
          new PeerSimulator(
              plan(1),
              (slot, _) -> worker(slot),
              pool::lease,
              this,
              HistoryListener.NONE,
              FaultEvent.Listener.NONE);
      try (simulator) {
        simulator.start();
        started = true;
        membership.start(0);
        recordWeights();
        simulator.run(1e7, () -> finished);
      }
    }

    private SimulatedWorkerParts<Peer> worker(int slot) {
      PeerId id = PeerId.worker(slot);
      PeerAlgorithm method =
          (relay ? new RelaySweep.Provider() : new DpSgd.Provider())
              .method(
                  new PeerProvider.Request(PLAN, 1, 0.9, 0.999, 0, OptionValues.none()),
                  Layout.of("x", DIMENSION),
                  Precision.FLOAT64);
      GraphView graph = GraphView.elastic(n -> Optional.of(graph(n)), graph(1));
      CoordinatedPeer peer =
          new CoordinatedPeer(
              started
                  ? PeerWorker.joining(PLAN, graph, method, ones())
                  : PeerWorker.starting(PLAN, graph, method, ones()),
              new CoordinatedPeer.Steps.Own(order -> order),
              0,
              Double.POSITIVE_INFINITY,
              new Reports(id));
      peers.put(id, peer);
      double seconds = stepSeconds(slot);
      ledger.coordinator().members().admit(id, false, random.nextBoolean());
      membership.joined(id, claimed(seconds));
      if (started) {
        membership.enter(List.of(id), _ -> false, simulator.now());
      }
      return new SimulatedWorkerParts<>(
          peer, new FifoQueue(QueueOptions.of(1024, 1)), trainer(), jumping(seconds));
    }

    private GraphView graph(int size) {
      Graph graph =
          Topologies.named(relay ? "binary-tree" : "elastic", size, TopologyOptions.defaults());
      return relay
          ? GraphView.relay(RelayTree.of(graph, 0))
          : GraphView.gossip(graph, MixingMatrix::metropolisHastings);
    }

    /** An average over n peers weighs each update with its length divided by n. */
    private void recordWeights() {
      if (paced) {
        paced = false;
        decisions++;
        double rho = agreementOf(scheduler.weighting());
        for (double length : lengths.values()) {
          flights.add(new Flight(decisions, decisions + 1, length / lengths.size(), rho));
        }
      }
    }

    private void tell(PeerId worker, BiConsumer<CoordinatedPeer, Effects> message) {
      CoordinatedPeer peer = Objects.requireNonNull(peers.get(worker));
      simulator.call(simulator.now(), worker, effects -> message.accept(peer, effects));
    }

    @Override
    public void pace(PeerId worker, RoundPace pace) {
      paced = true;
      lengths.put(worker, pace.length());
      tell(worker, (peer, _) -> peer.pace(pace, 0));
    }

    @Override
    public void leaveOut(PeerId worker) {
      recordWeights();
      lengths.remove(worker);
      tell(worker, CoordinatedPeer::leaveOut);
      simulator.leaveOut(worker);
    }

    @Override
    public void callBack(PeerId worker) {
      simulator.remove(worker, 0);
    }

    @Override
    public void died(double at, PeerId who) {
      lengths.remove(who);
      peers.remove(who);
      membership.left(who, false, at);
    }

    @Override
    public void goBack(PeerProgress to, List<PeerId> joining) {
      joining.forEach(this::callBack);
    }

    @Override
    public void assign(PeerId worker, List<AssignedRound> rounds, boolean reminder) {}

    @Override
    public void release(PeerId worker) {}

    @Override
    public void decided(Decision decision) {}

    @Override
    public void decided(double at, PeerId who, Decision decision) {}

    private final class Reports implements CoordinatedPeer.Reports {
      private final PeerId worker;

      Reports(PeerId worker) {
        this.worker = worker;
      }

      @Override
      public void finished(Decision.Mixed round, RoundReceipt receipt) {
        membership.finished(round.withShare(receipt.share()), receipt, simulator.now());
        recordWeights();
        // Peers that silent ones keep apart get no weights, so the count begins with the first.
        unweighed = flights.isEmpty() ? Math.max(unweighed, round.round()) : unweighed;
        if (round.round() >= Math.min(unweighed, 4 * ROUNDS) + ROUNDS) {
          finished = true;
          // A peer that is left out has an old model, so it must be one that still takes part.
          FlatVector x = simulator.peer(worker.slot()).parameters();
          distance = Math.sqrt(x.squaredNorm() / DIMENSION);
        }
      }

      @Override
      public void stillTraining() {}

      @Override
      public void tried(double secondsPerStep, boolean sound) {
        membership.tried(worker, secondsPerStep, sound);
      }

      @Override
      public void leaving(boolean idle) {}
    }
  }
}
