package org.estafette.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.estafette.Estafette;
import org.estafette.Training;
import org.estafette.TrainingConfig;
import org.estafette.format.model.PretrainedModelsTest;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.Releases;
import org.estafette.training.config.RunConfig;
import org.estafette.training.migration.FolderFormat;
import org.estafette.training.process.Python;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Run folders of releases, whose settings were chosen by tuning, go on as they began. */
@Tag("system")
final class ReleasedTunedRunsTest {
  private static final Path RELEASED = Releases.FOLDER;
  private static final Path SEVENTH = RELEASED.resolve("dd2dad461");

  @TempDir Path dir;

  @ParameterizedTest
  @ValueSource(strings = {"tuned", "lora"})
  void shouldResumeWithItsSettingsAfterItsFilesHaveMoved(String name) throws Exception {
    Path run = copy(RELEASED.resolve("1e0611e0").resolve(name));
    JsonNode before = new ObjectMapper().readTree(run.resolve("summary.json").toFile());
    RunConfig began = ConfigReader.recorded(run.resolve("config.conf"));
    long tokens = before.get("tokens").asLong() + 640;
    List<String> command = new ArrayList<>(List.of("train", "--resume", "--out", run.toString()));
    command.addAll(List.of("--plain", "--tokens", Long.toString(tokens)));
    command.addAll(List.of("--data", RELEASED.resolve("d8cf15c/run-folders/text.txt").toString()));
    command.addAll(List.of("--set", "data.cache=" + dir.resolve("cache")));
    if (name.equals("lora")) {
      command.addAll(List.of("--base", PretrainedModelsTest.folder("stories260K").toString()));
    }
    InProcessCli.Result resumed = InProcessCli.call(command.toArray(String[]::new));
    assertThat(resumed.status()).as(resumed.err()).isZero();

    JsonNode after = new ObjectMapper().readTree(run.resolve("summary.json").toFile());
    assertThat(after.get("tokens").asLong()).isGreaterThanOrEqualTo(tokens);
    assertThat(after.get("validation_loss").asDouble())
        .isLessThan(before.get("validation_loss").asDouble() + 0.1);
    RunConfig now = ConfigReader.recorded(run.resolve("config.conf"));
    for (String key : List.of("inner", "outer", "local-steps", "exchange", "data.reading")) {
      assertThat(now.source().getAnyRef("estafette." + key))
          .isEqualTo(began.source().getAnyRef("estafette." + key));
    }
  }

  @ParameterizedTest
  @CsvSource({"rewards, problems.jsonl", "peers, stories.txt"})
  void shouldGoOnIntoASecondEpoch(String name, String data) throws Exception {
    Path release = RELEASED.resolve("4dc0e19d");
    Path run = copy(release.resolve(name));
    JsonNode before = new ObjectMapper().readTree(run.resolve("summary.json").toFile());
    List<String> command = new ArrayList<>(List.of("train", "--resume", "--out", run.toString()));
    command.addAll(List.of("--plain", "--epochs", "1.1"));
    command.addAll(List.of("--data", release.resolve(data).toString()));
    command.addAll(List.of("--base", PretrainedModelsTest.folder("stories260K").toString()));
    command.addAll(List.of("--set", "data.cache=" + dir.resolve("cache")));
    if (name.equals("rewards")) {
      Path function = Files.copy(release.resolve("subjects.py"), dir.resolve("subjects.py"));
      command.addAll(List.of("--reward", function + ":short"));
    }
    InProcessCli.Result resumed = InProcessCli.call(command.toArray(String[]::new));
    assertThat(resumed.status()).as(resumed.err()).isZero();
    assertThat(resumed.out()).contains("resumed from");

    JsonNode after = new ObjectMapper().readTree(run.resolve("summary.json").toFile());
    assertThat(after.get("tokens").asLong()).isGreaterThan(before.get("tokens").asLong());
  }

  @ParameterizedTest
  @CsvSource({"crowd, --tokens, 31000", "lora, --epochs, 1.05"})
  void shouldGoOnWithItsWayOfMergingAndReading(String name, String option, String length)
      throws Exception {
    resumeRunOfSixthRelease(name, option, length);
  }

  @Tag("nightly")
  @ParameterizedTest
  @CsvSource({"job, --tokens, 21000", "sweep, --epochs, 1.05"})
  void aJobAndARelayShouldGoOnInTheSameWay(String name, String option, String length)
      throws Exception {
    resumeRunOfSixthRelease(name, option, length);
  }

  private void resumeRunOfSixthRelease(String name, String option, String length) throws Exception {
    Path release = RELEASED.resolve("61a5adb46");
    List<String> options = new ArrayList<>(List.of(option, length));
    options.addAll(List.of("--data", release.resolve("text.txt").toString()));
    if (name.equals("lora")) {
      options.addAll(List.of("--base", PretrainedModelsTest.folder("stories260K").toString()));
    }
    resume(release.resolve(name), options);
  }

  @ParameterizedTest
  @ValueSource(strings = {"scheduled", "all-reduce"})
  void aCompressedRunShouldGoOnWithItsCodec(String name) throws Exception {
    String text = SEVENTH.resolve("text.txt").toString();
    resume(SEVENTH.resolve(name), List.of("--tokens", "28000", "--data", text), "exchange");
  }

