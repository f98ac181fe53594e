package org.estafette.algorithm.loss;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.Example;
import org.estafette.algorithm.data.ExampleDataset;
import org.estafette.algorithm.data.Examples;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.model.Gpt;
import org.estafette.algorithm.model.GptConfig;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.model.Score;
import org.estafette.algorithm.model.TextLimits;
import org.estafette.algorithm.tokenizer.ByteTokenizer;
import org.estafette.algorithm.train.DeviceTrainer;
import org.estafette.algorithm.train.LearningRate;
import org.estafette.algorithm.train.Sgd;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainerOptions;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.device.Devices;
import org.estafette.memory.Float32Vector;
import org.estafette.testing.DatasetRequests;
import org.junit.jupiter.api.Test;

class DpoTest {
  private static final Device DEVICE = Devices.open("cpu");
  private static final int CONTEXT = 32;
  private static final int PAIRS = 9;
  private static final double BETA = 0.7;

  private final List<Example> answers = answers();
  private final Dataset data = dataset(answers);
  private final Float32Vector initial = parameters(1);
  private final Float32Vector trained = parameters(2);
  private final Loss dpo = dpo();

  /** Of unequal lengths, so that sequences hold different numbers of them. One fills a sequence. */
  private static List<Example> answers() {
    Random random = new Random(5);
    List<Example> all = new ArrayList<>();
    for (int i = 0; i < 2 * PAIRS; i++) {
      int length = i == 6 ? CONTEXT : 4 + random.nextInt(10);
      BitSet counted = new BitSet();
      counted.set(3, length);
      all.add(new Example(random.ints(length, 0, 13).toArray(), counted));
    }
    return all;
  }

  private static Dataset dataset(List<Example> pairs) {
    return new ExampleDataset(
        new Examples(pairs, pairs, true, 0, new Examples.Trace(List.of(), "", "")),
        new ByteTokenizer(),
        DatasetRequests.of(Map.of(), 1, CONTEXT, 1));
  }

  private static Model gpt() {
    return new Gpt(DEVICE, new GptConfig(13, CONTEXT, 1, 2, 8, true), TextLimits.of(1, CONTEXT));
  }

  private static Float32Vector parameters(long seed) {
    try (Model model = gpt()) {
      Float32Vector parameters = Float32Vector.allocate(model.layout().length());
      model.initialize(parameters, seed);
      return parameters;
    }
  }

  private Loss dpo() {
    LossProvider provider = new Dpo.Provider();
    OptionValues options = OptionValues.of(provider.methodInfo().options(), Map.of("beta", BETA));
    return provider.create(new LossProvider.Request(data, 1, () -> initial, options));
  }

  private static DeviceVector on(Float32Vector vector) {
    return new DeviceVector(vector.address(), vector.length());
  }

  /** All pairs, and sequences of padding. */
  private static Batch all(Dataset of) {
    Batch batch = of.newBatch(PAIRS);
    of.fillValidation(batch, 0);
    return batch;
  }

  private DeviceTrainer trainer(Model model, int batchSize, int steps) {
    TrainerOptions options =
        new TrainerOptions(new Sgd(0), LearningRate.constant(0.1), 0, false, steps, null);
    DeviceTrainer trainer =
        new DeviceTrainer(DEVICE, dpo.applyTo(model, DEVICE), data, batchSize, options);
    trainer.load(trained);
    return trainer;
  }

  @Test
  void shouldValidateWithoutVectorsAndWithoutWritingToTheParameters() {
    Float32Vector shared = parameters(2);
    List<Long> mismatches = new ArrayList<>();
    Model watched =
        new LossModel(gpt()) {
          @Override
          public double lossAndGradient(Batch batch, DeviceVector x, DeviceVector gradient) {
            throw new AssertionError("a gradient in a validation");
          }

          @Override
          public double loss(Batch batch, DeviceVector x) {
            mismatches.add(shared.segment().mismatch(trained.segment()));
            return model().loss(batch, x);
          }
        };
    try (Model validated = dpo.applyForValidation(watched, DEVICE);
        Model forTraining = dpo().applyTo(gpt(), DEVICE)) {
      assertThat(validated.score(all(data), on(shared)))
          .isEqualTo(forTraining.score(all(data), on(trained)));
      assertThat(mismatches).containsOnly(-1L);
      assertThat(validated.memory().elements() - watched.memory().elements()).isLessThan(64);
    }
  }

  private static double logProbability(Example answer, Float32Vector parameters) {
    Batch.Tokens alone = Batch.Tokens.of(1, answer.length());
    answer.copyTo(alone, 0);
    try (Model model = gpt()) {
      return -answer.counted() * model.loss(alone, on(parameters));
    }
  }

  private double reward(Example answer) {
    return BETA * (logProbability(answer, trained) - logProbability(answer, initial));
  }

  @Test
  void firstLossShouldBeTheLogarithmOfTwo() {
    Float32Vector gradient = parameters(3);
    try (Model model = dpo.applyTo(gpt(), DEVICE)) {
      assertThat(model.lossAndGradient(all(data), on(parameters(1)), on(gradient)))
          .isCloseTo(Math.log(2), within(1e-7));
    }
  }

