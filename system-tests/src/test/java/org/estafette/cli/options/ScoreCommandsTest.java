package org.estafette.cli.options;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.estafette.cli.InProcessCli;
import org.estafette.format.model.PretrainedModelsTest;
import org.estafette.format.tokenizer.TokenizerFolder;
import org.estafette.training.config.ConfigWriter;
import org.estafette.training.config.Request;
import org.estafette.training.config.RunConfig;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whether a model has learned its task: {@code evaluate --score} and {@code train --score}. */
@Tag("system")
final class ScoreCommandsTest {
  private static final String MODEL = PretrainedModelsTest.folder("stories260K").toString();
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String CALL =
      """
      {"messages": [{"role": "user", "content": "When?"}, {"role": "assistant", "tool_calls": \
      [{"function": {"name": "tide", "arguments": "{\\"at\\": 1}"}}]}, {"role": "tool", \
      "content": "5"}, {"role": "assistant", "content": "That is done."}]}\
      """;

  @TempDir static Path dir;

  private static String chats(String name, String... things) throws IOException {
    String line =
        """
        {"messages": [{"role": "user", "content": "What has Tom %d?"}, \
        {"role": "assistant", "content": "A %s."}], "points": %1$d}\
        """;
    return Files.write(
            dir.resolve(name),
            IntStream.range(0, things.length).mapToObj(i -> line.formatted(i, things[i])).toList())
        .toString();
  }

  private static InProcessCli.Result call(String options, String... command) throws Exception {
    return InProcessCli.call(
        dir,
        Stream.concat(Stream.of(command), Stream.of(options.split(" "))).toArray(String[]::new));
  }

  private static String output(String options, String... command) throws Exception {
    InProcessCli.Result result = call(options, command);
    assertThat(result.status()).as(result.err()).isZero();
    return result.out();
  }

  private static String refusal(String options, String... command) throws Exception {
    InProcessCli.Result result = call(options, command);
    assertThat(result.status()).as(result.err()).isEqualTo(2);
    return result.err();
  }

  private static String fineTune(Path run, String options) throws Exception {
    String train = chats("train.jsonl", "ball", "ball", "ball", "ball", "ball", "ball");
    String test = chats("test.jsonl", "ball", "cat", "ball", "ball");
    return output(
        "--plain --workers 1 --context 64 --batch 1 " + options,
        "simulate",
        "--model",
        MODEL,
        "--data",
        train,
        "--validation",
        test,
        "--out",
        run.toString());
  }

  @Test
  void aFineTuneShouldShowTheScoreThatEvaluateFinds() throws Exception {
    Path run = dir.resolve("learned");
    String screen = fineTune(run, "--epochs 10 --lr 0.003 --score exact");

    String both = "0.0 % (0.0 % to 49.0 %) before, 75.0 % (30.1 % to 95.4 %) after, by exact on 4";
    assertThat(screen).contains("  score     " + both).doesNotContain("does not end");
    assertThat(run.resolve("report.html")).content().contains(both);
    JsonNode scores = JSON.readTree(run.resolve("summary.json").toFile()).at("/fine_tune/score");
    assertThat(scores.at("/after/value").asDouble()).isEqualTo(0.75);
    assertThat(run.resolve("metrics.jsonl")).content().contains("\"score\":" + scores);

    Path answers = dir.resolve("answers.jsonl");
    String[] evaluate = {"evaluate", run.toString(), "--answers", answers.toString()};
    assertThat(JSON.readTree(output("--score exact --json", evaluate)).get("score").asDouble())
        .isEqualTo(0.75);
    assertThat(output("--score exact", evaluate))
        .contains("test.jsonl, line 2", "expected  A cat.", "answer    A ball.", "3 of 4 answers");
    assertThat(Files.readAllLines(answers))
        .hasSize(4)
        .element(1)
        .asString()
        .endsWith("\"score\":0.0}");
    assertThat(run.resolve("answers/after.jsonl")).hasSameTextualContentAs(answers);

    Path lists =
        Files.writeString(
            dir.resolve("lists.jsonl"),
            """
            {"prompt": "What has Tom 0?", "completion": ["A toy.", "A ball."]}
            {"prompt": "What has Tom 1?", "completion": ["A toy.", "A cat."]}
            """);
    assertThat(
            output(
                "--score exact",
                "evaluate",
                run.toString(),
                "--data",
                lists.toString(),
                "--answers",
                answers.toString()))
        .contains("1 of 2 answers");

    // The base has no chat template, so only the run knows how such problems are to be asked.
    Path problems =
        Files.writeString(
            dir.resolve("problems.jsonl"),
            "{\"question\": \"What has Tom 0?\", \"answer\": \"A ball.\"}");
    assertThat(output("--score exact --data " + problems, evaluate)).contains("1 of 1 answers");
    assertThat(call("--tokens 1", "generate", run.toString()).err()).contains("add --chat");
  }

