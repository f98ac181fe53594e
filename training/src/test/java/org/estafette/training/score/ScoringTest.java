package org.estafette.training.score;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.estafette.algorithm.data.Example;
import org.estafette.algorithm.data.ExampleDataset;
import org.estafette.algorithm.data.Examples;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.format.model.PretrainedModelsTest;
import org.estafette.training.config.Request;
import org.estafette.training.config.RunConfig;
import org.estafette.training.feed.Datasets;
import org.estafette.training.model.FoundSettings;
import org.estafette.training.record.summary.ScoreWarnings;
import org.estafette.training.record.summary.TaskScore;
import org.estafette.training.run.TinyRuns;
import org.estafette.training.text.Json;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** From a run's files to its score, with a model that writes what a test tells it to. */
final class ScoringTest {
  private static final String MODEL = PretrainedModelsTest.folder("stories260K").toString();
  private static final String SUM = "{'prompt': 'Tom has %d.', 'answer': 7}";
  private static final String VERL =
      "{'data_source': 's', 'prompt': [{'role': 'user', 'content': '%d?'}], 'solution': 'Long.',"
          + " 'reward_model': {'ground_truth': '7'}}";

  @TempDir Path dir;
  private RewardProcess process = new RewardProcess();
  private final StringBuilder told = new StringBuilder();

  private final class Run {
    final RunConfig config;
    final ExampleDataset data;

    /** Holds out half of the records. */
    Run(Path file, String reward, String... more) throws IOException {
      Map<String, String> keys =
          new HashMap<>(
              Map.of(
                  "data.tokenizer",
                  MODEL,
                  "data.path",
                  file.toString(),
                  "data.validation",
                  "0.5",
                  "model.context",
                  "512",
                  "workers.count",
                  "1"));
      if (!reward.isEmpty()) {
        keys.put("model.init", MODEL);
        keys.put(
            "rewards.scores",
            Json.line(List.of(reward.contains(".py") ? dir + "/" + reward : reward)));
      }
      for (int i = 0; i < more.length; i += 2) {
        keys.put(more[i], more[i + 1]);
      }
      config = FoundSettings.ofData(Request.of(TinyRuns.asStored(keys))).resolve();
      data = (ExampleDataset) Datasets.open(config, ReadProgress.NONE, told::append);
    }

    Scoring scoring(int most) {
      return new Scoring(
          config.output().evaluation().judge(), config, data, most, process, told::append);
    }

    /** The texts are repeated for further prompts. */
    Marked marked(int most, String... texts) {
      Scoring scoring = scoring(most);
      scoring.rehearse(told::append);
      int[] next = {0};
      return scoring.mark(
          scoring.answers(
              (_, _, _, _, _) -> data.tokenizer().encode(texts[next[0]++ % texts.length]), _ -> {}),
          told::append);
    }

    TaskScore score(String... texts) {
      return marked(1000, texts).score(0);
    }

    int checksumAfterRestart() {
      process.close();
      process = new RewardProcess();
      return scoring(1000).checksum();
    }
  }

  private Path write(String name, String text) throws IOException {
    Files.createDirectories(dir.resolve(name).getParent());
    return Files.writeString(dir.resolve(name), text);
  }

  private Path records(int count, String... forms) throws IOException {
    return write(
        "a.jsonl",
        Stream.of(forms)
            .flatMap(form -> IntStream.range(0, count).mapToObj(form::formatted))
            .collect(Collectors.joining("\n"))
            .replace('\'', '"'));
  }

  private static Set<String> prompts(List<Example> examples) {
    return examples.stream()
        .map(each -> Arrays.toString(each.tokens(0, each.answerStart())))
        .collect(Collectors.toSet());
  }

  @AfterEach
  void endProcess() {
    process.close();
  }

  @Test
  void aPromptShouldBeOnOneSideUnlessTheRunBeganOtherwise() throws IOException {
    for (String answer : List.of("'answer'", "'completion'", "'rejected': 'no', 'chosen'")) {
      String form = "{'prompt': '%d?', " + answer + ": ' A'}";
      Path file = records(10, form, form.replace('A', 'B'), form.replace('A', 'C'));
      String reward = answer.equals("'answer'") ? "exact" : "";
      Examples split = new Run(file, reward).data.examples();
      assertThat(prompts(split.validation()))
          .hasSize(5)
          .doesNotContainAnyElementsOf(prompts(split.training()));
      assertThat(told).doesNotContain("also in the training data");
      var _ = new Run(file, reward, "data.reading", "flat-records unchecked-data");
      assertThat(told).contains("held-out prompts are also in the training data");
      told.setLength(0);
    }
  }

  @Test
  void promptsThatAValidationFileSharesShouldBeCounted() throws IOException {
    Path heldOut = Files.move(records(4, SUM.replace('7', '8')), dir.resolve("b.jsonl"));
    assertThat(
            new Run(records(3, SUM), "exact", "data.validation", heldOut.toString())
                .score("8")
                .answers())
        .isEqualTo(4);
    assertThat(told).contains("3 of 4 held-out prompts");
  }

  @Test
  void repeatsShouldNotNarrowTheInterval() throws IOException {
    TaskScore once = new Run(records(4, SUM), "exact").score("7", "8");
    assertThat(new Run(records(4, SUM, SUM, SUM), "exact").score("7", "8")).isEqualTo(once);
    assertThat(new Run(records(4, SUM, SUM.replace('7', '8')), "exact").score("7")).isEqualTo(once);
  }