  @Test
  void validationShouldBeTheMeanOverPairsWhateverTheBatches() {
    double loss = 0;
    double ahead = 0;
    for (int pair = 0; pair < PAIRS; pair++) {
      double margin = reward(answers.get(2 * pair)) - reward(answers.get(2 * pair + 1));
      loss -= Math.log(1 / (1 + Math.exp(-margin))) / PAIRS;
      ahead += margin > 0 ? 1.0 / PAIRS : 0;
    }
    assertThat(ahead).isStrictlyBetween(0.1, 0.9);
    for (int batchSize : new int[] {1, 2, 3, PAIRS}) {
      try (DeviceTrainer trainer = trainer(gpt(), batchSize, 0)) {
        for (Score score : List.of(trainer.measure(100).score(), trainer.score(100))) {
          assertThat(score.loss()).isCloseTo(loss, within(1e-6));
          assertThat(score.accuracy()).isCloseTo(ahead, within(1e-9));
        }
      }
    }
  }

  @Test
  void packedPairsShouldHaveTheMeanGradientOfSeparateOnes() {
    Float32Vector gradient = parameters(3);
    Float32Vector difference = parameters(3);
    try (Model model = dpo.applyTo(gpt(), DEVICE)) {
      model.lossAndGradient(all(data), on(trained), on(difference));
      double size = difference.squaredNorm();
      for (int i = 0; i < answers.size(); i += 2) {
        model.lossAndGradient(all(dataset(answers.subList(i, i + 2))), on(trained), on(gradient));
        difference.axpy(-1.0 / PAIRS, gradient);
      }
      assertThat(difference.squaredNorm()).isLessThan(1e-10 * size);
    }
  }

  @Test
  void accumulatedBatchesShouldGiveTheStepOfOneLargeBatch() {
    Float32Vector whole = parameters(3);
    Float32Vector accumulated = parameters(3);
    try (DeviceTrainer one = trainer(gpt(), 3, 0);
        DeviceTrainer three = trainer(gpt(), 1, 1)) {
      double loss = one.train(new TrainOrder(1, 0, 0, 0, 1), () -> false).meanLoss();
      assertThat(three.train(new TrainOrder(3, 0, 0, 0, 1), () -> false).meanLoss())
          .isCloseTo(loss, within(1e-6));
      one.pseudoGradient(whole);
      three.pseudoGradient(accumulated);
    }
    accumulated.axpy(-1, whole);
    assertThat(accumulated.squaredNorm()).isLessThan(1e-8 * whole.squaredNorm());
  }

  @Test
  void batchOfPaddingShouldHaveNoLossAndNoGradient() {
    Batch padding = data.newBatch(2);
    data.fillValidation(padding, PAIRS);
    Float32Vector gradient = parameters(3);
    try (Model model = dpo.applyTo(gpt(), DEVICE)) {
      assertThat(model.terms(padding)).isZero();
      assertThat(model.lossAndGradient(padding, on(trained), on(gradient))).isZero();
      assertThat(gradient.squaredNorm()).isZero();
    }
  }

  /** Counts the passes without a gradient, which in training are the reference's. */
  private static final class Counting extends LossModel {
    final Set<DeviceVector> vectors = new HashSet<>();
    int passes;

    Counting() {
      super(gpt());
    }

    @Override
    public double lossAndGradient(Batch batch, DeviceVector parameters, DeviceVector gradient) {
      vectors.addAll(List.of(parameters, gradient));
      return model().lossAndGradient(batch, parameters, gradient);
    }

    @Override
    public double loss(Batch batch, DeviceVector parameters) {
      passes++;
      vectors.add(parameters);
      return model().loss(batch, parameters);
    }
  }

  @Test
  void referenceShouldReadEachAnswerOnceForAllTrainersOfANode() {
    Counting first = new Counting();
    Counting second = new Counting();
    for (Counting model : List.of(first, second)) {
      try (DeviceTrainer trainer = trainer(model, 2, 0)) {
        trainer.train(new TrainOrder(2 * PAIRS, 0, 0, 0, 1), () -> false);
      }
    }
    assertThat(first.passes).isEqualTo(2 * PAIRS);
    assertThat(second.passes).isZero();
  }

  @Test
  void fullReferenceShouldKeepWhatItHas() {
    ReferenceModel reference = new ReferenceModel(initial, 2);
    long[] colliding = {3, -1, 7};
    for (long key : colliding) {
      reference.remember(key, key);
    }
    assertThat(reference.known(3)).isEqualTo(3);
    assertThat(reference.known(-1)).isEqualTo(-1);
    assertThat(reference.known(7)).isNaN();
  }

  /** A model allocates when it is handed another vector than in the call before. */
  @Test
  void modelShouldAlwaysGetTheSameVectorsAndLeaveTheParametersAsTheyWere() {
    Counting counting = new Counting();
    Float32Vector gradient = parameters(3);
    try (Model model = dpo.applyTo(counting, DEVICE)) {
      model.lossAndGradient(all(data), on(trained), on(gradient));
    }
    assertThat(counting.vectors).containsExactlyInAnyOrder(on(trained), on(gradient));
    assertThat(trained.segment().mismatch(parameters(2).segment())).isEqualTo(-1);
  }

  @Test
  void memoryShouldIncludeTwoGradients() {
    Model plain = gpt();
    try (Model model = dpo.applyTo(plain, DEVICE)) {
      assertThat(model.memory().elements())
          .isGreaterThanOrEqualTo(plain.memory().elements() + 2 * plain.layout().length());
    }
  }

  @Test
  void answersWithoutPartnersShouldBeRefused() {
    Batch.Tokens batch = Batch.Tokens.of(2, CONTEXT);
    answers.getFirst().copyTo(batch, 0);
    try (Model model = dpo.applyTo(gpt(), DEVICE)) {
      assertThatThrownBy(() -> model.loss(batch, on(trained)))
          .hasMessageContaining("1 chosen answers, and the next 0 rejected");
    }
  }
}
