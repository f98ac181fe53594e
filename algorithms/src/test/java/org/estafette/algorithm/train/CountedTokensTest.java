package org.estafette.algorithm.train;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.Example;
import org.estafette.algorithm.data.ExampleDataset;
import org.estafette.algorithm.data.Examples;
import org.estafette.algorithm.model.Gpt;
import org.estafette.algorithm.model.GptConfig;
import org.estafette.algorithm.model.Mlp;
import org.estafette.algorithm.model.MlpConfig;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.server.Averaging;
import org.estafette.algorithm.tokenizer.ByteTokenizer;
import org.estafette.device.Device;
import org.estafette.device.Devices;
import org.estafette.memory.Coverage;
import org.estafette.memory.Float32Vector;
import org.estafette.testing.DatasetRequests;
import org.junit.jupiter.api.Test;

/** Training and validation where only some targets count. */
class CountedTokensTest {
  private static final Device DEVICE = Devices.open("cpu");
  private static final int LENGTH = 24;
  private static final GptConfig CONFIG = new GptConfig(13, LENGTH, 1, 2, 8, true);

  private final Random random = new Random(20261226);

  /** A shard of the given examples, one in each sequence, followed by padding. */
  private record OneEach(List<Example> examples) implements Dataset {
    @Override
    public int shards() {
      return 1;
    }

    @Override
    public long shardTokens(int shard) {
      return 1;
    }

    @Override
    public Batch newBatch(int size) {
      return Batch.Tokens.of(size, LENGTH);
    }

    @Override
    public void fill(Batch batch, int shard, long step) {
      Batch.Tokens tokens = (Batch.Tokens) batch;
      Arrays.fill(tokens.targets(), Batch.Tokens.PADDING);
      int first = (int) step * batch.size();
      for (int row = 0; row < batch.size() && first + row < examples.size(); row++) {
        examples.get(first + row).copyTo(tokens, row * LENGTH);
      }
    }

    @Override
    public void fillValidation(Batch batch, long step) {
      fill(batch, 0, step);
    }

    @Override
    public long validationBatches(int batchSize) {
      return Math.ceilDiv(examples.size(), batchSize);
    }
  }

