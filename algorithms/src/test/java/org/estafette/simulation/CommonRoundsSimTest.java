package org.estafette.simulation;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.guard.GuardPlan;
import org.estafette.algorithm.ledger.Samples;
import org.estafette.algorithm.mailbox.FifoQueue;
import org.estafette.algorithm.mailbox.QueueOptions;
import org.estafette.algorithm.outer.LinearOuter;
import org.estafette.algorithm.outer.OuterOptimizer;
import org.estafette.algorithm.outer.Rules;
import org.estafette.algorithm.outer.StalenessPolicy;
import org.estafette.algorithm.pace.BatchSize;
import org.estafette.algorithm.pace.GraceWindow;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.pace.ShardChoice;
import org.estafette.algorithm.scheduler.Work;
import org.estafette.algorithm.server.LocalSgdWorker;
import org.estafette.algorithm.server.ParameterServer;
import org.estafette.algorithm.server.RoundTerms;
import org.estafette.algorithm.server.Server;
import org.estafette.algorithm.server.ServerPlan;
import org.estafette.algorithm.server.ServerWorker;
import org.estafette.algorithm.train.LearningRate;
import org.estafette.algorithm.train.ReferenceTrainer;
import org.estafette.algorithm.train.StepScale;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.fault.Fault;
import org.estafette.fault.FaultPlan;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Precision;
import org.estafette.memory.VectorPool;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Unequal workers that share their samples and their rounds, which last a second. */
final class CommonRoundsSimTest implements SimulationListener {
  private static final int DIMENSION = 4;
  private static final int BATCH = 8;
  private static final int BATCHES = 400;
  private static final PeerId FIRST = PeerId.worker(0);
  private static final PeerId SECOND = PeerId.worker(1);

  /** Nobody learns of a death, and no hang ends, for so many seconds. */
  private static final double OUTAGE = 40;

  private static final double FAULT_AT = 20.5;

  /** A round that has entered the model. */
  private record Applied(PeerId worker, double begun, long version, Samples samples) {}

  private final Map<PeerId, Applied> out = new HashMap<>();
  private final List<Applied> applied = new ArrayList<>();
  private final List<Double> weightsOfFirst = new ArrayList<>();
  private double[] stepSeconds = {1, 1, 2, 4};
  private double weighting = ServerPlan.BY_AGREEMENT;

  /** Whether a worker tells its speed before its first round. */
  private IntPredicate announces = _ -> true;

  static List<Fault> outages() {
    return List.of(
        new Fault.Kill(SECOND, Double.POSITIVE_INFINITY),
        new Fault.Freeze(SECOND, OUTAGE),
        new Fault.Slow(SECOND, OUTAGE, 1));
  }

  @Test
  void asynchronousWorkersShouldGoOnFromOneModel() {
    run(false, _ -> true);

    assertThat(rounds(15, 100).collect(groupingBy(Applied::version, counting())).values())
        .hasSizeGreaterThan(80)
        .containsOnly((long) stepSeconds.length);
  }

  @ParameterizedTest
  @MethodSource("outages")
  void aWorkerThatFailsShouldCostTheOthersAPartOfOneRound(Fault fault) {
    run(false, _ -> true, new FaultPlan.Timed(FAULT_AT, fault));

    assertThat(idleSecondsOfFirst(OUTAGE - 1)).isStrictlyBetween(0.0, 1.0);
    // The samples that come back may leave a short round's work for whoever takes the last ones.
    assertThat(idleSecondsOfFirst(2 * OUTAGE) - idleSecondsOfFirst(OUTAGE - 1)).isLessThan(1);
    assertThat(timesApplied()).containsOnly(1);
  }

  @Test
  void inSynchronousRoundsItShouldCostThemTheWholeOutage() {
    run(true, _ -> true, new FaultPlan.Timed(FAULT_AT, new Fault.Freeze(SECOND, OUTAGE)));

    assertThat(idleSecondsOfFirst(2 * OUTAGE)).isGreaterThan(OUTAGE - 1);
  }

