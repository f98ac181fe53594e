package org.estafette.training.reward;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.model.Completion;
import org.estafette.algorithm.model.Sampler;
import org.estafette.algorithm.reward.Rollouts;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.format.model.PretrainedModelsTest;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.RunConfig;
import org.estafette.training.feed.Datasets;
import org.estafette.training.feed.SettledData;
import org.estafette.training.plan.Facts;
import org.estafette.training.plan.Planner;
import org.estafette.training.score.RewardProcess;
import org.estafette.training.text.Json;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Problems, rewards and diagnoses, with a sampler that writes what a test tells it to. */
final class RunRewardsTest {
  private static final String MODEL = PretrainedModelsTest.folder("stories260K").toString();
  private static final String SUM = "{\"question\": \"Tom has %d.\", \"answer\": 7}";
  private static final String BARE = "{\"prompt\": \"Tom has\", \"id\": %d, \"label\": false}";
  private static final String FUNCTIONS =
      """
      import os, time
      seen = []
      async def ids(prompts, id, trainer_state, **kwargs):
          assert prompts[0] == "Tom has" and trainer_state.global_step == len(seen)
          seen.append(id)
          print("call", len(seen), end="")
          return id
      def number(completions, **kwargs):
          return [None if c == "none" else float(c) for c in completions]
      def share(completions, **kwargs):
          return [float(c) / len(completions) for c in completions]
      def moody(completions, **kwargs):
          if completions[0] == "hang":
              time.sleep(600)
          if completions[0] == "die" and not os.path.exists(__file__ + ".died"):
              open(__file__ + ".died", "w").close()
              os._exit(9)
          return {"text": "1111", "few": [1]}.get(completions[0], [1, 2, 3, 4])
      """;

  @TempDir Path dir;
  private final RewardProcess process = new RewardProcess();
  private final StringBuilder told = new StringBuilder();
  private final List<Sampler.Draw> drawn = new ArrayList<>();

  private final class Run {
    private final Tokenizer tokenizer;
    private final RunRewards rewards;
    private long step;

    /** Has 20 problems, and one group of four answers in a step. */
    Run(String record, String scores, String... more) throws IOException {
      Path code = Files.writeString(dir.resolve("my.py"), FUNCTIONS);
      Path data =
          Files.write(
              dir.resolve("a.jsonl"), IntStream.range(0, 20).mapToObj(record::formatted).toList());
      Path heldOut = Files.writeString(dir.resolve("b.jsonl"), record.formatted(20));
      Map<String, String> keys =
          new HashMap<>(
              Map.of(
                  "model.init",
                  MODEL,
                  "data.tokenizer",
                  MODEL,
                  "data.path",
                  data.toString(),
                  "data.validation",
                  heldOut.toString(),
                  "data.chat-rules",
                  "2",
                  "model.context",
                  "512",
                  "model.batch",
                  "1",
                  "workers.count",
                  "1",
                  "rewards.group",
                  "4"));
      keys.put(
          "rewards.scores", Json.line(scores.replace("my.py", code.toString()).split(",", -1)));
      for (int i = 0; i < more.length; i += 2) {
        keys.put(more[i], more[i + 1]);
      }
      RunConfig config = ConfigReader.read(null, keys);
      Dataset dataset = Datasets.open(config, ReadProgress.NONE, _ -> {});
      tokenizer = dataset.tokenizer();
      rewards =
          new RunRewards(
              Planner.plan(config, Facts.NONE),
              new SettledData(config, dataset),
              process,
              notice -> told.append(notice).append('\n'));
    }

    /** The texts are repeated to fill the group; one that ends with a comma is cut off. */
    Rollouts.Step step(String... texts) {
      Sampler sampler =
          (draws, _, stops, listener) -> {
            drawn.addAll(draws);
            for (int i = 0; i < draws.size(); i++) {
              listener.finished(i, written(texts[i % texts.length], stops.iterator().next()));
            }
          };
      return rewards.rollouts(0).collect(sampler, 0, step++);
    }

    private Completion written(String text, int stop) {
      boolean ended = !text.endsWith(",");
      int[] tokens =
          IntStream.concat(
                  IntStream.of(tokenizer.encode(text)),
                  ended ? IntStream.of(stop) : IntStream.empty())
              .toArray();
      return new Completion(tokens, new float[tokens.length], ended);
    }

    double[] marks(String... texts) {
      return step(texts).groups().getFirst().rewards();
    }

    String diagnosis(String... texts) {
      told.setLength(0);
      IntStream.range(0, 9).forEach(_ -> step(texts));
      return told.toString();
    }
  }

  @AfterEach
  void endProcess() {
    process.close();
  }

  @Test
  void eachRecordShouldReachTheFunctionOnceEvenWithTheSamePrompt() throws IOException {
    Run run = new Run(BARE, "my.py:ids");
    assertThat(IntStream.range(0, 20).map(_ -> (int) run.marks("a")[0]).toArray())
        .containsExactlyInAnyOrder(IntStream.range(0, 20).toArray());
    assertThat(run.tokenizer.decode(drawn.getFirst().prompt())).isEqualTo("Tom has");
    assertThat(drawn).extracting(Sampler.Draw::seed).doesNotHaveDuplicates();
    assertThat(told).contains("call 20", "all answers to a problem get the same reward");
  }

