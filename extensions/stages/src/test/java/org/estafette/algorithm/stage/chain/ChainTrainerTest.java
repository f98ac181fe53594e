package org.estafette.algorithm.stage.chain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;
import static org.estafette.algorithm.stage.chain.ChainFixture.delta;
import static org.estafette.algorithm.stage.chain.ChainFixture.distance;
import static org.estafette.algorithm.stage.chain.ChainFixture.order;
import static org.estafette.algorithm.stage.chain.ChainFixture.schedule;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.method.Methods;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.stage.Flush;
import org.estafette.algorithm.train.AdamW;
import org.estafette.algorithm.train.DataTransform;
import org.estafette.algorithm.train.DeviceTrainer;
import org.estafette.algorithm.train.InnerOptimizer;
import org.estafette.algorithm.train.InnerOptimizerProvider;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.algorithm.train.Sgd;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainedRound;
import org.estafette.algorithm.train.TrainerOptions;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Lease;
import org.estafette.memory.Precision;
import org.estafette.memory.VectorPool;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Holds a flushed chain against one machine. */
class ChainTrainerTest {
  private static final BooleanSupplier NEVER = () -> false;

  private final ChainFixture run = new ChainFixture();

  @AfterEach
  void leaksNothing() {
    run.close();
  }

  private static void assertAlike(TrainedRound chain, TrainedRound machine) {
    assertThat(chain)
        .usingRecursiveComparison()
        .withEqualsForType(
            (a, b) -> a.equals(b) || Math.abs(a - b) <= 1e-5 * Math.max(1, Math.abs(b)),
            Double.class)
        .isEqualTo(machine);
  }

  private static void assertSameDelta(LocalTrainer chain, LocalTrainer machine) {
    assertThat(distance(delta(chain), delta(machine))).isLessThan(1e-3);
  }

  private static void follow(LocalTrainer chain, LocalTrainer machine, TrainOrder order) {
    assertAlike(chain.train(order, NEVER), machine.train(order, NEVER));
    assertSameDelta(chain, machine);
  }

  @ParameterizedTest
  @CsvSource({
    "llama, true, false, false, 2",
    "llama, false, false, true, 4",
    "llama, true, true, true, 3",
    "gpt, true, false, true, 3",
    "gpt, false, true, false, 2"
  })
  void followsOneMachineForFiftySteps(
      String family, boolean tied, boolean lora, boolean packs, int stages) {
    run.config = family.equals("gpt") ? ChainFixture.gpt(tied) : ChainFixture.llama(13, tied);
    run.lora = lora;
    run.packs = packs;
    LocalTrainer chain = run.chain(stages, new Flush());
    LocalTrainer machine = run.machine();
    List<Double> ofChain = new ArrayList<>();
    List<Double> ofMachine = new ArrayList<>();

    TrainedRound result = chain.train(order(50, 0), () -> !ofChain.add(meanSoFar(chain)));

    assertAlike(result, machine.train(order(50, 0), () -> !ofMachine.add(meanSoFar(machine))));
    assertThat(ofChain).hasSize(50);
    for (int step = 1; step < 50; step++) {
      assertThat(ofChain.get(step)).isCloseTo(ofMachine.get(step), within(1e-5));
    }
    assertThat(result.lastLoss()).isLessThan(ofChain.get(1));
    assertSameDelta(chain, machine);
  }

  private static double meanSoFar(LocalTrainer trainer) {
    return Objects.requireNonNull(trainer.soFar()).meanLoss();
  }

