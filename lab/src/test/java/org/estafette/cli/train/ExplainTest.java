package org.estafette.cli.train;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.estafette.TrainingConfig;
import org.estafette.TrainingConfigs;
import org.estafette.actor.session.OpenedRun;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.cli.InProcessCli;
import org.estafette.format.model.FileDigests;
import org.estafette.format.model.TinyFolders;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.ConfigWriter;
import org.estafette.training.config.RunConfig;
import org.estafette.training.record.RunFolder;
import org.estafette.training.run.RunInputs;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Where settings come from, as {@code --explain}, a run's folder and a program have it. */
final class ExplainTest {
  private static final String LORA = "--model @base --lora --data @chats.jsonl";
  private static final String BY_WIDTH =
      "adapters get 0.35 / width, at most 0.003, and this model's width is 256";

  @TempDir Path dir;

  @BeforeEach
  void writeInputs() throws IOException {
    TinyFolders.model(dir.resolve("base"), "'hidden_size': 256");
    records("chats.jsonl", "{'prompt': 'Tom had #.', 'completion': 'A ball.'}");
    records("pairs.jsonl", "{'prompt': 'Tom had #.', 'chosen': 'A ball.', 'rejected': 'No.'}");
  }

  private void records(String name, String form) throws IOException {
    Files.write(
        dir.resolve(name),
        IntStream.range(0, 40)
            .mapToObj(i -> form.replace("#", "" + i).replace('\'', '"'))
            .toList());
  }

  private String[] words(String line) {
    return Stream.of((line + " --device cpu --out @run --set data.cache=@cache").split(" "))
        .map(word -> word.replace("@", dir + "/"))
        .toArray(String[]::new);
  }

  private String explain(String line) {
    InProcessCli.Result result = InProcessCli.call(words("train " + line));
    assertThat(result.status()).as(result.err()).isZero();
    return result.out();
  }

  private OpenedRun train(String line) throws IOException {
    return CommandLine.populateCommand(new TrainCommand(), words(line)).setUp(_ -> {}).run();
  }

  private static RunConfig withData(OpenedRun run) throws IOException {
    try (RunInputs inputs = run.openInputs(ReadProgress.NONE, _ -> {})) {
      return inputs.plan().config();
    }
  }

  private RunConfig program(TrainingConfig config, String data) throws IOException {
    return withData(
        TrainingConfigs.open(
            config
                .set("data.path", dir.resolve(data))
                .set("device", "cpu")
                .set("data.cache", dir + "/cache")));
  }

  @Test
  void aChosenRateShouldNameItsRuleAndEachFactor() {
    assertThat(
            explain(
                LORA
                    + " --workers 4 --set strategy=gossip --set topology.kind=ring --explain"
                    + " inner.rate"))
        .containsSubsequence(
            "inner.rate = 0.0028",
            "from      a rule",
            "why       2 times the usual rate, because neighbours",
            "replaces  0.0014 from a rule: " + BY_WIDTH);
    assertThat(dir.resolve("run")).doesNotExist();
  }

  @Test
  void anOptionShouldNameWhatItReplacesAndTheMachinesChoiceShouldNotLookTyped() throws IOException {
    Files.writeString(dir.resolve("my.conf"), "estafette.inner.rate = 0.5");
    assertThat(explain("@my.conf " + LORA + " --lr 2e-4 --explain inner.rate --explain workers"))
        .containsSubsequence(
            "inner.rate = 0.0002", "the command line (--lr)", "0.5 from the file", "my.conf: 1")
        .containsPattern("workers.count = 1\\s+from +a rule\\s+why");
  }

  @Test
  void aResumedRunShouldKeepTheReasonsThatItBeganWith() throws IOException {
    RunFolder folder = RunFolder.createAt(dir.resolve("first"));
    folder.writeConfig(ConfigWriter.render(withData(train(LORA))));
    String rewritten = ConfigWriter.render(ConfigReader.recorded(folder.config()));
    RunFolder.createAt(dir.resolve("run")).writeConfig(rewritten);
    assertThat(rewritten).containsOnlyOnce(BY_WIDTH);
    assertThat(explain("--resume --explain inner.rate"))
        .containsSubsequence("0.0014", "the run's saved settings", BY_WIDTH);
    assertThat(ConfigWriter.render(ConfigReader.read(folder.config(), Map.of())))
        .as("a copy repeats the run")
        .containsOnlyOnce(BY_WIDTH);
  }

  @Test
  void anUnknownKeyShouldBeRefusedWithTheNearestOne() {
    InProcessCli.Result result = InProcessCli.call("train", "--explain", "inner.rat");
    assertThat(result.status()).isEqualTo(2);
    assertThat(result.err()).contains("--explain", "inner.rate");
  }

  @Test
  void openingTheDataAgainShouldNotApplyAFactorTwice() throws IOException {
    OpenedRun run = train("--model @base --lora --data @pairs.jsonl");
    double first = withData(run).inner().rate();
    assertThat(withData(run).inner().rate()).isEqualTo(first).isLessThan(0.0014);
  }

  @Test
  void aProgramShouldGetWhatTheCommandLineGets() throws IOException {
    Files.writeString(dir.resolve("table.csv"), "a,y\n" + "1,yes\n3,no\n".repeat(30));
    TrainingConfig lora = TrainingConfig.defaults().model(dir.resolve("base")).lora();
    assertThat(program(lora, "chats.jsonl").source()).isEqualTo(withData(train(LORA)).source());
    assertThat(program(TrainingConfig.defaults().label("y"), "table.csv").source())
        .isEqualTo(withData(train("--data @table.csv --label y")).source());
    assertThatThrownBy(() -> program(TrainingConfig.defaults().lora(), "chats.jsonl"))
        .hasMessageContaining("model(...)");
  }

  @Test
  void aProgramsPreferencesShouldRecordTheReferenceAdapter() throws IOException {
    TinyFolders.model(dir.resolve("small/base"), "");
    Path adapter =
        TinyFolders.adapter(
            dir.resolve("small/adapter"),
            "'target_modules': ['q_proj']",
            TinyFolders.queries(2, 0, 1));
    RunConfig config = program(TrainingConfig.defaults().model(adapter).lora(), "pairs.jsonl");
    assertThat(config.loss().adapterDigest()).isEqualTo(FileDigests.ofModel(adapter).text());
  }

  @Test
  void aSecretShouldStayHiddenAndAnOptionsOtherSpellingShouldBeNamed() {
    RunConfig config =
        ConfigReader.read(
            null,
            Map.of("strategy-options.password", "opensesame", "inner.options.momentum", "0.5"));
    assertThat(SettingNotes.explain(config, List.of("strategy-options", "inner.momentum")))
        .contains("(hidden)", "yields to inner.options.momentum = 0.5")
        .doesNotContain("opensesame");
  }
}
