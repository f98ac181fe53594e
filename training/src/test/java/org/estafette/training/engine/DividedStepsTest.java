package org.estafette.training.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.BatchSource;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.data.StepNumbers;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainedRound;
import org.estafette.format.model.ModelFolder;
import org.estafette.format.model.PretrainedModelsTest;
import org.estafette.format.model.PretrainedProvider;
import org.estafette.memory.Float32Vector;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.feed.DataUse;
import org.estafette.training.python.EnginePython;
import org.estafette.training.run.RunBuilder;
import org.estafette.training.run.RunParts;
import org.estafette.training.text.Json;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Steps on parts of batches, for each kind of data. */
final class DividedStepsTest {
  private static final String MODEL = PretrainedModelsTest.folder("stories260K").toString();
  private static final int BATCH = 4;

  /** With one in a pack, the third step of each epoch has a single record and three empty packs. */
  private static final int RECORDS = 9;

  /** A step of this optimizer is proportional to the gradient. */
  private static final String SGD = "inner.optimizer=sgd inner.clip=0 inner.rate=0.01";

  enum Data {
    TEXT_BY_TOKENS,
    TEXT_BY_EPOCHS,
    CHATS,
    PREFERENCES,
    PROBLEMS,
    ROWS
  }

  private record Trained(TrainedRound round, float[] delta) {}

  @TempDir Path dir;