  @Test
  void aFunctionThatFailsShouldBeHeardAndCostNoAnswers() throws Exception {
    Path code =
        Files.writeString(
            dir.resolve("strict.py"),
            """
            import warnings
            def strict(completions, expected, **kwargs):
                warnings.warn(f"judging {len(expected)}")
                return [1 / (c[0]["content"] == e) for c, e in zip(completions, expected)]
            """);
    String data = chats("strict.jsonl", "a", "b", "c", "d", "e");
    assertThat(refusal("--answer-tokens 2", evaluate(data, "--score", code + ":strict")))
        .contains("judging 5", "ZeroDivisionError");
    assertThat(Files.readAllLines(dir.resolve("other.jsonl"))).hasSize(5);

    Path run = dir.resolve("failing");
    assertThat(fineTune(run, "--epochs 1 --answer-tokens 2 --score " + code + ":strict"))
        .contains("gave no score: ZeroDivisionError", "judging 4", "strict.py\", line 4");
    assertThat(Files.readAllLines(run.resolve("answers/before.jsonl"))).hasSize(4);
  }

  @Test
  void theChatsOfSeveralPathsShouldAllBeScored() throws Exception {
    String[] evaluate = {
      "evaluate", MODEL, "--data", chats("a.jsonl", "hat"), "--data", chats("b.jsonl", "cat", "rat")
    };
    JsonNode result = JSON.readTree(output("--score exact --tokens 1 --json", evaluate));
    assertThat(Files.readAllLines(Path.of(result.get("answers_file").asText()))).hasSize(3);
    assertThat(result.get("answers")).as("different prompts").hasToString("2");
  }

  @Test
  void aModelThatDoesNotEndItsAnswerShouldGetAWarning() throws Exception {
    assertThat(
            fineTune(
                dir.resolve("endless"), "--epochs 1 --lr 1e-7 --score exact --answer-tokens 70"))
        .contains(
            "  warning   The model does not end its held-out answer",
            "cut off: 4 of 4 before, 4 of 4 after");
    // The run's context of 64 tokens would leave room for about 30.
    JsonNode first = JSON.readTree(dir.resolve("endless/answers/after.jsonl").toFile());
    assertThat(TokenizerFolder.open(Path.of(MODEL)).encode(first.get("answer").asText()))
        .hasSizeGreaterThan(64);
  }

  @Test
  void aToolCallShouldBeJudgedAndNotTheClosingSentence() throws Exception {
    Path data = Files.writeString(dir.resolve("calls.jsonl"), CALL);
    assertThat(output("--score tool-call --tokens 3", evaluate(data.toString())))
        .contains("\"tide\"", "0 of 1 answers", "cut off: 1 of 1")
        .doesNotContain("That is done.");
  }

  private static String[] evaluate(String data, String... more) {
    String answers = dir.resolve("other.jsonl").toString();
    return Stream.concat(
            Stream.of("evaluate", MODEL, "--data", data, "--answers", answers), Stream.of(more))
        .toArray(String[]::new);
  }

  @Test
  void aRewardFunctionShouldGetTheArgumentsOfTrl() throws Exception {
    Path code =
        Files.writeString(
            dir.resolve("rewards.py"),
            """
            def paid(prompts, completions, points, **kwargs):
                assert prompts[0] == [{"role": "user", "content": "What has Tom 0?"}]
                assert completions[0][0]["role"] == "assistant" and kwargs["expected"][0] == "A a."
                kwargs["log_metric"]("most", max(points))
                kwargs["log_extra"]("half", [p / 2 for p in points])
                return [p or None for p in points]
            """);
    String data = chats("rewarded.jsonl", "a", "b", "c");
    String out = output("--json --tokens 2", evaluate(data, "--score", code + ":paid"));
    assertThat(JSON.readTree(out).get("score").asDouble()).isEqualTo(1.5);
    assertThat(out).contains("\"unmarked\":1", "\"metrics\":{\"most\":2.0}");
    assertThat(dir.resolve("other.jsonl")).content().contains("\"extra\":{\"half\":0.5}");

    RunConfig config = Request.of(ScoreOptions.settings(code + ":paid", null)).resolve();
    assertThat(config.output().evaluation().judge()).endsWith("rewards.py:paid");
    assertThat(ConfigWriter.renderForNodes(config)).doesNotContain("rewards.py");
  }

  @Test
  void promptsWithoutAnswersShouldBeScored() throws Exception {
    Path data = Files.writeString(dir.resolve("bare.jsonl"), "{\"prompt\": \"Once upon a\"}");
    assertThat(output("--tokens 2 --score regex:time", evaluate(data.toString())))
        .contains("1 of 1 answers are right");
  }

  @Test
  void aPromptThatIsCutShouldGetACaution() throws Exception {
    String prompt = "Tom has a ball. ".repeat(120);
    assertThat(call("--tokens 1", "generate", MODEL, "--prompt", prompt).err())
        .containsPattern("the prompt has \\d+ tokens, and the model's context \\d+");
  }