  /** Examples of very unequal answers, so that a mean of means would be far off. */
  private List<Example> examples(int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> {
          int length = 4 + random.nextInt(LENGTH - 3);
          BitSet counted = new BitSet();
          counted.set(i % 2 == 0 ? length - 1 : 1, length);
          return new Example(random.ints(length, 0, 13).toArray(), counted);
        })
        .toList();
  }

  private static Float32Vector start() {
    Float32Vector x = Float32Vector.allocate(CONFIG.layout().length());
    try (Model model = new Gpt(DEVICE, CONFIG, 1)) {
      model.initialize(x, 3);
    }
    x.scale(3);
    return x;
  }

  private static DeviceTrainer trainer(
      Dataset data, int batch, InnerOptimizer optimizer, int stepsOfRound) {
    TrainerOptions options = new TrainerOptions(optimizer, at -> 0.1, 0, false, stepsOfRound, null);
    DeviceTrainer trainer =
        new DeviceTrainer(DEVICE, new Gpt(DEVICE, CONFIG, batch), data, batch, options);
    trainer.load(start());
    return trainer;
  }

  private static TrainedRound train(DeviceTrainer trainer, int first, int batches) {
    return trainer.train(new TrainOrder(batches, 0, first, 0, 1), () -> false);
  }

  private static Float32Vector delta(DeviceTrainer trainer) {
    Float32Vector delta = Float32Vector.allocate(trainer.dimension());
    trainer.pseudoGradient(delta);
    return delta;
  }

  @Test
  void stepsShouldNotDependOnHowTheirExamplesAreBatched() {
    assertIndependentOfBatching(new Sgd(0));
  }

  void assertIndependentOfBatching(InnerOptimizer optimizer) {
    // The second step ends with a batch of padding.
    List<Example> examples = examples(7);
    Dataset data = new OneEach(examples);
    try (DeviceTrainer whole = trainer(data, 4, optimizer, 0);
        DeviceTrainer accumulated = trainer(data, 1, optimizer, 2)) {
      TrainedRound expected = train(whole, 0, 2);
      TrainedRound round = train(accumulated, 0, 8);
      assertThat(round.meanLoss()).isCloseTo(expected.meanLoss(), within(1e-5));
      assertThat(round.tokens()).isEqualTo(examples.stream().mapToInt(Example::length).sum());
      assertThat(round.counted()).isEqualTo(examples.stream().mapToInt(Example::counted).sum());
      Float32Vector error = delta(accumulated);
      error.axpy(-1, delta(whole));
      assertThat(Math.sqrt(error.squaredNorm() / delta(whole).squaredNorm())).isLessThan(1e-5);
    }
  }

  @Test
  void aStepWithoutCountedTokensShouldChangeNothing() {
    try (DeviceTrainer trainer = trainer(new OneEach(examples(1)), 1, new Sgd(0.5), 0)) {
      TrainedRound first = train(trainer, 0, 3);
      assertThat(first.meanLoss()).isCloseTo(first.lastLoss(), within(1e-12));
      Float32Vector before = delta(trainer);
      TrainedRound empty = train(trainer, 3, 2);
      assertThat(empty.steps()).isEqualTo(2);
      assertThat(empty.tokens()).isZero();
      assertThat(empty.diverged()).isFalse();
      assertThat(trainer.state().optimizerStep()).isEqualTo(1);
      before.axpy(-1, delta(trainer));
      assertThat(before.squaredNorm()).isZero();
    }
  }

  @Test
  void pushesShouldBeWeighedByTheTokensThatCounted() {
    RoundReport report = new RoundReport(2, 1000, 1, 3, 0, 60, Coverage.ALL, 0, null);
    assertThat(Averaging.TOKENS.weight(report)).isEqualTo(60);
    assertThat(Averaging.QUALITY.weight(report)).isEqualTo(60 * 30);
  }

  private static ExampleDataset packed(List<Example> validation) {
    return new ExampleDataset(
        new Examples(List.of(), validation, false, 0, new Examples.Trace(List.of(), "", "")),
        new ByteTokenizer(),
        DatasetRequests.of(Map.of(), 1, LENGTH, 1));
  }

  @Test
  void validationShouldCountEveryExampleOnce() {
    List<Example> examples = examples(11);
    double sum = 0;
    for (Example example : examples) {
      try (DeviceTrainer alone = trainer(new OneEach(List.of(example)), 1, new Sgd(0), 0)) {
        sum += example.counted() * train(alone, 0, 1).lastLoss();
      }
    }
    int counted = examples.stream().mapToInt(Example::counted).sum();
    for (Dataset data : List.of(packed(examples), new OneEach(examples))) {
      for (int batch : new int[] {1, 3, 16}) {
        try (DeviceTrainer trainer = trainer(data, batch, new Sgd(0), 0)) {
          Measurement measured = trainer.measure(Long.MAX_VALUE);
          assertThat(measured.score().loss()).isCloseTo(sum / counted, within(1e-6));
          assertThat(trainer.validate(100)).isEqualTo(measured.score().loss());
          assertThat(measured.counted()).isEqualTo(counted);
          assertThat(measured.tokens())
              .isEqualTo(measured.available())
              .isEqualTo(examples.stream().mapToInt(Example::length).sum());
        }
      }
    }
  }

  @Test
  void theMeanGradientOfAReportShouldNotDependOnTheBatches() {
    Dataset data = new OneEach(examples(8));
    GradientReport small =
        GradientReport.measure(DEVICE, new Gpt(DEVICE, CONFIG, 1), data, 1, start(), 8);
    GradientReport large =
        GradientReport.measure(DEVICE, new Gpt(DEVICE, CONFIG, 4), data, 4, start(), 2);
    assertThat(small.sharpness() / large.sharpness()).isCloseTo(1, within(1e-2));
    assertThatThrownBy(
            () -> GradientReport.measure(DEVICE, new Gpt(DEVICE, CONFIG, 8), data, 8, start(), 2))
        .hasMessageContaining("fills 1 batch (expected at least 2");
  }

  @Test
  void aModelThatDoesNotReadExamplesShouldBeRefused() {
    Model model = new Mlp(DEVICE, MlpConfig.of(MlpConfig.Activation.RELU, 4, 3, 2), 1);
    TrainerOptions options = TrainerOptions.of(new Sgd(0), at -> 0.1);
    assertThatThrownBy(() -> new DeviceTrainer(DEVICE, model, packed(examples(2)), 1, options))
        .hasMessageContainingAll("consists of examples", Mlp.class.getName(), "readsExamples()");
  }
}