  @ParameterizedTest
  @EnumSource
  void partsOfAnySizeShouldCoverTheSamplesOfTheWholeSteps(Data data) throws IOException {
    try (RunParts parts = open(data, "")) {
      assertThat(parts.engine().divides()).isTrue();
      List<String> whole = rows(parts, 0, BATCH, 7);
      int sides = whole.size() / (7 * BATCH);
      assertThat(whole.stream().distinct().count()).isGreaterThan(BATCH);
      for (int size = 1; size <= BATCH; size++) {
        for (int first = 0; first <= BATCH; first++) {
          assertThat(rows(parts, first, size, 6))
              .isEqualTo(whole.subList(sides * first, sides * (first + 6 * size)));
        }
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void roundsOfPartsShouldReportTheTokensOfTheWholeSteps(Data data) throws IOException {
    try (RunParts parts = open(data, "")) {
      long divided =
          train(parts, 0, 1, 1).round.tokens()
              + train(parts, 1, BATCH, 1).round.tokens()
              + train(parts, 5, 3, 3).round.tokens()
              + train(parts, 14, 1, 2).round.tokens();
      assertThat(divided).isPositive().isEqualTo(train(parts, 0, BATCH, 4).round.tokens());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "TEXT_BY_TOKENS, ''",
    "TEXT_BY_EPOCHS, model.batch=2 model.accumulate=2",
    "CHATS, ''",
    "CHATS, model.lora.rank=2 model.batch=1 model.accumulate=4",
    "PREFERENCES, model.lora.rank=2",
    "ROWS, ''",
    "ROWS, model.kind=logistic"
  })
  void theGradientOfAPartShouldBeTheMeanOverItsSamples(Data data, String settings)
      throws IOException {
    try (RunParts parts = open(data, SGD + " " + settings)) {
      Trained part = train(parts, 2, 3, 1);
      float[] mean = new float[part.delta.length];
      double loss = 0;
      for (int sample = 2; sample < 5; sample++) {
        Trained one = train(parts, sample, 1, 1);
        float weight = (float) one.round.counted() / part.round.counted();
        for (int i = 0; i < mean.length; i++) {
          mean[i] += weight * one.delta[i];
        }
        loss += weight * one.round.meanLoss();
      }
      assertThat(part.round.meanLoss()).isCloseTo(loss, within(1e-4));
      assertThat(distance(part.delta, mean)).isLessThan(0.01);
      assertThat(distance(part.delta, train(parts, 0, 3, 1).delta)).isGreaterThan(0.1);
    }
  }

  @Test
  void overlappedRoundsShouldEachTakeTheirOwnSamples() throws IOException {
    try (RunParts parts = open(Data.CHATS, "");
        LocalTrainer trainer = parts.engine().newTrainer(0, null)) {
      trainer.load(parts.model().initialParameters());
      int first = 0;
      for (int size : List.of(3, 1, BATCH)) {
        TrainedRound round = trainer.train(order(first, size, 2), () -> false);
        assertThat(round.tokens()).isEqualTo(train(parts, first, 1, 2 * size).round.tokens());
        trainer.startOverlap();
        first += 2 * size;
      }
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"CHATS", "PREFERENCES", "PROBLEMS"})
  void aPartWithOnlyPaddingShouldChangeNothing(Data data) throws IOException {
    try (RunParts parts = open(data, "")) {
      assertEmpty(train(parts, RECORDS, 1, 3));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "data.transform=token-noise, false",
    "data.order=curriculum, false",
    "inner.gradient.source=zo-sgd, true",
    "inner.optimizer=entropy-sgd, true",
    "strategy=sync local-steps.schedule=global-batch, true",
  })
  void whatNeedsWholeBatchesShouldSaySo(String settings, boolean divisibleData) throws IOException {
    try (RunParts parts = open(Data.TEXT_BY_TOKENS, settings)) {
      assertThat(parts.feed().divisible()).isEqualTo(divisibleData);
      assertThat(parts.engine().divides()).isFalse();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "TEXT_BY_EPOCHS, inner.optimizer=adamw",
    "CHATS, model.lora.rank=2",
    "CHATS, " + SGD,
    "PREFERENCES, model.lora.rank=2",
    "PROBLEMS, model.lora.rank=2"
  })
  @Tag("nightly") // Each case starts PyTorch.
  void bothEnginesShouldAgreeOnAPart(Data data, String settings) throws IOException {
    assumeFalse(EnginePython.find().usable().isEmpty(), "needs the PyTorch engine");
    try (RunParts java = open(data, settings);
        RunParts torch = open(data, settings + " engine=torch")) {
      assertThat(torch.engine().divides()).isTrue();
      Trained ours = train(java, 2, 3, 2);
      Trained theirs = train(torch, 2, 3, 2);
      assertThat(theirs.round.tokens()).isEqualTo(ours.round.tokens());
      assertThat(theirs.round.counted()).isPositive().isEqualTo(ours.round.counted());
      assertThat(theirs.round.meanLoss()).isCloseTo(ours.round.meanLoss(), within(1e-3));
      assertThat(distance(ours.delta, theirs.delta)).isLessThan(0.05);
      if (data != Data.TEXT_BY_EPOCHS) {
        assertEmpty(train(torch, RECORDS, 1, 3));
      }
    }
  }

  private static void assertEmpty(Trained trained) {
    assertThat(trained.round.steps()).isEqualTo(3);
    assertThat(trained.round.tokens()).isZero();
    assertThat(trained.round.diverged()).isFalse();
    assertThat(Arrays.equals(trained.delta, new float[trained.delta.length])).isTrue();
  }

  /** The distance of two vectors, relative to the length of the first. */
  private static double distance(float[] a, float[] b) {
    double difference = 0;
    double length = 0;
    for (int i = 0; i < a.length; i++) {
      difference += Math.pow(a[i] - b[i], 2);
      length += Math.pow(a[i], 2);
    }
    return Math.sqrt(difference / length);
  }

  private static TrainOrder order(long first, int size, int steps) {
    long start = StepNumbers.beginningAt(first, BATCH);
    return new TrainOrder(steps, 0, start, 0, 0).withShare((double) size / BATCH);
  }

  private static Trained train(RunParts parts, long first, int size, int steps) {
    try (LocalTrainer trainer = parts.engine().newTrainer(0, null)) {
      trainer.load(parts.model().initialParameters());
      TrainedRound round = trainer.train(order(first, size, steps), () -> false);
      Float32Vector delta = Float32Vector.allocate(trainer.dimension());
      trainer.pseudoGradient(delta);
      float[] values = new float[(int) delta.length()];
      for (int i = 0; i < values.length; i++) {
        values[i] = (float) delta.get(i);
      }
      return new Trained(round, values);
    }
  }

  private static List<String> rows(RunParts parts, long first, int size, int steps) {
    BatchSource source = parts.feed().batches(0);
    Batch batch = parts.dataset().newBatch(size);
    List<String> rows = new ArrayList<>();
    for (long step = 0; step < steps; step++) {
      source.fill(batch, 0, StepNumbers.beginningAt(first + step * size, BATCH));
      IntStream.range(0, batch.size()).forEach(row -> rows.add(row(batch, row)));
    }
    return rows;
  }

  private static String row(Batch batch, int row) {
    return switch (batch) {
      case Batch.Tokens(_, int n, int[] inputs, int[] targets) ->
          Arrays.toString(Arrays.copyOfRange(inputs, row * n, (row + 1) * n))
              + Arrays.toString(Arrays.copyOfRange(targets, row * n, (row + 1) * n));
      case Batch.Rows(_, int n, float[] features, int[] labels) ->
          Arrays.toString(Arrays.copyOfRange(features, row * n, (row + 1) * n)) + labels[row];
    };
  }

  private RunParts open(Data data, String settings) throws IOException {
    Map<String, String> keys = new HashMap<>();
    set(keys, "tuning=off engine=java workers.count=1 schedule.warmup=0 model.batch=" + BATCH);
    if (data == Data.ROWS) {
      set(keys, "model.kind=mlp data.kind=logistic epochs=2");
    } else {
      keys.put("model.kind", PretrainedProvider.KIND);
      keys.put(
          "model.pretrained.config", Json.line(ModelFolder.open(Path.of(MODEL)).form().text()));
      keys.put("model.init", MODEL);
      keys.put("data.tokenizer", MODEL);
      boolean text = data == Data.TEXT_BY_TOKENS || data == Data.TEXT_BY_EPOCHS;
      keys.put("data.path", write(data, text ? "train.txt" : "train.jsonl", 0));
      keys.put("data.validation", write(data, text ? "held-out.txt" : "held-out.jsonl", RECORDS));
      set(keys, text ? "model.context=8" : "model.context=64 data.pack-tokens=1");
      set(keys, data == Data.TEXT_BY_TOKENS ? "epochs=off tokens=1000" : "epochs=3");
    }
    if (data == Data.PROBLEMS) {
      set(
          keys,
          "rewards.scores=[exact] rewards.group=2 rewards.beta=0.1 evaluation.answer-tokens=3");
    }
    set(keys, settings);
    return RunBuilder.open(ConfigReader.read(null, keys), DataUse.NEW, ReadProgress.NONE, _ -> {});
  }

  private String write(Data data, String name, int first) throws IOException {
    String record =
        switch (data) {
          case CHATS, PROBLEMS -> "{\"prompt\": \"Tom has %d.\", \"completion\": \" %d\"}";
          case PREFERENCES ->
              "{\"prompt\": \"Tom has %d.\", \"chosen\": \" %d\", \"rejected\": \" No\"}";
          default -> "Tom has %d red balls, and Lily has %d.";
        };
    List<String> lines =
        IntStream.range(first, first + RECORDS)
            .mapToObj(i -> String.format(Locale.ROOT, record, i, i * i * i))
            .toList();
    return Files.write(dir.resolve(name), lines).toString();
  }

  private static void set(Map<String, String> keys, String settings) {
    for (String setting : settings.strip().split(" +", -1)) {
      if (!setting.isEmpty()) {
        keys.put(setting.split("=", 2)[0], setting.split("=", 2)[1]);
      }
    }
  }
}
