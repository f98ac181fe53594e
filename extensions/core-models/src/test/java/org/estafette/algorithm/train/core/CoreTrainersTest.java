package org.estafette.algorithm.train.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.MixtureTask;
import org.estafette.algorithm.data.Partition;
import org.estafette.algorithm.model.Core;
import org.estafette.algorithm.model.CoreSize;
import org.estafette.algorithm.model.Mlp;
import org.estafette.algorithm.model.MlpConfig;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.train.AdamW;
import org.estafette.algorithm.train.DeviceTrainer;
import org.estafette.algorithm.train.LearningRate;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainedRound;
import org.estafette.algorithm.train.TrainerOptions;
import org.estafette.algorithm.train.TrainerState;
import org.estafette.device.Device;
import org.estafette.device.Devices;
import org.estafette.memory.Coverage;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Lease;
import org.estafette.memory.VectorPool;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The trainers of a core, with an optimizer whose decay and momentum would move the rest. */
class CoreTrainersTest {
  private static final MlpConfig CONFIG = MlpConfig.of(MlpConfig.Activation.TANH, 6, 12, 8, 3);
  private static final CoreSize SIZE = new CoreSize(0.25, 0);
  private static final int BATCH = 8;

  private final Device device = Devices.open("cpu");
  private final Dataset data =
      new MixtureTask(6, 3, 1, 1.6, 0.5, 300, 60, MixtureTask.Validation.HELD_OUT, 1)
          .dataset(1, Partition.named("iid", 1), 1);
  private final Core core = Cores.slices(model(), SIZE);
  private final Float32Vector start = Float32Vector.allocate(CONFIG.layout().length());

  @BeforeEach
  void initialize() {
    model().initialize(start, 1);
  }

  private Mlp model() {
    return new Mlp(device, CONFIG, BATCH);
  }

  private DeviceTrainer trainer(Model model, int stepsPerRound) {
    LearningRate rate = LearningRate.constant(0.01);
    TrainerOptions options =
        new TrainerOptions(AdamW.withDefaults(0.1), rate, 1, false, stepsPerRound, null);
    return new DeviceTrainer(device, model, data, BATCH, options);
  }

  private LocalTrainer alternating(int stepsPerRound) {
    LocalTrainer trainer =
        new AlternatingTrainer(
            device,
            core,
            trainer(model(), stepsPerRound),
            trainer(Cores.of(model(), SIZE), stepsPerRound));
    trainer.load(start);
    return trainer;
  }

  private static TrainedRound train(LocalTrainer trainer, int from, int steps) {
    return trainer.train(new TrainOrder(steps, 0, from, from, 1), () -> false);
  }

  private static FlatVector delta(LocalTrainer trainer) {
    Float32Vector delta = Float32Vector.allocate(trainer.dimension());
    trainer.pseudoGradient(delta);
    return delta;
  }

  private static double[] all(FlatVector vector) {
    return LongStream.range(0, vector.length()).mapToDouble(vector::get).toArray();
  }

  private double[] outside(FlatVector vector) {
    Coverage inside = core.coverage();
    return LongStream.range(0, vector.length())
        .filter(i -> !inside.contains(i))
        .mapToDouble(vector::get)
        .toArray();
  }

  @Test
  void aCoreStepShouldLeaveAllElseAndItsOptimizerStateBitIdentical() {
    try (LocalTrainer trainer = alternating(0)) {
      train(trainer, 0, 4);
      FlatVector before = delta(trainer);
      TrainerState stateBefore = trainer.state();
      assertThat(outside(before)).isNotEqualTo(new double[outside(before).length]);

      train(trainer, 4, 1);

      assertThat(outside(delta(trainer))).isEqualTo(outside(before));
      assertThat(all(delta(trainer))).isNotEqualTo(all(before));
      for (int m = 0; m < stateBefore.moments().size(); m++) {
        assertThat(outside(trainer.state().moments().get(m)))
            .isEqualTo(outside(stateBefore.moments().get(m)));
      }
    }
  }

  @Test
  void turnsShouldGoOnAcrossRoundsAndAfterARestore() {
    try (LocalTrainer straight = alternating(0);
        LocalTrainer first = alternating(0);
        LocalTrainer second = alternating(0)) {
      train(straight, 0, 3);
      straight.load(start);
      TrainedRound expected = train(straight, 3, 4);
      train(first, 0, 1);
      train(first, 1, 2);

      second.restore(first.state());

      assertThat(train(second, 3, 4)).isEqualTo(expected);
      assertThat(all(delta(second))).isEqualTo(all(delta(straight)));
      assertThat(expected.steps()).isEqualTo(4);
      assertThat(expected.tokens()).isEqualTo(4 * BATCH);
      assertThat(expected.coverage().isAll()).isTrue();
    }
  }

  @Test
  void aStepOfSeveralBatchesShouldBeOneTurn() {
    try (LocalTrainer trainer = alternating(1)) {
      train(trainer, 0, 3);
      assertThat(outside(delta(trainer))).containsOnly(0);
      train(trainer, 3, 3);
      assertThat(trainer.state().optimizerStep()).isEqualTo(1);
    }
  }

  @Test
  void anInterruptionShouldEndTheRoundAndKeepTheTurn() {
    try (LocalTrainer trainer = alternating(0)) {
      AtomicInteger polls = new AtomicInteger();
      TrainedRound round =
          trainer.train(new TrainOrder(9, 0, 0, 0, 1), () -> polls.incrementAndGet() > 2);
      assertThat(round.steps()).isEqualTo(2);
      trainer.load(start);
      train(trainer, 2, 1);
      assertThat(outside(delta(trainer))).containsOnly(0);
    }
  }

  @Test
  void aNewBaseThatArrivesBeforeACoreStepShouldNotBeLost() {
    Float32Vector base = Float32Vector.allocate(start.length());
    model().initialize(base, 2);
    try (LocalTrainer overlapped = alternating(0);
        LocalTrainer plain = alternating(0)) {
      overlapped.startOverlap();
      overlapped.train(
          new TrainOrder(1, 0, 0, 0, 1),
          () -> {
            overlapped.startBaseUpload(base);
            overlapped.endOverlap();
            return false;
          });
      plain.load(base);
      train(plain, 0, 1);

      assertThat(all(delta(overlapped))).containsExactly(all(delta(plain)), within(1e-5));
    }
  }

  @Test
  void aWeakWorkerShouldPushWhatTheCoreLearnsAsAModelOfItsOwn() {
    try (LocalTrainer weak = new CoreTrainer(core, trainer(Cores.of(model(), SIZE), 0));
        LocalTrainer alone = trainer(Cores.of(model(), SIZE), 0)) {
      weak.load(start);
      alone.load(core.cutFrom(start));
      Float32Vector used = Float32Vector.allocate(start.length());
      used.fill(7);

      TrainedRound round = train(weak, 0, 5);
      train(alone, 0, 5);

      try (Lease push = weak.finishRound(() -> VectorPool.adopt("push", used))) {
        assertThat(all(core.cutFrom(push.vector()))).isEqualTo(all(delta(alone)));
        assertThat(outside(push.vector())).containsOnly(0);
      }
      assertThat(round.coverage().size()).isEqualTo(7 * 3 + 4 * 2 + 3 * 3);
    }
  }
}