  @Test
  void fewerQuestionsShouldBeTheFirstOfMore() throws IOException {
    Run run = new Run(records(60, SUM), "exact");
    Function<Integer, List<String>> asked =
        most ->
            run.marked(most, "7").answers().stream().map(each -> each.question().place()).toList();
    assertThat(asked.apply(7))
        .isEqualTo(asked.apply(16).subList(0, 7))
        .isEqualTo(asked.apply(200).subList(0, 7));
  }

  @Test
  void aFailureShouldNeverRaiseAScore() throws IOException {
    write("my.py", "def f(completions): return [float(c) for c in completions]");
    Run run = new Run(records(8, SUM), "my.py:f");
    TaskScore score = run.score("1", "a", "b", "c");
    assertThat(score.value()).isEqualTo(0.25);
    assertThat(ScoreWarnings.of(score)).singleElement().asString().contains("has failed: 3 of 4");
    assertThat(run.score("-1").value()).isEqualTo(-1);
    assertThatThrownBy(() -> run.score("0", "a")).hasMessageContaining("can be negative");
  }

  @Test
  void theChecksumShouldChangeWithTheCodeAndTheSettings() throws IOException {
    write("my.py", "def f(completions):\n    import helper\n    return helper.marks");
    write("helper.py", "marks = [1]");
    Path file = records(4, SUM);
    Run run = new Run(file, "my.py:f");
    List<Integer> sums = new ArrayList<>(List.of(run.checksumAfterRestart()));
    write("other.py", "");
    assertThat(sums).contains(run.checksumAfterRestart());
    sums.add(new Run(file, "my.py:f", "rewards.weights", "[2]").scoring(9).checksum());
    sums.add(new Run(file, "my.py:f", "evaluation.answer-tokens", "9").scoring(9).checksum());
    for (String name : List.of("my.py", "helper.py")) {
      write(name, Files.readString(dir.resolve(name)) + " * 2");
      sums.add(run.checksumAfterRestart());
    }
    assertThat(sums).doesNotHaveDuplicates();
  }

  @Test
  void aFunctionShouldGetEveryColumnInItsType() throws IOException {
    write(
        "my.py",
        "def f(a, b, c):\n"
            + "    print(a[0], b[0], c[0], type(a[0]).__name__)\n"
            + "    return [1] * len(a)");
    Path table = write("a.csv", "prompt,a,b,c\nx,07,TRUE,\ny,07,TRUE,\n");
    new Run(table, "my.py:f").score("7");
    new Run(table, "my.py:f", "data.reading", "flat-records").score("7");
    new Run(records(2, "{'prompt': '%d', 'a': '7', 'b': null, 'c': [1, 0.5]}"), "my.py:f")
        .score("7");
    assertThat(told).contains("7 True None int", "07 TRUE str", "7 None [1.0, 0.5] str");
    Run lacking = new Run(records(2, SUM), "my.py:f");
    assertThatThrownBy(() -> lacking.score("7")).hasMessageContainingAll("takes a, b, c", "answer");
  }

  @Test
  void aChildProcessShouldFindAFunctionWhateverItsFileIsCalled() throws IOException {
    String code =
        """
        import multiprocessing
        def passes(): pass
        def f(completions):
            child = multiprocessing.get_context("spawn").Process(target=passes)
            child.start()
            child.join()
            return [child.exitcode == 0] * len(completions)
        """;
    write("a/my-marks.py", code);
    write("b/json.py", code);
    write("pack/helper.py", "");
    write("pack/inner/math.py", "from .. import helper\nimport pack.helper\n" + code);
    for (String name : List.of("a/my-marks", "b/json", "pack/inner/math")) {
      assertThat(new Run(records(2, SUM), name + ".py:f").score("7").value())
          .as(name + told)
          .isOne();
    }
  }

  @Test
  void theDataOfVerlShouldWorkAndItsFunctionAfterTheAdvisedChange() throws IOException {
    Path file = records(4, VERL);
    assertThat(new Run(file, "exact").score("7").value()).isOne();
    assertThat(
            new Run(file, "exact", "data.fields", "completion=reward_model.ground_truth")
                .score("7")
                .value())
        .isOne();
    String code =
        """
        def compute_score(data_source, solution_str, ground_truth, extra_info=None):
            return {"score": data_source == "s" and solution_str == ground_truth}
        """;
    write("my.py", code);
    Run refused = new Run(file, "my.py:compute_score");
    String advice =
        String.valueOf(catchThrowable(() -> refused.scoring(9).rehearse(_ -> {})).getMessage());
    write("changed.py", code + advice.substring(advice.indexOf("def ")));
    assertThat(new Run(file, "changed.py:compute_score_trl").score("7", "8").value())
        .isEqualTo(0.5);
  }

  @Test
  void aMistypedFieldAndAnUnusedContextShouldBeNamed() throws IOException {
    Path file = records(4, "{'prompt': 'Who?', 'context': 'It is %d.', 'completion': 'a'}");
    for (String reward : List.of("exact", "")) {
      for (String field : List.of("prompt", "completion", "input", "system")) {
        assertThatThrownBy(() -> new Run(file, reward, "data.fields", field + "=typo"))
            .hasMessageContainingAll("\"typo\"", "\"context\"");
      }
      told.setLength(0);
      assertThat(
              prompts(
                  new Run(file, reward, "data.fields", "input=context").data.examples().training()))
          .hasSize(2);
      assertThat(told).doesNotContain("caution");
      assertThat(prompts(new Run(file, reward).data.examples().training())).hasSize(1);
      assertThat(told).contains("--fields input=context");
    }
  }
}
