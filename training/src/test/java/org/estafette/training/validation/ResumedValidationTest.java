package org.estafette.training.validation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.estafette.algorithm.train.Scorer;
import org.estafette.memory.Float32Vector;
import org.estafette.training.monitor.Validation;
import org.estafette.training.record.summary.FineTuneResult;
import org.estafette.training.record.summary.Trend;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.StateCheckpoints;
import org.estafette.training.run.TinyRuns;
import org.estafette.training.text.Json;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** After a resume, the first, the best and the last model are measured in the same way. */
final class ResumedValidationTest {
  /** Nothing in the function's code tells that its level has changed. */
  private static final String FLAT =
      """
      import pathlib
      def flat(completions, **_):
          return [float(pathlib.Path(__file__).with_suffix(".level").read_text())] * len(completions)
      """;

  @TempDir Path dir;
  private int version;

  private StateCheckpoints checkpoints(RunParts parts, String run) throws IOException {
    return parts.checkpoints(dir.resolve(run).resolve("checkpoints"), 1, run);
  }

  /** Starts a run, and validates its initial parameters with that number added to some. */
  private Validation start(String run, RunParts opened, double change) throws IOException {
    try (RunParts parts = opened;
        Validator validator =
            Validator.of(
                parts, parts.engine()::newScorer, checkpoints(parts, run), false, _ -> {})) {
      if (validator.fineTunes()) {
        validator.validateUntrained(parts.config(), _ -> {});
      }
      Float32Vector model = parts.model().initialParameters();
      for (long i = 0; i < model.length(); i += 3) {
        model.set(i, model.get(i) + change);
      }
      version++;
      return validator.validate(new ModelAt(model, version, version), parts.config(), false, true);
    }
  }

  private RunParts judged(String key, int level, String... more) throws IOException {
    String function = Files.writeString(dir.resolve("my.py"), FLAT) + ":flat";
    Files.writeString(dir.resolve("my.level"), Integer.toString(level));
    Path data =
        FineTunes.lines(dir.resolve("a.jsonl"), 8, "{'prompt': 'Day %d', 'completion': 'a'}");
    Stream<String> keys =
        Stream.of(
            key,
            key.equals("rewards.scores") ? Json.line(List.of(function)) : Json.line(function),
            "data.validation",
            "0.5",
            "evaluation.answer-tokens",
            "3");
    return FineTunes.parts(data, Stream.concat(keys, Stream.of(more)).toArray(String[]::new));
  }

  /** A run without samples keeps no answers, so its models answer again. */
  @ParameterizedTest
  @ValueSource(strings = {"4", "0"})
  void thePresentRewardShouldJudgeAllModels(String sample) throws IOException {
    start("run", judged("rewards.scores", 5, "evaluation.sample", sample), 0);
    FineTuneResult result =
        start("run", judged("rewards.scores", 2, "evaluation.sample", sample), 0).fineTune();

    assertThat(List.of(result.score().before(), result.best().score(), result.score().after()))
        .allSatisfy(score -> assertThat(score.value()).isEqualTo(2));
    assertThat(Files.readString(dir.resolve("run/validation.json")).contains("\"tokens\""))
        .isEqualTo(!sample.equals("0"));
  }

  @Test
  void thePresentScoreShouldJudgeTheSavedAnswersWithoutTheModel() throws IOException {
    start("run", judged("evaluation.reward", 1), 0);
    Path answers = dir.resolve("run/answers/before.jsonl");
    String former = Files.readString(answers);
    Supplier<Scorer> none =
        () -> {
          throw new AssertionError("the untrained model is computed again");
        };

    try (RunParts parts = judged("evaluation.reward", 5);
        Validator validator =
            Validator.of(parts, none, checkpoints(parts, "run"), false, _ -> {})) {
      FineTuneResult result = validator.validateUntrained(parts.config(), _ -> {}).fineTune();
      assertThat(result.score().before().value()).isEqualTo(5);
    }
    assertThat(answers).hasContent(former.replace("\"score\":1.0", "\"score\":5.0"));
  }

  @Test
  void savedAnswersShouldNotStandForOtherProblems() throws IOException {
    start("run", judged("rewards.scores", 1), 0);
    Path other =
        FineTunes.lines(dir.resolve("b.jsonl"), 4, "{'prompt': 'Tim %d', 'completion': 'a'}");
    start("run", judged("rewards.scores", 1, "data.validation", other.toString()), 0);

    assertThat(dir.resolve("run/answers/before.jsonl"))
        .hasSameTextualContentAs(dir.resolve("run/answers/after.jsonl"));
  }

  @Test
  void theBestModelFromScratchShouldBeMeasuredOnDataThatDiffersAfterTheFirstBatch()
      throws IOException {
    Path text = TinyRuns.text(dir);
    // These are eight windows, of which the first batch has two. One of the others differs.
    String words = "abcd".repeat(33);
    Path first = Files.writeString(dir.resolve("first.txt"), words);
    Path second =
        Files.writeString(
            dir.resolve("second.txt"), words.substring(0, 52) + "XYZ" + words.substring(55));
    start("run", TinyRuns.parts(text, "data.validation", first.toString()), 0);

    Trend trend =
        start("run", TinyRuns.parts(text, "data.validation", second.toString()), 3).trend();

    assertThat(trend.best().tokens()).isEqualTo(1);
    assertThat(trend.best().loss()).isEqualTo(trend.before());
  }

  @Test
  void anotherLossShouldBeMeasuredAgainOnTheSameData() throws IOException {
    Path data =
        FineTunes.lines(
            dir.resolve("a.jsonl"), 8, "{'prompt': 'Day %d', 'chosen': 'a', 'rejected': 'Tim'}");
    start("run", FineTunes.parts(data, "data.validation", "0.5", "loss.beta", "0.1"), 0.02);
    String[] other = {"data.validation", "0.5", "loss.beta", "0.9"};
    Trend fresh = start("fresh", FineTunes.parts(data, other), 0.02).trend();

    try (RunParts parts = FineTunes.parts(data, other)) {
      HeldOutBatches batches = new HeldOutBatches(parts.dataset(), 2);
      LossConditions now = new LossConditions(parts, batches);
      assertThat(now.stillValid(BestModel.read(checkpoints(parts, "run")).scores())).isEmpty();
      List<BatchScore> same = BestModel.read(checkpoints(parts, "fresh")).scores();
      assertThat(BatchScore.mean(same, now.stillValid(same).size()).loss())
          .isEqualTo(fresh.after());
    }
  }
}
