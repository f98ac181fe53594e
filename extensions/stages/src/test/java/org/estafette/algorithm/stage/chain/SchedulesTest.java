package org.estafette.algorithm.stage.chain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;
import static org.estafette.algorithm.stage.chain.ChainFixture.delta;
import static org.estafette.algorithm.stage.chain.ChainFixture.distance;
import static org.estafette.algorithm.stage.chain.ChainFixture.order;
import static org.estafette.algorithm.stage.chain.ChainFixture.schedule;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.model.DecoderStages;
import org.estafette.algorithm.model.LayerRange;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.model.lora.FrozenModels;
import org.estafette.algorithm.scheduler.Weights;
import org.estafette.algorithm.stage.Dsp;
import org.estafette.algorithm.stage.Ouroboros;
import org.estafette.algorithm.stage.Pass;
import org.estafette.algorithm.stage.Schedule;
import org.estafette.algorithm.stage.Stash;
import org.estafette.algorithm.train.InnerOptimizer;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.algorithm.train.PortableOptimizer;
import org.estafette.algorithm.train.Sgd;
import org.estafette.algorithm.train.TrainedRound;
import org.estafette.algorithm.train.TrainerLostException;
import org.estafette.algorithm.train.TrainerOptions;
import org.estafette.device.DeviceVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Lease;
import org.estafette.memory.Precision;
import org.estafette.memory.TensorSpec;
import org.estafette.memory.VectorPool;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What holds for all schedules, and what sets them apart. */
class SchedulesTest {
  private static final BooleanSupplier NEVER = () -> false;
  private static final String ALL = "org.estafette.algorithm.stage.chain.ChainFixture#schedules";

  private final ChainFixture run = new ChainFixture();

  @AfterEach
  void leaksNothing() {
    run.close();
  }

  /** Leaves the parameters alone, and adds up the gradients in its moment. */
  private record Summing() implements PortableOptimizer {
    @Override
    public int moments() {
      return 1;
    }

    @Override
    public InnerOptimizer.Step on(Vectors v) {
      return (_, _, scale) -> v.moments().getFirst().axpy(scale, v.gradient());
    }
  }

  @ParameterizedTest
  @MethodSource(ALL)
  void withoutUpdatesTheGradientsAreThoseOfOneMachine(String schedule) {
    run.config = ChainFixture.llama(13, false);
    run.packs = true;
    run.options = ChainFixture.options(new Summing(), 0, 0, 0);
    LocalTrainer chain = run.chain(4, schedule(schedule));
    LocalTrainer machine = run.machine();

    double loss = chain.train(order(9, 0), NEVER).meanLoss();

    assertThat(loss).isCloseTo(machine.train(order(9, 0), NEVER).meanLoss(), within(1e-6));
    assertThat(distance(chain.state().moments().getFirst(), machine.state().moments().getFirst()))
        .isLessThan(1e-5);
  }

  @Test
  void aStageCountsTheTokensThatTheRunCounts() {
    run.packs = true;
    long tokens = run.chain(2, schedule("flush")).train(order(5, 0), NEVER).tokens();

    List<Operation> passes = run.links.getFirst().operations.getLast();
    assertThat(passes.stream().mapToLong(Operation::unpadded).sum())
        .isEqualTo(tokens)
        .isLessThan(passes.stream().mapToLong(Operation::tokens).sum());
  }

  @ParameterizedTest
  @MethodSource(ALL)
  void theOrderOfDeliveryChangesNoBit(String schedule) {
    run.packs = true;
    run.eightBits = true;
    run.batch = 3;
    List<TrainedRound> rounds = new ArrayList<>();
    List<Float32Vector> deltas = new ArrayList<>();
    for (run.seed = 0; run.seed < 4; run.seed++) {
      run.recompute = run.seed == 3;
      LocalTrainer chain = run.chain(3, schedule(schedule));
      int[] polls = {0};
      assertThat(chain.train(order(20, 0), () -> polls[0]++ == 5).steps()).isEqualTo(5);
      chain.startOverlap();
      rounds.add(chain.train(order(7, 5), NEVER));
      deltas.add(delta(chain));
    }

    assertThat(rounds).containsOnly(rounds.getFirst());
    assertThat(deltas).allSatisfy(delta -> assertThat(distance(delta, deltas.getFirst())).isZero());
    assertThat(run.links)
        .allSatisfy(link -> assertThat(link.operations).isEqualTo(run.links.getFirst().operations));
  }