  @Test
  @Tag("nightly")
  void aRunFromScratchShouldReadOtherChatsInTheUsualWay() throws Exception {
    Path text = Files.writeString(dir.resolve("text.txt"), "Tom has a ball.\n".repeat(400));
    Path chats =
        Files.writeString(
            dir.resolve("new.jsonl"), "{\"instruction\": \"a\", \"response\": \"b\"}");
    String run = dir.resolve("scratch").toString();
    output(
        "--tokens 64 --context 32 --batch 1 --workers 1 --set evaluation.sample=0",
        "simulate",
        "--tokenizer",
        MODEL,
        "--data",
        text.toString(),
        "--out",
        run);
    assertThat(output("--json", "evaluate", run, "--data", chats.toString()))
        .contains("counted_tokens");
  }

  @Test
  @Tag("nightly")
  void aModelThatWasTrainedWithoutATemplateShouldBeAskedWithoutOne() throws Exception {
    Path data = Files.writeString(dir.resolve("plain.csv"), "prompt,completion\nTom,s\nAnn,a\n");
    String options = "--plain --workers 1 --epochs 1 --lora --data " + data + " --out " + dir;
    output(options + "/plain --chat-template none", "simulate", "--model", MODEL);
    assertThat(output(options + "/further", "simulate", "--model", dir + "/plain"))
        .contains("as plain text");
    assertThat(
            output(
                "--data " + chats("turns.jsonl", "a"), "data", "show", "--model", dir + "/plain"))
        .contains("Assistant:");
  }

  @Test
  void aScoreThatCannotWorkShouldBeRefused() throws Exception {
    String data = chats("words.jsonl", "ball", "cat");
    assertThat(refusal("--score exat", evaluate(data))).contains("regex:PATTERN");
    assertThat(refusal("--score number", evaluate(data))).contains("have no number");
    assertThat(refusal("--score tool-call", evaluate(data))).contains("no held-out chat calls");
    assertThat(refusal("--score exact", "evaluate", MODEL, "--data", data, "--answers", data))
        .contains("holds something else");
    String out = dir.resolve("refused").toString();
    assertThat(refusal("--score json", "simulate", "--model", MODEL, "--data", data, "--out", out))
        .contains("no held-out answer can be scored");
  }

  @Test
  void theScoreShouldChooseTheBestModelOfARunWithRewardsAlsoAfterAResume() throws Exception {
    Path code =
        Files.writeString(
            dir.resolve("marks.py"),
            """
            def varied(completion_ids, **kwargs):
                return [sum(ids) % 7 for ids in completion_ids]
            judged = []
            def second(completions, **kwargs):
                # The second model is the best. A resume judges the first two models again.
                judged.extend(completions if len(completions) == 4 else [])
                return [9 if len(judged) == 8 else 2] * len(completions)
            """);
    Path run = dir.resolve("rewards");
    String screen =
        fineTune(
            run,
            "--epochs 2 --group 4 --answer-tokens 4 --set evaluation.every=0.3 --set"
                + " run.tensorboard=true --reward exact --reward "
                + code
                + ":varied --score "
                + code
                + ":second");
    assertThat(screen)
        .contains(
            "48 answers to 12 problems",
            "scores 2.000",
            "reward/exact 0.000",
            "  answer    [",
            "has become worse",
            "held-out score 9.000")
        .doesNotContain("  loss ", ", loss ", "overfitted");
    assertThat(run.resolve("report.html"))
        .content()
        .contains("Reward by answers", "Answers and their rewards")
        .doesNotContain("Loss by");
    try (Stream<Path> events = Files.list(run.resolve("tensorboard"))) {
      assertThat(events.findAny().orElseThrow())
          .content(StandardCharsets.ISO_8859_1)
          .contains("score/held_out", "figures/reward/exact", "[reward ")
          .doesNotContain("loss/");
    }

    // Only a real run can be made longer.
    Path real = dir.resolve("resumed");
    output(
        "--plain --workers 1 --batch 1 --group 4 --epochs 1 --reward exact --set"
            + " management.enabled=false",
        "train",
        "--model",
        MODEL,
        "--data",
        dir.resolve("train.jsonl").toString(),
        "--validation",
        dir.resolve("test.jsonl").toString(),
        "--score",
        code + ":second",
        "--out",
        real.toString());
    JsonNode best = JSON.readTree(real.resolve("summary.json").toFile()).at("/fine_tune/best");
    output("--plain --resume --epochs 2", "train", "--out", real.toString());
    JsonNode result = JSON.readTree(real.resolve("summary.json").toFile()).get("fine_tune");
    assertThat(result.get("best")).isEqualTo(best);
    assertThat(result.at("/rewards/answers").asLong()).isEqualTo(48);
    assertThat(result.at("/score/after/value").asDouble()).isEqualTo(2);
  }
}
