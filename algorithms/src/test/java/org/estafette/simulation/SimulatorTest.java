package org.estafette.simulation;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.GlobalModel;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.mailbox.MergingQueue;
import org.estafette.algorithm.mailbox.QueueOptions;
import org.estafette.algorithm.outer.DelayedNesterov;
import org.estafette.algorithm.outer.LinearOuter;
import org.estafette.algorithm.outer.StalenessPolicy;
import org.estafette.algorithm.pace.GraceWindow;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.pace.ShardChoice;
import org.estafette.algorithm.robust.Mean;
import org.estafette.algorithm.server.Averaging;
import org.estafette.algorithm.server.LocalSgdWorker;
import org.estafette.algorithm.server.ParameterServer;
import org.estafette.algorithm.server.RoundTerms;
import org.estafette.algorithm.server.Server;
import org.estafette.algorithm.server.ServerPlan;
import org.estafette.algorithm.server.ServerState;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.algorithm.train.TrainerState;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.estafette.memory.Precision;
import org.estafette.memory.VectorPool;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SimulatorTest {
  private static final int WORKERS = 5;
  private static final DelayedNesterov RULE = new DelayedNesterov(0.7, 0.9, 4, 0.1);

  /** A run and its components; closing it checks the leases. */
  private static final class Run implements AutoCloseable {
    final Tasks.Task task;
    final VectorPool pool;
    final Server server;
    final ServerSimulator simulator;
    final List<String> log = new ArrayList<>();
    final List<Decision> decisions = new ArrayList<>();
    private final List<LocalTrainer> trainers = new ArrayList<>();

    Run(Tasks.Task task, boolean sync, Setup setup) {
      this(task, sync, setup, plan -> plan);
    }

    Run(Tasks.Task task, boolean sync, Setup setup, UnaryOperator<SimulationPlan> network) {
      this.task = task;
      this.pool = VectorPool.unbounded("run", task.precision(), task.dimension());
      FlatVector x = task.precision().zeros(task.dimension());
      task.start(x);
      ServerPlan plan =
          new ServerPlan(
              1,
              1,
              new StalenessPolicy.Polynomial(0.5),
              setup.compensation(),
              new LocalSteps.Dynamic(6, 1),
              setup.grace(),
              new ShardChoice.Proportional(),
              new long[] {2, 1, 3},
              setup.budget(),
              ServerPlan.ScheduleScope.RUN,
              11);
      LinearOuter outer = new LinearOuter(RULE, task.dimension(), task.precision());
      server =
          sync
              ? ParameterServer.synchronous(
                  plan, x, outer, new RoundTerms(Averaging.TOKENS, new Mean(), WORKERS, 1e9))
              : new ParameterServer(plan, x, outer);
      simulator =
          new ServerSimulator(
              network.apply(SimulationPlan.of(WORKERS, setup.link()).dying(0.7, setup.deaths())),
              new SimulatedServerParts(
                  () -> server,
                  new MergingQueue(QueueOptions.of(setup.capacity(), 4)),
                  setup.secondsPerUpdate(),
                  Double.POSITIVE_INFINITY),
              (slot, incarnation) -> {
                LocalTrainer trainer = task.trainer();
                trainers.add(trainer);
                return new SimulatedWorkerParts<>(
                    new LocalSgdWorker(1, setup.timeout(), 0.1 + 0.07 * slot),
                    trainer,
                    StepTime.constant(0.1 + 0.07 * slot));
              },
              pool::lease,
              (at, who, d) -> {
                log.add(at + " " + who + " " + d);
                decisions.add(d);
              });
    }

    <T extends Decision> List<T> decisions(Class<T> kind) {
      return decisions.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    Run begun() {
      simulator.start();
      return this;
    }

    Run finished() {
      simulator.run(Double.POSITIVE_INFINITY, () -> false);
      return this;
    }

    void events(int n) {
      long end = simulator.handled() + n;
      simulator.run(Double.POSITIVE_INFINITY, () -> simulator.handled() >= end);
    }

    @Override
    public void close() {
      simulator.close();
      trainers.forEach(LocalTrainer::close);
      assertThat(pool.outstanding()).as("leases that were not released").isZero();
    }
  }

  private record Setup(
      GraceWindow grace,
      long budget,
      int capacity,
      double secondsPerUpdate,
      double timeout,
      Link link,
      double compensation,
      List<SimulationPlan.Death> deaths) {
    static Setup plain(long budget) {
      return new Setup(
          GraceWindow.NONE,
          budget,
          100,
          0,
          Double.POSITIVE_INFINITY,
          new Link(0.05, 0.001),
          0,
          List.of());
    }

    Setup grace(GraceWindow w) {
      return new Setup(w, budget, capacity, secondsPerUpdate, timeout, link, compensation, deaths);
    }

    Setup busy(double seconds, int most) {
      return new Setup(grace, budget, most, seconds, timeout, link, compensation, deaths);
    }

    Setup compensated(double lambda) {
      return new Setup(grace, budget, capacity, secondsPerUpdate, timeout, link, lambda, deaths);
    }

    Setup timeout(double seconds) {
      return new Setup(
          grace, budget, capacity, secondsPerUpdate, seconds, link, compensation, deaths);
    }

    Setup dying(List<SimulationPlan.Death> some) {
      return new Setup(
          grace, budget, capacity, secondsPerUpdate, timeout, link, compensation, some);
    }
  }

  private static void assertSame(Run expected, Run actual) {
    assertThat(actual.simulator.now()).isEqualTo(expected.simulator.now());
    var vectors = actual.server.state().vectors();
    expected
        .server
        .state()
        .vectors()
        .forEach((name, v) -> {
          for (long i = 0; i < v.length(); i++) {
            assertThat(requireNonNull(vectors.get(name)).get(i))
                .as("%s[%d]", name, i)
                .isEqualTo(v.get(i));
          }
        });
    assertThat(actual.server.state().workers()).isEqualTo(expected.server.state().workers());
  }

  @ParameterizedTest
  @ValueSource(strings = {"quadratics async", "quadratics sync", "mlp async", "mlp sync"})
  void theSameRunTwiceShouldBeTheSameBitForBit(String what) {
    boolean sync = what.endsWith("sync") && !what.endsWith("async");
    Tasks.Task task = what.startsWith("mlp") ? Tasks.mlp() : Tasks.quadratics();
    Setup setup = Setup.plain(400).grace(new GraceWindow(0.3, false)).busy(0.02, 100);
    try (Run one = new Run(task, sync, setup).begun().finished();
        Run other = new Run(task, sync, setup).begun().finished()) {
      assertThat(other.log).isEqualTo(one.log);
      assertSame(one, other);
      assertThat(one.server.finished()).isTrue();
      assertThat(one.server.state().localSteps()).isEqualTo(400);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "quadratics async",
        "quadratics predictive",
        "quadratics compensated",
        "quadratics sync",
        "mlp async"
      })
  void aRunSavedBetweenTwoEventsShouldContinueBitForBit(String what) {
    boolean sync = what.endsWith(" sync");
    boolean mlp = what.startsWith("mlp");
    Tasks.Task task = mlp ? Tasks.mlp() : Tasks.quadratics();
    Setup setup =
        Setup.plain(mlp ? 150 : 300)
            .grace(new GraceWindow(0.3, what.endsWith("predictive")))
            .compensated(what.endsWith("compensated") ? 0.5 : 0)
            .dying(
                List.of(
                    new SimulationPlan.Death(1.5, 1, 1), new SimulationPlan.Death(2.5, 3, 0.2)));
    long seed = what.hashCode();
    SplittableRandom random = new SplittableRandom(seed);
    try (Run uninterrupted = new Run(task, sync, setup).begun().finished()) {
      int restored = 0;
      for (int i = 0; i < (mlp ? 6 : 40); i++) {
        try (Run first = new Run(task, sync, setup).begun();
            Run second = new Run(task, sync, setup)) {
          first.events(random.nextInt((int) uninterrupted.simulator.handled()));
          while (!first.simulator.atRest()) {
            first.events(1);
          }
          second.simulator.restore(copy(first.simulator.state(), second.pool));
          second.finished();
          List<String> all = new ArrayList<>(first.log);
          all.addAll(second.log);
          for (int j = 0; j < uninterrupted.log.size(); j++) {
            assertThat(j < all.size() ? all.get(j) : "nothing")
                .as("seed=%d, point %d, decision %d", seed, i, j)
                .isEqualTo(uninterrupted.log.get(j));
          }
          assertThat(all).hasSameSizeAs(uninterrupted.log);
          assertThat(second.simulator.handled()).isEqualTo(uninterrupted.simulator.handled());
          assertSame(uninterrupted, second);
          restored++;
        }
      }
      assertThat(restored).isPositive();
    }
  }

  private static FlatVector copy(FlatVector v) {
    FlatVector c = v.precision().zeros(v.length());
    c.copyFrom(v);
    return c;
  }

  private static Lease copy(Lease lease, VectorPool pool) {
    Lease c = pool.lease();
    c.vector().copyFrom(lease.vector());
    return c;
  }

  /** The state as a checkpoint would store it. */
  static SimulationState copy(SimulationState s, VectorPool pool) {
    SequencedMap<String, FlatVector> vectors = new LinkedHashMap<>();
    s.server().vectors().forEach((name, v) -> vectors.put(name, copy(v)));
    ServerState v = s.server();
    ServerState server =
        new ServerState(
            v.schema(),
            v.generation(),
            v.version(),
            v.counter(),
            v.localSteps(),
            v.tokens(),
            v.sent(),
            v.finished(),
            v.shardProgress(),
            v.workers(),
            v.held(),
            v.windowEnds(),
            vectors,
            v.guard(),
            v.open(),
            null,
            0);
    List<SimulationState.WorkerSnapshot> workers = new ArrayList<>();
    for (SimulationState.WorkerSnapshot w : s.workers()) {
      workers.add(
          new SimulationState.WorkerSnapshot(
              w.incarnation(),
              w.live(),
              w.participant(),
              w.loaded() == null ? null : copy(w.loaded()),
              new TrainerState(
                  w.trainer().optimizerStep(),
                  w.trainer().moments().stream().map(SimulatorTest::copy).toList())));
    }
    List<ScheduledEvent> pending = new ArrayList<>();
    for (ScheduledEvent p : s.pending()) {
      ScheduledEvent.What what =
          switch (p.message()) {
            case GlobalModel m ->
                new ScheduledEvent.Arrival(
                    new GlobalModel(
                        m.header(),
                        copy(m.parameters(), pool),
                        m.answers(),
                        m.outcome(),
                        m.assignment()));
            case PseudoGradient m ->
                new ScheduledEvent.Arrival(
                    new PseudoGradient(m.header(), copy(m.delta(), pool), m.report()));
            case null, default -> p.what();
          };
      pending.add(new ScheduledEvent(p.time(), p.sequence(), p.target(), p.life(), what));
    }
    return new SimulationState(
        s.now(), s.sequence(), s.handled(), s.busyUntil(), server, s.schedule(), workers, pending);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
  void deathsShouldCostAtMostTheRoundAndTheBudgetShouldStillBeDoneExactly(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    List<SimulationPlan.Death> deaths = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      int slot = 1 + random.nextInt(WORKERS - 1);
      // Some replacements come before the death is even noticed; worker 4 may stay away.
      double downtime = slot == 4 && i > 6 ? Double.POSITIVE_INFINITY : random.nextDouble() * 1.5;
      deaths.add(new SimulationPlan.Death(random.nextDouble() * 8, slot, downtime));
    }
    for (boolean sync : new boolean[] {false, true}) {
      Setup setup =
          Setup.plain(600)
              .busy(0.03, 4)
              .timeout(sync ? Double.POSITIVE_INFINITY : 0.4)
              .dying(deaths);
      try (Run run = new Run(Tasks.quadratics(), sync, setup).begun()) {
        run.simulator.run(1e4, () -> run.server.finished());
        assertThat(run.server.finished())
            .as("seed=%d sync=%s at %s", seed, sync, run.simulator.now())
            .isTrue();
        assertThat(run.decisions(Decision.Finished.class)).hasSize(1);
        long applied =
            run.decisions(Decision.Applied.class).stream().mapToLong(d -> d.report().steps()).sum();
        assertThat(applied).as("seed=%d sync=%s", seed, sync).isEqualTo(600);
        assertThat(run.decisions(Decision.Left.class))
            .allSatisfy(d -> assertThat(d.stepsLost()).isBetween(0, 6));
        assertThat(
                run.decisions(Decision.Applied.class).stream()
                    .map(Decision.Applied::header)
                    .toList())
            .doesNotHaveDuplicates();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aWorkerThatJoinsLateShouldTakePart(boolean sync) {
    UnaryOperator<SimulationPlan> network =
        plan -> plan.joining(List.of(new SimulationPlan.Join(3, 2)));
    try (Run run = new Run(Tasks.quadratics(), sync, Setup.plain(600), network).begun()) {
      run.simulator.run(1e4, run.server::finished);
      assertThat(run.server.state().localSteps()).isEqualTo(600);
      assertThat(run.decisions(Decision.Joined.class)).hasSize(WORKERS);
      assertThat(run.decisions(Decision.Joined.class).getLast().worker())
          .isEqualTo(PeerId.worker(2));
      assertThat(run.decisions(Decision.Applied.class))
          .anyMatch(a -> a.header().sender().slot() == 2);
    }
  }

  @Test
  void shouldRefuseLossesThatWouldHitEveryRetry() {
    assertThatThrownBy(() ->
            new Run(
                Tasks.quadratics(),
                false,
                Setup.plain(600),
                plan -> plan.losing(MessageLoss.of(0.1, 5))))
        .hasMessageContaining("Fault.Lose");
  }

  @Test
  void everyPushShouldBeAppliedRefusedOrLostWithItsWorker() {
    Setup setup =
        Setup.plain(500)
            .busy(0.2, 2)
            .dying(List.of(new SimulationPlan.Death(2, 2, 1), new SimulationPlan.Death(3, 1, 2)));
    try (Run run = new Run(Tasks.counting(), false, setup).begun().finished()) {
      int rounds = ((Tasks.Counting) run.task).rounds();
      int applied = run.decisions(Decision.Applied.class).size();
      int refused = run.decisions(Decision.Refused.class).size();
      assertThat(refused).as("the mailbox of two is too small").isPositive();
      assertThat(applied + refused).isEqualTo(rounds);
      assertThat(run.server.state().localSteps()).isEqualTo(500);
    }
  }

  @Test
  void aServerThatTakesTimeShouldGatherABacklogAndMergeIt() {
    try (Run quick = new Run(Tasks.quadratics(), false, Setup.plain(300)).begun().finished();
        Run busy =
            new Run(Tasks.quadratics(), false, Setup.plain(300).busy(0.3, 100))
                .begun()
                .finished()) {
      assertThat(quick.decisions(Decision.Applied.class)).noneMatch(Decision.Applied::merged);
      assertThat(busy.decisions(Decision.Applied.class)).anyMatch(Decision.Applied::merged);
      assertThat(busy.server.state().localSteps()).isEqualTo(300);
    }
  }

  @Test
  void messagesShouldTakeTheLinksLatencyAndBandwidth() {
    Setup setup = Setup.plain(6);
    try (Run run = new Run(Tasks.quadratics(), false, setup)) {
      run.begun().finished();
      // Pull 0.05; model and push 0.05 + 4·0.001 each; six steps of 0.1.
      assertThat(run.log.getLast()).contains("Finished");
      assertThat(Double.parseDouble(run.log.getLast().split(" ")[0]))
          .isCloseTo(0.05 + 2 * 0.054 + 0.6, org.assertj.core.api.Assertions.within(1e-12));
    }
    assertThatThrownBy(() -> new Link(-1, 0)).hasMessageContaining("latency=-1.0");
    assertThatThrownBy(() -> new Link(0, -1)).hasMessageContaining("secondsPerElement=-1.0");
  }

  @ParameterizedTest
  @ValueSource(ints = {500, 4000})
  void vectorUseShouldBeLinearInTheNumberOfIdleWorkers(int workers) {
    VectorPool pool = VectorPool.unbounded("many", Precision.FLOAT64, 1);
    LocalTrainer shared =
        new org.estafette.algorithm.train.ReferenceTrainer(1, (shard, step, x, g) -> 0, t -> 1);
    ServerPlan plan =
        new ServerPlan(
            1,
            1,
            new StalenessPolicy.Constant(),
            0,
            new LocalSteps.Fixed(1),
            GraceWindow.NONE,
            new ShardChoice.Own(),
            new long[] {1},
            5L * workers,
            ServerPlan.ScheduleScope.SHARD,
            0);
    ParameterServer server =
        new ParameterServer(
            plan, Precision.FLOAT64.zeros(1), new LinearOuter(RULE, 1, Precision.FLOAT64));
    try (ServerSimulator simulator =
        new ServerSimulator(
            SimulationPlan.of(workers, Link.INSTANT),
            new SimulatedServerParts(server, new MergingQueue(QueueOptions.of(workers, 4))),
            (slot, incarnation) ->
                new SimulatedWorkerParts<>(
                    new LocalSgdWorker(1, Double.POSITIVE_INFINITY, Double.NaN),
                    shared,
                    StepTime.constant(1 + slot * 1e-3)),
            pool::lease,
            (at, who, decision) -> {})) {
      simulator.start();
      simulator.run(Double.POSITIVE_INFINITY, () -> false);
      assertThat(server.version()).isEqualTo(5L * workers);
      // One vector per worker, plus those in flight.
      assertThat(pool.made()).isBetween(workers, 2 * workers + 10);
    }
    assertThat(pool.outstanding()).isZero();
  }

  @Test
  void shouldRefuseToBeSavedWhileUpdatesWaitAndToRestoreAnotherNumberOfWorkers() {
    Setup setup = Setup.plain(300).busy(0.5, 100);
    try (Run run = new Run(Tasks.quadratics(), false, setup).begun()) {
      run.simulator.run(100, () -> !run.simulator.atRest());
      assertThatThrownBy(run.simulator::state).isInstanceOf(IllegalStateException.class);
      while (!run.simulator.atRest()) {
        run.events(1);
      }
      SimulationState s = run.simulator.state();
      SimulationState fewer =
          new SimulationState(
              s.now(),
              s.sequence(),
              s.handled(),
              s.busyUntil(),
              s.server(),
              null,
              List.of(),
              List.of());
      try (Run other = new Run(Tasks.quadratics(), false, setup)) {
        assertThatThrownBy(() -> other.simulator.restore(fewer))
            .hasMessageContaining("saved workers=0");
      }
    }
  }

  @Test
  void anUnansweredPushShouldPreventSaving() {
    try (Run run = new Run(Tasks.quadratics(), false, Setup.plain(300).timeout(0.06)).begun()) {
      boolean[] kept = {false};
      run.simulator.run(
          5,
          () -> {
            kept[0] |= !run.simulator.atRest();
            return kept[0];
          });
      assertThat(kept[0]).isTrue();
    }
  }
}
