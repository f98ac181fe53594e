package org.estafette.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands as people type them, right or wrong. */
@Tag("system")
final class TypedCommandsTest {
  private static final ObjectMapper JSON = new ObjectMapper();

  @TempDir static Path dir;
  private static Path text = Path.of("");
  private static Path run = Path.of("");

  @BeforeAll
  static void train() throws Exception {
    text = TinyRuns.text(dir);
    run = dir.resolve("run");
    InProcessCli.Result r = call(tiny("train", "--out", run.toString(), "--tokens", "1.28k"));
    assertThat(r.status()).as(r.err()).isZero();
  }

  private static InProcessCli.Result call(String... command) throws Exception {
    return InProcessCli.call(dir, command);
  }

  private static String[] tiny(String... args) {
    List<String> all = new ArrayList<>(List.of(args[0], "--plain"));
    TinyRuns.settings(text)
        .forEach((k, v) -> {
          if (!k.equals("tokens")) {
            all.addAll(List.of("--set", k + "=" + v));
          }
        });
    all.addAll(List.of("--set", "run.folder=" + dir.resolve("runs")));
    all.addAll(List.of(args).subList(1, args.length));
    return all.toArray(String[]::new);
  }

  private static JsonNode summary() throws Exception {
    return JSON.readTree(run.resolve("summary.json").toFile());
  }

  /** "Begins anew" is for a server that takes over where nothing was saved. */
  @Test
  void theFirstServerOfARunShouldJustBegin() throws Exception {
    assertThat(Files.readString(run.resolve("metrics.jsonl")))
        .contains("server of epoch 1 begins\"")
        .doesNotContain("anew");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "train --tokens many | (expected a whole number, for example 4000000, 4e6 or 4M)",
        "train --tokns 5 | Unknown option",
        "train --workers | Missing required parameter",
        "evaluate run --batches -1 | --batches -1 (expected >= 1)",
        "generate run --tokens -5 | --tokens -5 (expected >= 0)",
        "generate run --temperature -0.5 | --temperature -0.5 (expected >= 0)",
        "node --join 127.0.0.1:1 --workers 0 | --workers 0 (expected >= 1)",
        "train nope.conf | configuration nope.conf does not exist",
        "train src/test/java | to train on it as data: --data src/test/java",
        "train --set workers.sped=[1] | did you mean workers.speeds?",
      })
  void aMistakeShouldBeNamedInTwoLinesAtMost(String command, String expected) throws Exception {
    InProcessCli.Result r = call(command.split(" "));
    assertThat(r.status()).as(r.err()).isEqualTo(2);
    assertThat(r.err()).startsWith("estafette: ").contains(expected);
    assertThat(r.err().lines()).hasSizeLessThanOrEqualTo(2);
  }

  @Test
  void aTextInPlaceOfAConfigurationShouldBeRecognised() throws Exception {
    InProcessCli.Result r = call("train", text.toString());
    assertThat(r.status()).isEqualTo(2);
    assertThat(r.err()).contains("to train on it as data: --data " + text);
  }

  /** The last tenth of this text is what the model was trained on, the rest is noise. */
  @Test
  void otherDataShouldBeMeasuredAsAWhole() throws Exception {
    String known = Files.readString(text);
    Path other =
        Files.writeString(dir.resolve("other.txt"), "@".repeat(known.length() * 9) + known);
    double own = loss();
    assertThat(loss("--data", text.toString())).isEqualTo(own);
    assertThat(loss("--data", other.toString())).isGreaterThan(own + 1);
  }

  private static double loss(String... more) throws Exception {
    List<String> all = new ArrayList<>(List.of("evaluate", run.toString(), "--json"));
    all.addAll(List.of(more));
    InProcessCli.Result r = call(all.toArray(String[]::new));
    assertThat(r.status()).as(r.err()).isZero();
    return JSON.readTree(r.out()).get("validation_loss").asDouble();
  }

  @Test
  void aRunShouldContinueWithOtherWorkersAndAFailedStartShouldChangeNothing() throws Exception {
    Path config = run.resolve("config.conf");
    String before = Files.readString(config);
    String[] resume = {"train", "--plain", "--resume", "--out", run.toString(), "--tokens", "3e3"};
    List<String> wrong = new ArrayList<>(List.of(resume));
    wrong.addAll(List.of("--set", "model.gpt.width=24"));
    assertThat(call(wrong.toArray(String[]::new)).status()).isEqualTo(4);
    assertThat(config).hasContent(before);
    List<String> more = new ArrayList<>(List.of(resume));
    more.addAll(List.of("--workers", "3"));
    InProcessCli.Result r = call(more.toArray(String[]::new));
    assertThat(r.status()).as(r.err()).isZero();
    assertThat(summary().get("tokens").asLong()).isGreaterThanOrEqualTo(3000);
    assertThat(Files.readString(config)).contains("count=3");
  }

  @Test
  void aRunWithoutACheckpointShouldSayHowToContinue() throws Exception {
    Path empty = Files.createDirectories(dir.resolve("empty"));
    Files.copy(run.resolve("config.conf"), empty.resolve("config.conf"));
    InProcessCli.Result r = call("train", "--resume", "--out", empty.toString());
    assertThat(r.status()).isEqualTo(4);
    assertThat(r.err())
        .contains("empty has no checkpoint yet")
        .contains("estafette train " + empty.resolve("config.conf"));
  }

  /** It would run forever: no push is accepted, and only accepted ones use up the budget. */
  @ParameterizedTest
  @ValueSource(strings = {"train", "simulate"})
  void aRunWhoseWorkersAllDivergeShouldEndAndSayWhy(String command) throws Exception {
    // The run gives up after ten seconds; slow workers leave that time to other tests.
    InProcessCli.Result r =
        call(
            tiny(
                command,
                "--set",
                "workers.speeds=[0.2,0.2]",
                "--set",
                "inner.rate=1e9",
                "--set",
                "inner.clip=0",
                "--tokens",
                "1M"));
    assertThat(r.status()).as(r.err()).isEqualTo(7);
    assertThat(r.err())
        .contains("rounds of all workers diverged")
        .contains("lower the learning rate (--lr)");
  }
}