  @ParameterizedTest
  @CsvSource({"false, 2", "false, 3", "true, 1", "true, 2"})
  void aWorkerThatCannotDivideABatchShouldGetWholeOnesAmongTheOthersParts(
      boolean synchronous, int whole) {
    run(synchronous, slot -> slot != whole && slot != 0);

    assertThat(samplesOf(whole)).hasSizeGreaterThan(10).allMatch(s -> s.areWholeBatches(BATCH));
    assertThat(samplesOf(0)).allMatch(s -> s.areWholeBatches(BATCH));
    assertThat(applied).anyMatch(round -> round.samples().ofStep() < BATCH);
    assertThat(timesApplied()).containsOnly(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void partsThatNobodyCanTakeAnyMoreShouldStillBeTrained(boolean synchronous) {
    Fault death = new Fault.Kill(PeerId.worker(3), Double.POSITIVE_INFINITY);
    int mostRepeated = 0;
    for (double at = 20.5; at < 24; at++) {
      run(synchronous, slot -> slot == 3, new FaultPlan.Timed(at, death));

      assertThat(Arrays.stream(timesApplied()).min()).hasValue(1);
      mostRepeated = Math.max(mostRepeated, Arrays.stream(timesApplied()).sum() - BATCHES * BATCH);
    }
    assertThat(mostRepeated).as("samples that complete the last parts").isBetween(1, 2 * BATCH);
  }

  @Test
  void aFirstRoundThatStaysOutShouldSoonLeaveTheOthersTheirWholeWeight() {
    stepSeconds = new double[] {1, 300};
    announces = _ -> false;

    run(false, _ -> true);

    assertThat(weightsOfFirst.subList(3, 20)).allMatch(weight -> weight > 0.93);
  }

  @Test
  void synchronousRoundsShouldNotWaitForTheFirstStepOfANewcomer() {
    stepSeconds = new double[] {1, 300};
    announces = slot -> slot == 0;

    run(true, _ -> false);

    assertThat(rounds(0, 50)).hasSizeGreaterThan(45);
    assertThat(timesApplied()).containsOnly(1);
  }

  @Test
  void releasedWeightsShouldKeepWholeBatchesAndTheirRuleForWaiting() {
    stepSeconds = new double[] {1, 8, 30};
    weighting = Double.NaN;

    run(false, _ -> true);

    assertThat(applied).allMatch(round -> round.samples().areWholeBatches(BATCH));
    assertThat(samplesOf(1)).hasSizeGreaterThan(30);
    assertThat(samplesOf(2)).hasSizeLessThan(3);
  }

  /** Runs to the end. */
  private void run(boolean synchronous, IntPredicate divides, FaultPlan.Timed... faults) {
    applied.clear();
    Server server = server(synchronous);
    VectorPool pool = VectorPool.unbounded("common", Precision.FLOAT64, DIMENSION);
    SimulationPlan plan =
        SimulationPlan.of(stepSeconds.length, new Link(0, 0))
            .dying(OUTAGE, List.of())
            .faulty(new FaultPlan(1, List.of(faults)));
    try (ServerSimulator simulator =
        new ServerSimulator(
            plan,
            new SimulatedServerParts(server, new FifoQueue(QueueOptions.of(16, 1))),
            (slot, _) -> {
              server.admit(PeerId.worker(slot), false, divides.test(slot));
              return worker(stepSeconds[slot], announces.test(slot));
            },
            pool::lease,
            this)) {
      simulator.start();
      simulator.run(1e4, server::finished);
      assertThat(server.finished()).isTrue();
    }
  }

  private Server server(boolean synchronous) {
    ServerPlan plan =
        new ServerPlan(
            1,
            weighting,
            new StalenessPolicy.Constant(),
            0,
            new LocalSteps.ByCost(1, 0.3, 0.3, false, Double.POSITIVE_INFINITY),
            GraceWindow.ofRound(0.25),
            new ShardChoice.Shared(),
            new long[] {1},
            BATCHES,
            ServerPlan.ScheduleScope.RUN,
            1,
            GuardPlan.STANDARD.withoutComparing(),
            Double.POSITIVE_INFINITY,
            LearningRate.constant(Double.NaN),
            StepScale.UNKNOWN,
            new BatchSize(BATCH, 0));
    FlatVector x = Precision.FLOAT64.zeros(DIMENSION);
    OuterOptimizer outer = new LinearOuter(new Rules.Sgd(1), DIMENSION, Precision.FLOAT64);
    return synchronous
        ? ParameterServer.synchronous(plan, x, outer, RoundTerms.mean(stepSeconds.length, 1))
        : new ParameterServer(plan, x, outer);
  }

  private static SimulatedWorkerParts<ServerWorker> worker(double seconds, boolean announces) {
    ReferenceTrainer.Objective slope =
        (_, _, _, gradient) -> {
          gradient.fill(1);
          return 1;
        };
    return new SimulatedWorkerParts<>(
        new LocalSgdWorker(1, Double.POSITIVE_INFINITY, announces ? seconds : Double.NaN),
        new ReferenceTrainer(DIMENSION, slope, _ -> 0.01),
        StepTime.constant(seconds));
  }

  @Override
  public void decided(double at, PeerId who, Decision decision) {
    if (decision instanceof Decision.Assigned a) {
      TrainOrder order = a.assignment().order();
      Work work = new Work(order.steps(), order.share());
      Samples samples = Samples.of(order.shardStep(), work, BATCH);
      out.put(a.worker(), new Applied(a.worker(), at, a.version(), samples));
    } else if (decision instanceof Decision.Applied a) {
      applied.add(Objects.requireNonNull(out.remove(a.header().sender())));
      if (a.header().sender().equals(FIRST)) {
        weightsOfFirst.add(a.weight());
      }
    }
  }

  private Stream<Applied> rounds(double from, double to) {
    return applied.stream().filter(round -> round.begun() > from && round.begun() < to);
  }

  private List<Samples> samplesOf(int slot) {
    return applied.stream().filter(r -> r.worker().slot() == slot).map(Applied::samples).toList();
  }

  /** From before the fault until so many seconds after it. */
  private double idleSecondsOfFirst(double after) {
    List<Applied> rounds =
        rounds(FAULT_AT - 5, FAULT_AT + after).filter(r -> r.worker().equals(FIRST)).toList();
    long samples =
        rounds.stream().limit(rounds.size() - 1).mapToLong(r -> r.samples().count()).sum();
    return rounds.getLast().begun() - rounds.getFirst().begun() - (double) samples / BATCH;
  }

  private int[] timesApplied() {
    int[] times = new int[BATCHES * BATCH];
    for (Applied round : applied) {
      for (int i = 0; i < round.samples().count(); i++) {
        times[(int) round.samples().first() + i]++;
      }
    }
    return times;
  }
}