  @Test
  void theExpectedAnswerShouldBeFoundInAnyShape() throws IOException {
    String asked =
        "[{'role': 'user', 'content': 'a'}, {'role': 'assistant', 'content': 'b'}, {'role': 'user',"
            + " 'content': '%d'}";
    for (String record :
        List.of(
            "{'prompt': " + asked + "], 'solution': 'b', 'answer': {'k': 1}}",
            "{'messages': " + asked + "], 'ground_truth': {'k': 1}}",
            "{'messages': " + asked + ", {'role': 'assistant', 'content': '{\\'k\\': 1}'}]}")) {
      assertThat(new Run(record.replace('\'', '"'), "exact").marks("b", "{\"k\": 1}"))
          .as(record)
          .containsExactly(0, 1, 0, 1);
    }
  }

  @Test
  void rewardsShouldBeSummedWithTheirWeights() throws IOException {
    Run run = new Run(SUM, "exact,my.py:number", "rewards.weights", "[2, 0.5]");
    Rollouts.Step step = run.step("7", "none", "-inf", "oops,");
    assertThat(step.groups().getFirst().rewards()).containsExactly(5.5, 0, -1, Double.NaN);
    assertThat(step.figures())
        .containsAllEntriesOf(
            Map.of("reward", 1.5, "reward/exact", 0.25, "reward_failed", 0.25, "cut_off", 0.25));
    assertThat(told).contains("ValueError", "1 of 4 answers");
    assertThat(run.rewards.latest().getFirst().answer()).isEqualTo("7");
  }

  @Test
  void aFailureShouldCostAtMostItsStep() throws IOException {
    Run run = new Run(BARE, "my.py:moody", "rewards.timeout", "1s");
    for (String mood : List.of("hang", "text", "few")) {
      assertThat(run.step(mood).figures()).containsEntry("reward_failed", 1.0);
      assertThat(run.marks("die")).containsExactly(1, 2, 3, 4);
    }
    assertThat(told).contains("did not return within 1.0 s");
  }

  @Test
  void aFunctionThatAlwaysFailsShouldEndTheRun() throws IOException {
    Run run = new Run(BARE, "my.py:number");
    assertThatThrownBy(() -> run.diagnosis("a"))
        .hasMessageContainingAll("Traceback", "ValueError", "--resume");
  }

  @Test
  void aPatternThatBacktracksShouldCostOnlyItsAnswer() throws IOException {
    assertThat(new Run(BARE, "regex:(?:.*a){20}b|c").marks("a".repeat(60), "c", "d", "d"))
        .containsExactly(Double.NaN, 1, 0, 0);
  }

  @Test
  void aRewardThatCannotWorkShouldBeRefused() {
    assertThatThrownBy(() -> new Run(SUM.replace("Tom has %d.", ""), "exact"))
        .hasMessageContaining("\"question\" is empty");
    assertThatThrownBy(() -> new Run(BARE, "exact")).hasMessageContaining("--fields completion=");
    assertThatThrownBy(() -> new Run(BARE, "my.py:typo")).hasMessageContaining("ids, number");
    assertThatThrownBy(() -> new Run(BARE, "my.py:ids", "rewards.functions", "[]"))
        .hasMessageContaining("add --reward my.py:ids");
  }

  @Test
  void theLimitOfAnAnswerShouldFollowTheRewardAndTheContext() throws IOException {
    assertThat(new Run(SUM, "exact").rewards.size().answerTokens()).isLessThan(8);
    assertThat(new Run(SUM, "number").rewards.size().answerTokens()).isEqualTo(256);
    assertThat(new Run(SUM, "number", "model.context", "64").rewards.size().tokens()).isEqualTo(64);
    assertThat(told).containsOnlyOnce("leaves less room");
  }

  @Test
  void itShouldSayWhyNothingIsLearned() throws IOException {
    assertThat(new Run(SUM, "exact").diagnosis("7", "8"))
        .contains("50 % of the first 32")
        .doesNotContain("caution");
    assertThat(new Run(SUM, "exact").diagnosis("It is 7.", "8"))
        .containsOnlyOnce("no answer has got")
        .contains("\"It is 7.\"", "expected  \"7\"", "--reward number");
    assertThat(new Run(SUM, "exact").diagnosis("7"))
        .contains("right already")
        .doesNotContain("collapsed");
    assertThat(new Run(SUM, "exact").diagnosis("8")).contains("collapsed");
    assertThat(new Run(SUM, "number").diagnosis("7", "a,", "b,", "c,"))
        .contains("cut off: 24 of the last 32");
  }

  @Test
  void aFailureShouldLeaveTheOtherGroupsWhole() throws IOException {
    Run run = new Run(BARE, "my.py:share", "model.batch", "2");
    Rollouts.Step step = run.step("a", "4", "4", "4", "4", "8", "4", "8");
    assertThat(step.groups().getLast().rewards()).containsExactly(1, 2, 1, 2);
  }
}
