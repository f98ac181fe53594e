package org.estafette.cli.train;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.estafette.cli.InProcessCli;
import org.estafette.cli.print.SummaryPrinter;
import org.estafette.format.model.TinyFolders;
import org.estafette.notice.Notices;
import org.estafette.training.config.ConfigWriter;
import org.estafette.training.config.RunConfig;
import org.estafette.training.record.RunFolder;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Each option of {@code train} is kept by a resumed run, or is in the command that resumes it. */
final class ResumedOptionsTest {
  private static final String MODEL = "--model @/base";
  private static final String TABLE = "--data @/table.csv --label y";

  /**
   * The options that the run's configuration keeps. Each row has an example, in which "@" is a
   * folder, and then what else the example needs.
   */
  private static final List<String> KEPT =
      List.of(
          "--data @/tiny.txt",
          "--validation 0.2",
          MODEL,
          "--lora | " + MODEL,
          "--from-scratch | " + MODEL,
          "--rank 4 | " + MODEL,
          "--base @/moved | --init @/base",
          "--base-format q8_0 | --lora " + MODEL,
          "--init @/base",
          "--tokenizer @/base",
          "--lr 0.0123",
          "--batch 3",
          "--context 24",
          "--fields prompt=q,completion=a",
          "--chat-template none",
          "--skip-bad-records",
          "--label y | --data @/table.csv",
          "--ignore a | " + TABLE,
          "--categorical a | " + TABLE,
          "--modality m=a | " + TABLE,
          "--site @/site.json | " + TABLE,
          "--loss noisy-softmax",
          "--score exact",
          "--answer-tokens 99 | --score exact",
          "--reward exact | " + MODEL,
          "--reward-weights 2 | --reward exact " + MODEL,
          "--group 4",
          "--temperature 0.7",
          "--workers 7",
          "--stages 2",
          "--paths 2x2",
          "--regions eu,us",
          "--threads 3",
          "--tokens 999",
          "--epochs 2",
          "--seed 99",
          "--device cpu",
          "--engine java",
          "--set checkpoint.keep=9",
          "--faults @/faults.conf",
          "--invite",
          "--members",
          "--open",
          "--machines",
          "--port 4567",
          "--host 127.0.0.2",
          "--join 127.0.0.1:4567",
          "--keys @/keys");

  private static final List<String> PRINTED =
      List.of("--nodes-only", "--processes", "--standby=2", "--plain", "--json", "--verbose");

  /**
   * The first two are in every printed command, a job resumes by its own line, and no run begins
   * with the others.
   */
  private static final List<String> OTHERS =
      List.of(
          "--resume", "--out", "--job", "--route", "--dry-run", "--explain", "--help", "--version");

  /** The configurations without an example, which most rows share. */
  private static final Map<String, RunConfig> WITHOUT = new HashMap<>();

  @TempDir static Path inputs;
  @TempDir Path dir;

  @BeforeAll
  static void writeInputs() throws IOException {
    TinyRuns.text(inputs);
    TinyFolders.model(inputs.resolve("base"), "");
    TinyFolders.model(inputs.resolve("moved"), "");
    Path table =
        Files.writeString(
            inputs.resolve("table.csv"), "a,b,y\n" + "1,2.5,yes\n3,4.5,no\n".repeat(30));
    Files.writeString(
        inputs.resolve("site.json"),
        InProcessCli.call("data", "columns", "--data", table.toString(), "--label", "y").out());
    Files.copy(
        InProcessCli.ROOT.resolve("conf/faults/kill-worker.conf"), inputs.resolve("faults.conf"));
  }

  private TrainCommand train(String options) {
    TrainCommand train = new TrainCommand();
    new CommandLine(train)
        .parseArgs(
            Stream.concat(
                    Stream.of("--out", dir.toString()),
                    Stream.of(options.split(" ", -1))
                        .filter(word -> !word.isEmpty())
                        .map(word -> word.replace("@", inputs.toString())))
                .toArray(String[]::new));
    return train;
  }

  private RunConfig config(String options) throws IOException {
    return train(options).setUp(_ -> {}).run().config();
  }

  @Test
  void everyOptionShouldBeDecided() {
    assertThat(new CommandLine(new TrainCommand()).getCommandSpec().options())
        .extracting(CommandLine.Model.OptionSpec::longestName)
        .as("a new option sets a key and gets a row in KEPT, or belongs in TrainCommand.repeated")
        .containsExactlyInAnyOrderElementsOf(
            Stream.of(KEPT, PRINTED, OTHERS)
                .flatMap(List::stream)
                .map(row -> row.split("[ =]", 2)[0])
                .toList());
  }

  @ParameterizedTest
  @FieldSource("KEPT")
  void theRunsFolderShouldKeep(String row) throws IOException {
    String needs = row.replaceFirst("[^|]*\\|?", "");
    if (!WITHOUT.containsKey(needs)) {
      WITHOUT.put(needs, config(needs));
    }
    RunConfig begun = config(row.replace("|", ""));
    RunFolder.createAt(dir).writeConfig(ConfigWriter.render(begun));

    assertThat(values(config("--resume")))
        .containsExactlyInAnyOrderEntriesOf(values(begun))
        .isNotEqualTo(values(WITHOUT.get(needs)));
  }

  private static Map<String, ConfigValue> values(RunConfig config) {
    return config
        .source()
        .getConfig("estafette")
        .withoutPath("model.digest") // A new run records it only when its model is open.
        .entrySet()
        .stream()
        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
  }

  @ParameterizedTest
  @FieldSource("PRINTED")
  @ValueSource(strings = {"--set=cluster.host=127.0.0.1", "-- python3 train.py --plain"})
  void thePrintedCommandShouldRepeat(String option) throws IOException {
    assertThat(train("--seed 1 " + option).repeated(config(option)))
        .containsExactly(option.split(" ", -1));
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void aShellShouldReadThePrintedCommandAsItWasTyped() throws Exception {
    List<String> words = List.of("--", "python3", "-c", "print('a b'); \"$HOME\"", "", "*", "it's");
    String arguments = SummaryPrinter.resumeArguments(new RunFolder(Path.of("my run (2)")), words);

    Process shell = new ProcessBuilder("sh", "-c", "printf '%s\\n' " + arguments).start();

    assertThat(shell.inputReader().lines().toList())
        .startsWith("train", "--resume", "--out", "my run (2)")
        .endsWith(words.toArray(String[]::new));
  }

  @Test
  void aKilledRunShouldKeepNodesOnlyAndNameWhatItGoesWithout() throws IOException {
    RunFolder folder = RunFolder.createAt(dir);
    folder.writeConfig("");
    train("--nodes-only --processes --standby").launch().write(folder);
    List<String> screen = new ArrayList<>();

    TrainCommand bare = train("--resume");
    bare.setUp(Notices.asLines(screen::add));
    TrainCommand local = train("--resume --nodes-only=false --processes --standby=2");
    local.setUp(Notices.asLines(screen::add));

    assertThat(bare.launch().nodesOnly()).isTrue();
    assertThat(local.launch().nodesOnly()).isFalse();
    assertThat(screen)
        .satisfiesExactly(
            line -> assertThat(line).contains("keeps --nodes-only"),
            line -> assertThat(line).contains("without --processes --standby=1"));
  }

  @Test
  void aResumeShouldBeAbleToReplaceAValueThatIsRefused() throws IOException {
    RunFolder.createAt(dir).writeConfig("estafette.checkpoint.keep = -1");
    assertThat(config("--resume --set checkpoint.keep=3").number("checkpoint.keep")).isEqualTo(3);
  }
}
