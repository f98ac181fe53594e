package org.estafette.algorithm.train;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.Corpus;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.Document;
import org.estafette.algorithm.data.Partition;
import org.estafette.algorithm.data.TextDataset;
import org.estafette.algorithm.data.TextOptions;
import org.estafette.algorithm.data.TextSplit;
import org.estafette.algorithm.model.Gpt;
import org.estafette.algorithm.model.GptConfig;
import org.estafette.algorithm.model.KeyValueCache;
import org.estafette.algorithm.model.Model;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.device.Devices;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ValidationPassTest {
  private static final int T = 8;
  private static final int B = 4;
  private static final GptConfig CONFIG = new GptConfig(256, T, 1, 2, 16, true);
  private static final TrainerOptions OPTIONS =
      TrainerOptions.of(AdamW.withDefaults(0.1), LearningRate.constant(1e-2));

  private final Device device = Devices.open("cpu");

  @AfterEach
  void close() {
    device.close();
  }

  @Test
  void everyTokenButTheFirstShouldBePredictedOnceWhateverTheLength() {
    Gpt gpt = new Gpt(device, CONFIG, B);
    try (DeviceTrainer weights = trainer(gpt, text(2))) {
      for (int tokens : new int[] {2, 3, 8, 9, 10, 25, 33, 34, 75}) {
        try (DeviceTrainer trainer = trainer(new Gpt(device, CONFIG, B), text(tokens))) {
          Measurement measured = trainer.measure(Long.MAX_VALUE);
          assertThat(measured.tokens()).isEqualTo(measured.available()).isEqualTo(tokens - 1);
          assertThat(measured.score().loss())
              .isCloseTo(tokenByToken(gpt, weights.parameters(), tokens), within(1e-5));
        }
      }
    }
  }

  @Test
  void validationDuringTrainingShouldCountNoWindowTwice() {
    Gpt gpt = new Gpt(device, CONFIG, B);
    try (DeviceTrainer trainer = trainer(gpt, text(3 * T + 1))) {
      assertThat(trainer.validate(1))
          .isCloseTo(tokenByToken(gpt, trainer.parameters(), 3 * T + 1), within(1e-5));
    }
  }

  @Test
  void aModelOfOneShapeShouldGetEveryFullWindowOnce() {
    try (DeviceTrainer trainer = trainer(new MeanTarget(), text(7 * T + 4))) {
      Measurement measured = trainer.measure(Long.MAX_VALUE);
      assertThat(measured.tokens()).isEqualTo(7 * T);
      assertThat(measured.available()).isEqualTo(7 * T + 3);
      assertThat(measured.score().loss())
          .isCloseTo(
              Arrays.stream(tokens(7 * T + 4), 1, 7 * T + 1).average().orElseThrow(), within(1e-9));
      assertThat(trainer.measure(1).tokens()).isEqualTo(B * T);
    }
    try (DeviceTrainer trainer = trainer(new MeanTarget(), text(T))) {
      assertThatThrownBy(() -> trainer.measure(1)).hasMessageContaining("only full sequences");
    }
  }

  /** The mean loss from the logits of each position, as when text is generated. */
  private static double tokenByToken(Gpt gpt, DeviceVector parameters, int count) {
    int[] tokens = tokens(count);
    float[] logits = new float[256];
    double sum = 0;
    for (int i = 0; i + 1 < count; i++) {
      logits(gpt, tokens, i / T * T, i % T + 1, parameters, logits);
      sum += Math.log(IntStream.range(0, 256).mapToDouble(k -> Math.exp(logits[k])).sum());
      sum -= logits[tokens[i + 1]];
    }
    return sum / (count - 1);
  }

  /** Bytes, and the zero that ends a document. */
  private static int[] tokens(int count) {
    return IntStream.range(0, count).map(i -> i + 1 == count ? 0 : 33 + i * i % 89).toArray();
  }

  private static Dataset text(int count) {
    int[] tokens = tokens(count);
    // The tail begins where the line of training text ends.
    int line = 1000;
    byte[] bytes = new byte[line + count - 1];
    Arrays.fill(bytes, (byte) 'x');
    bytes[line - 1] = '\n';
    for (int i = 0; i < count - 1; i++) {
      bytes[line + i] = (byte) tokens[i];
    }
    double tail = (count + 10.0) / bytes.length;
    return TextDataset.of(
        new Corpus(List.of(new Document("text", "text", bytes))),
        new TextOptions(T, 1, new Partition.Iid(), TextSplit.TAIL, tail, 0));
  }

  private DeviceTrainer trainer(Model model, Dataset data) {
    DeviceTrainer trainer = new DeviceTrainer(device, model, data, B, OPTIONS);
    Float32Vector parameters = Float32Vector.allocate(trainer.dimension());
    model.initialize(parameters, 1);
    trainer.load(parameters);
    return trainer;
  }

  /** A user's model that takes only full batches; its loss is the mean of the targets. */
  private static final class MeanTarget implements Model {
    @Override
    public Layout layout() {
      return CONFIG.layout();
    }

    @Override
    public void initialize(Float32Vector parameters, long seed) {}

    @Override
    public double lossAndGradient(Batch batch, DeviceVector parameters, DeviceVector gradient) {
      throw new UnsupportedOperationException();
    }

    @Override
    public double loss(Batch batch, DeviceVector parameters) {
      assertThat(batch.tokens()).isEqualTo(B * T);
      return Arrays.stream(((Batch.Tokens) batch).targets()).average().orElseThrow();
    }

    @Override
    public void close() {}
  }

  /** The logits that follow a text, from one pass over all of it. */
  private static void logits(
      Gpt gpt, int[] tokens, int from, int count, DeviceVector parameters, float[] into) {
    try (KeyValueCache cache = gpt.newCache()) {
      gpt.logits(tokens, from, count, parameters, cache, into);
    }
  }
}