  @Test
  void aStreamedRunShouldGoOnWithItsSourcesAndTheirWeights() throws Exception {
    List<String> options = new ArrayList<>(List.of("--tokens", "14000"));
    options.addAll(List.of("--data", SEVENTH.resolve("text.txt").toString()));
    options.addAll(List.of("--data", SEVENTH.resolve("stories.txt").toString()));
    options.addAll(List.of("--set", "data.tokenizer=" + SEVENTH.resolve("shape")));
    resume(SEVENTH.resolve("streamed"), options, "data.stream", "data.weights");
  }

  @Test
  void aRunThatChoseItsCodecByItsBitsShouldGoOnWithIt() throws Exception {
    String text = SEVENTH.resolve("text.txt").toString();
    resume(RELEASED.resolve("ecd038d0c/named"), List.of("--tokens", "22000", "--data", text));

    assertThat(dir.resolve("run/config.conf")).content().startsWith(FolderFormat.HEAD);
    assertThat(ConfigReader.recorded(dir.resolve("run/config.conf")).exchange().codec().name())
        .isEqualTo("8-bit");
  }

  @Test
  void aTableShouldGoOnInTheLibrary() throws Exception {
    Path run = copy(RELEASED.resolve("281805e0/table"));

    TrainingConfig config =
        TrainingConfig.resume(run)
            .set("data.path", RELEASED.resolve("281805e0/clinic.csv"))
            .set("data.cache", dir.resolve("cache"))
            .set("tokens", 17000);
    try (Training training = Estafette.train(config)) {
      var _ = training.await();
    }

    JsonNode after = new ObjectMapper().readTree(run.resolve("summary.json").toFile());
    assertThat(after.get("tokens").asLong()).isGreaterThanOrEqualTo(17000);
    assertThat(run.resolve("config.conf")).content().startsWith(FolderFormat.HEAD);
  }

  @Test
  @Tag("nightly")
  void aBranchShouldBeUpgradedAndLeaveItsRunAsItWas() throws Exception {
    Path run = copy(RELEASED.resolve("ecd038d0c/named"));
    Path branch = dir.resolve("branch");

    InProcessCli.Result resumed =
        InProcessCli.call(
            "train",
            "--resume",
            run.resolve("checkpoints/version-00000044").toString(),
            "--out=" + branch,
            "--tokens=22000",
            "--data=" + SEVENTH.resolve("text.txt"));

    assertThat(resumed.status()).as(resumed.err()).isZero();
    assertThat(branch.resolve("config.conf")).content().startsWith(FolderFormat.HEAD);
    assertThat(run.resolve("config.conf"))
        .hasSameBinaryContentAs(RELEASED.resolve("ecd038d0c/named/config.conf"));
  }

  @Test
  @Tag("nightly")
  void aScoredRunShouldGoOnWithoutTheMarksOfItsAnswers() throws Exception {
    Path release = RELEASED.resolve("4bfdb558");
    List<String> options = new ArrayList<>(List.of("--epochs", "1.2"));
    options.addAll(List.of("--data", release.resolve("orders.jsonl").toString()));
    options.addAll(List.of("--data", release.resolve("sums.jsonl").toString()));
    options.addAll(List.of("--base", PretrainedModelsTest.folder("stories260K").toString()));

    resume(release.resolve("scored"), options, "evaluation.score");
  }

  @Test
  @Tag("acceptance")
  void aScriptShouldGoOnFromItsModel() throws Exception {
    List<String> options = new ArrayList<>(List.of("--tokens", "6400", "--"));
    options.addAll(Python.command("numpy", SEVENTH.resolve("line.py")));
    resume(SEVENTH.resolve("script"), options);
  }

  /**
   * Verifies a copy of the folder, and trains it on.
   *
   * @param keptKeys must keep their values, like those for merging and reading
   */
  private void resume(Path folder, List<String> options, String... keptKeys) throws Exception {
    Path run = copy(folder);
    JsonNode before = new ObjectMapper().readTree(run.resolve("summary.json").toFile());
    RunConfig began = ConfigReader.recorded(run.resolve("config.conf"));
    InProcessCli.Result verified = InProcessCli.call("checkpoint", "verify", run.toString());
    assertThat(verified.status()).as(verified.err()).isZero();

    List<String> command = new ArrayList<>(List.of("train", "--resume", "--out", run.toString()));
    command.addAll(List.of("--plain", "--set", "data.cache=" + dir.resolve("cache")));
    command.addAll(options);
    InProcessCli.Result resumed = InProcessCli.call(command.toArray(String[]::new));
    assertThat(resumed.status()).as(resumed.err()).isZero();
    assertThat(resumed.out()).contains("resumed from");

    JsonNode after = new ObjectMapper().readTree(run.resolve("summary.json").toFile());
    assertThat(after.get("tokens").asLong()).isGreaterThan(before.get("tokens").asLong());
    assertThat(after.get("validation_loss").asDouble())
        .isLessThan(before.get("validation_loss").asDouble() + 0.1);
    RunConfig now = ConfigReader.recorded(run.resolve("config.conf"));
    List<String> keys = new ArrayList<>(List.of("outer", "topology", "relay", "data.reading"));
    keys.addAll(List.of(keptKeys));
    for (String key : keys) {
      assertThat(now.source().getAnyRef("estafette." + key))
          .isEqualTo(began.source().getAnyRef("estafette." + key));
    }
  }

  /** Resuming writes into a folder. */
  private Path copy(Path folder) throws Exception {
    Path copy = dir.resolve("run");
    try (Stream<Path> all = Files.walk(folder)) {
      for (Path from : all.toList()) {
        Files.copy(from, copy.resolve(folder.relativize(from).toString()));
      }
    }
    return copy;
  }
}