  @ParameterizedTest
  @MethodSource(ALL)
  void anAbandonedRoundLeaksNothingAndLeavesNoPacketToTheNext(String schedule) {
    run.options = ChainFixture.options(new Sgd(0), 0.1, 0.5, 0);
    LocalTrainer fresh = run.chain(3, schedule(schedule));
    TrainedRound expected = fresh.train(order(2, 0), NEVER);
    LocalTrainer chain = run.chain(3, schedule(schedule));
    ShuffledLink link = run.links.getLast();
    for (int packets = 0; packets < 60; packets += 7) {
      link.lostAfter = packets;
      assertThatThrownBy(() -> chain.train(order(8, 0), NEVER))
          .isInstanceOf(TrainerLostException.class);

      chain.load(run.start());

      assertThat(chain.train(order(2, 0), NEVER)).isEqualTo(expected);
      assertThat(link.leases).isZero();
    }
    link.lostAfter = 30;
    assertThatThrownBy(() -> chain.train(order(8, 0), NEVER))
        .isInstanceOf(TrainerLostException.class);
    assertThat(link.leases).isPositive();
  }

  @ParameterizedTest
  @CsvSource({
    "flush, 3, F0 F1 F2 B0 B1 B2 S F3 F4 F5 B3 B4 B5 S",
    "ouroboros, 3, F0 F1 F2 B0 S F3 B1 F4 B2 F5 B3 B4 B5 S",
    "stash 0, 3, F0 F1 F2 B0 F3 B1 F4 B2 S F5 B3 B4 B5 S",
    "dsp, 3, F0 F1 F2 F3 F4 B0 F5 B1 B2 S B3 B4 B5 S",
    "flush, 2, F0 F1 B0 F2 B1 B2 S F3 F4 B3 F5 B4 B5 S"
  })
  void theFirstStageWorksInAFixedOrder(String schedule, int stages, String expected) {
    TrainedRound _ = run.chain(stages, schedule(schedule)).train(order(2, 0), NEVER);

    assertThat(
            run.links.getFirst().operations.getFirst().stream()
                .filter(done -> done.kind() != Operation.Kind.END)
                .map(done ->
                    done.kind() == Operation.Kind.STEP
                        ? "S"
                        : done.kind().name().substring(0, 1) + done.number()))
        .containsExactly(expected.split(" ", -1));
  }

  @Test
  void ouroborosAppliesTheGradientsOfEarlierWeights() {
    int steps = 7;
    float rate = 0.5f;
    run.config = ChainFixture.llama(13, false);
    run.microBatch = run.batch;
    run.options = TrainerOptions.of(new Sgd(0), _ -> rate);
    LocalTrainer chain = run.chain(4, new Ouroboros());
    Float32Vector x = run.start();
    try (Model model = run.model()) {
      DecoderStages parts = FrozenModels.decoder(model).map(DecoderStages::new).orElseThrow();
      List<Float32Vector> gradients = new ArrayList<>();
      Batch batch = run.newBatch(run.batch);
      for (int t = 0; t < steps + 3; t++) {
        if (t < steps) {
          run.fill(batch, 0, t);
          gradients.add(Float32Vector.allocate(x.length()));
          double _ = model.lossAndGradient(batch, onDevice(x), onDevice(gradients.getLast()));
        }
        for (int k = 0; k < 4; k++) {
          int s = t - (3 - k);
          for (TensorSpec own : parts.parameters(new LayerRange(k, k + 1)).tensors()) {
            TensorSpec tensor = model.layout().get(own.name());
            if (s >= 0 && s < steps) {
              x.view(tensor).axpy(-rate, gradients.get(s).view(tensor));
            }
          }
        }
      }
    }
    x.difference(run.start(), x);

    TrainedRound _ = chain.train(order(steps, 0), NEVER);

    assertThat(distance(delta(chain), x)).isLessThan(1e-4);
  }