  @ParameterizedTest
  @MethodSource("org.estafette.algorithm.stage.chain.ChainFixture#schedules")
  void oneStageGivesTheBitsOfOneMachine(String schedule) {
    run.microBatch = run.batch;
    LocalTrainer chain = run.chain(1, ChainFixture.schedule(schedule));
    LocalTrainer machine = run.machine();

    assertAlike(chain.train(order(6, 0), NEVER), machine.train(order(6, 0), NEVER));

    assertThat(distance(delta(chain), delta(machine))).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"muon", "nadam", "nesterov"})
  void takesTheStepsOfOtherOptimizers(String name) {
    followWith(run, name);
  }

  static void followWith(ChainFixture run, String name) {
    InnerOptimizerProvider provider = Methods.of(InnerOptimizerProvider.class).get(name);
    InnerOptimizer optimizer =
        provider.create(OptionValues.of(provider.methodInfo().options(), Map.of()));
    run.options = ChainFixture.options(optimizer, 0.002, 0.5, 0);

    follow(run.chain(3, new Flush()), run.machine(), order(4, 0));
  }

  @Test
  void weighsTheBatchesOfAStepByTheirCountedTokens() {
    run.packs = true;
    run.options = ChainFixture.options(new Sgd(0.1), 0.1, 0, 3);

    follow(run.chain(3, new Flush()), run.machine(), order(8, 0));
  }

  @Test
  void skipsARoundInWhichNothingCounts() {
    run.packs = true;
    LocalTrainer chain = run.chain(2, new Flush());

    assertAlike(chain.train(order(1, 3), NEVER), run.machine().train(order(1, 3), NEVER));

    assertThat(delta(chain).squaredNorm()).isZero();
    assertThat(chain.state().optimizerStep()).isZero();
  }

  @ParameterizedTest
  @CsvSource({"0, 0", "0, 4", "2, 4", "2, 3"})
  void stopsWhereOneMachineWouldAndGoesOn(int steps, int batches) {
    run.options = ChainFixture.options(AdamW.withDefaults(0.1), 0.002, 0.5, steps);
    LocalTrainer chain = run.chain(3, new Flush());
    LocalTrainer machine = run.machine();
    int[] polls = {0, 0};

    assertAlike(
        chain.train(order(6, 0), () -> polls[0]++ == batches),
        machine.train(order(6, 0), () -> polls[1]++ == batches));

    follow(chain, machine, order(4, 6));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void keepsOrResetsTheMomentsBetweenRounds(boolean reset) {
    run.options = new TrainerOptions(AdamW.withDefaults(0.1), _ -> 0.002, 0, reset);
    LocalTrainer chain = run.chain(2, new Flush());
    LocalTrainer machine = run.machine();
    for (int round = 0; round < 2; round++) {
      chain.load(run.start());
      machine.load(run.start());
      follow(chain, machine, order(3, 3L * round));
    }
    assertThat(chain.state().optimizerStep()).isEqualTo(reset ? 3 : 6);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void leavesNothingOfARoundThatDiverged(boolean eightBits) {
    run.eightBits = eightBits;
    LocalTrainer chain = run.chain(3, new Flush());
    LocalTrainer fresh = run.chain(3, new Flush());
    Float32Vector broken = run.start();
    broken.set(broken.length() / 5, Double.NaN);
    chain.load(broken);

    assertThat(chain.train(order(2, 0), NEVER).diverged()).isTrue();

    chain.load(run.start());
    assertThat(chain.train(order(3, 2), NEVER)).isEqualTo(fresh.train(order(3, 2), NEVER));
    assertThat(distance(delta(chain), delta(fresh))).isZero();
  }

  @Test
  void handsItsStateToOneMachineAndToAnotherChain() {
    LocalTrainer first = run.chain(3, new Flush());
    LocalTrainer machine = run.machine();
    LocalTrainer second = run.chain(2, new Flush());
    TrainedRound _ = first.train(order(4, 0), NEVER);
    first.load(run.start());

    machine.restore(first.state());
    second.restore(machine.state());

    TrainedRound expected = first.train(order(3, 4), NEVER);
    assertAlike(machine.train(order(3, 4), NEVER), expected);
    assertAlike(second.train(order(3, 4), NEVER), expected);
    assertSameDelta(machine, first);
    assertSameDelta(second, first);
  }

  @Test
  void overlapsLikeAMachineWhoseBaseArrivesAfterItsLastStep() {
    LocalTrainer chain = run.chain(3, new Flush());
    LocalTrainer machine = run.machine();
    follow(chain, machine, order(2, 0));
    for (int round = 1; round < 4; round++) {
      Float32Vector base = run.start();
      base.scale(1 + 0.1 * round);
      chain.startOverlap();
      machine.startOverlap();
      TrainedRound expected = machine.train(order(2, 2L * round), NEVER);
      machine.startBaseUpload(base).await();
      machine.endOverlap();
      int[] polls = {0};

      assertAlike(
          chain.train(
              order(2, 2L * round),
              () -> {
                if (polls[0]++ == 1) {
                  chain.startBaseUpload(base).await();
                  chain.endOverlap();
                  base.fill(Double.NaN);
                }
                return false;
              }),
          expected);

      assertSameDelta(chain, machine);
    }
  }

  @Test
  void preparesItsPushAndLetsGoOfASharedStart() {
    run.options =
        new TrainerOptions(
            new Sgd(0),
            _ -> 0.1,
            0,
            false,
            0,
            (device, push, _, step) -> device.scale(push, (float) step));
    LocalTrainer chain = run.chain(2, new Flush());
    LocalTrainer machine = run.machine();
    VectorPool pool = VectorPool.unbounded("test", Precision.FLOAT32, chain.dimension());
    try (Lease start = pool.lease()) {
      start.vector().copyFrom(run.start());
      chain.loadShared(start);
    }
    assertAlike(chain.train(order(2, 9), NEVER), machine.train(order(2, 9), NEVER));

    try (Lease delta = chain.finishRound(pool::lease)) {
      assertThat(distance(delta.vector(), delta(machine))).isLessThan(1e-4);
    }

    assertThat(pool.outstanding()).isZero();
  }

  @Test
  void transformsItsBatchesLikeOneMachine() {
    DataTransform noise =
        (batch, key, _, _) ->
            ((Batch.Tokens) batch).inputs()[Math.floorMod(key, batch.tokens())] = 0;
    ChainTrainer chain = run.chain(2, new Flush());
    DeviceTrainer machine = run.machine();
    chain.trainOn(run::fill, noise, 4);
    machine.trainOn(run::fill, noise, 4);

    follow(chain, machine, order(3, 0));

    chain.trainOn(run::fill, (batch, _, model, x) -> model.loss(batch, x), 4);
    assertThatThrownBy(() -> chain.train(order(1, 0), NEVER))
        .hasMessageContaining("the data transform evaluates the whole model");
  }

  @Test
  void movesALargeTiedTableInPieces() {
    run.config = ChainFixture.llama(200_000, true);
    run.batch = 1;
    run.microBatch = 1;
    run.options = ChainFixture.options(new Sgd(0), 0.1, 0.5, 0);
    LocalTrainer chain = run.chain(2, new Flush());

    follow(chain, run.machine(), order(2, 0));

    // A window to each stage, and the copy that the link makes.
    long window = Float.BYTES * (2L * Span.WINDOW + 2) * Span.PIECE;
    assertThat(run.links.getFirst().peakBytes).isLessThanOrEqualTo(window);
    assertThat(window).isLessThan(Float.BYTES * chain.dimension());
  }

  @Test
  void eightBitsChangeTheGradientByLittle() {
    run.packs = true;
    run.options = ChainFixture.options(new Sgd(0), 0.1, 0, 0);
    LocalTrainer machine = run.machine();
    run.eightBits = true;
    LocalTrainer chain = run.chain(4, new Flush());

    double loss = chain.train(order(1, 0), NEVER).meanLoss();

    assertThat(loss).isCloseTo(machine.train(order(1, 0), NEVER).meanLoss(), within(1e-3));
    assertThat(distance(delta(chain), delta(machine))).isBetween(1e-4, 0.03);
  }
}