  private static DeviceVector onDevice(Float32Vector vector) {
    return new DeviceVector(vector.address(), vector.length());
  }

  @ParameterizedTest
  @ValueSource(strings = {"dsp", "stash"})
  void stagesThatStepAloneAddUpWhatBothCopiesOfATiedTableLearn(String schedule) {
    run.options = ChainFixture.options(new Sgd(0), 0.1, 0, 0);
    LocalTrainer chain = run.chain(3, schedule(schedule));
    LocalTrainer machine = run.machine();
    VectorPool pool = VectorPool.unbounded("test", Precision.FLOAT32, chain.dimension());
    try (Lease start = pool.lease()) {
      start.vector().copyFrom(run.start());
      start.vector().scale(2);
      chain.loadShared(start);
      machine.load(start.vector());
    }
    for (int round = 0; round < 3; round++) {
      double loss = chain.train(order(1, round), NEVER).meanLoss();

      assertThat(loss).isCloseTo(machine.train(order(1, round), NEVER).meanLoss(), within(1e-5));
      try (Lease delta = chain.finishRound(pool::lease)) {
        assertThat(distance(delta.vector(), delta(machine))).isLessThan(1e-4);
      }
      assertThat(pool.outstanding()).isZero();
      chain.startOverlap();
      machine.startOverlap();
    }
  }

  @Test
  void stagesThatStepAloneShareTheLimitOfTheNorm() {
    run.config = ChainFixture.llama(13, false);
    run.options = ChainFixture.options(new Sgd(0), 1, 0.01, 0);
    LocalTrainer chain = run.chain(4, new Stash(1));

    TrainedRound _ = chain.train(order(1, 0), NEVER);

    assertThat(Math.sqrt(delta(chain).squaredNorm())).isCloseTo(0.01, within(1e-5));
  }

  @Test
  void oneStashSufficesIfAStepFillsThePipeline() {
    assertThat(StageNeeds.of(new Stash(1), new Schedule.Position(3, 0, 8)))
        .isEqualTo(new StageNeeds(7, 1, false, false));
    assertThat(StageNeeds.of(new Stash(0), new Schedule.Position(3, 0, 1)).stashes()).isEqualTo(3);
    assertThat(StageNeeds.of(new Dsp(4), new Schedule.Position(3, 0, 1)))
        .isEqualTo(new StageNeeds(25, 0, true, false));
  }

  /** A schedule of a user, with a common step. */
  private record Own(Function<Position, Integer> aheadAt, Function<Position, Integer> orderedAs)
      implements Schedule {
    @Override
    public int ahead(Position at) {
      return aheadAt.apply(at);
    }

    @Override
    public Iterator<Pass> passes(Position at, Schedule.Step step) {
      return Pass.alternating(
          step.first(), step.end(), step.first(), step.end(), orderedAs.apply(at));
    }

    @Override
    public Weights weights() {
      return Weights.UNCHANGED;
    }

    @Override
    public boolean commonStep() {
      return true;
    }
  }

  @Test
  void aScheduleThatCannotWorkIsRefused() {
    ChainPlan plan = run.plan(3);
    Function<Schedule.Position, Integer> middle = at -> at.later() == 1 ? 2 : 0;

    assertThat(ChainCheck.refusal(new Own(middle, middle), plan).orElseThrow())
        .endsWith("wait for each other for ever");
    assertThat(ChainCheck.refusal(new Own(_ -> 0, Schedule.Position::later), plan).orElseThrow())
        .contains("gives F1", "stage 0 in a chain of 3");
    assertThat(ChainCheck.refusal(new Own(_ -> 1, _ -> 1), plan).orElseThrow())
        .contains("the last stage");
    assertThat(ChainCheck.refusal(new Own(_ -> 0, _ -> 0), plan)).isEmpty();
  }
}
