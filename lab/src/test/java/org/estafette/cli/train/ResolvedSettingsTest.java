package org.estafette.cli.train;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.estafette.TrainingConfig;
import org.estafette.TrainingConfigs;
import org.estafette.actor.session.OpenedRun;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.cli.InProcessCli;
import org.estafette.cli.options.TypedValues;
import org.estafette.format.model.TinyFolders;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.ConfigWriter;
import org.estafette.training.config.NodeSettings;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.rule.Tuning;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.run.RunInputs;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/**
 * Holds what command lines resolve to, on the two cores that Maven gives a test. The first lines of
 * resolved.txt explain its form. No run is started.
 */
@EnabledOnOs(value = OS.LINUX, disabledReason = "paths and the choice of workers differ elsewhere")
final class ResolvedSettingsTest {
  private static final Path RECORDED = Path.of("src/test/resources/settings/resolved.txt");
  private static final int LONGEST_VALUE = 70;

  @TempDir Path dir;
  private final List<String> lines = new ArrayList<>();
  private @Nullable RunConfig begun;

  @BeforeEach
  void writeInputs() throws IOException {
    Files.writeString(dir.resolve("text.txt"), "Tom had a red ball, and Ann a cat.\n".repeat(600));
    records("chats", "'completion': 'A red ball.'");
    records("long", "'completion': '" + "A red ball. ".repeat(14) + "'");
    records("pairs", "'chosen': 'A red ball.', 'rejected': 'No.'");
    Path table =
        Files.writeString(
            dir.resolve("table.csv"), "a,b,y\n" + "1,2.5,yes\n3,4.5,no\n".repeat(400));
    Files.writeString(
        dir.resolve("site.json"),
        InProcessCli.call("data", "columns", "--data", table.toString(), "--label", "y").out());
    TinyFolders.model(dir.resolve("base"), "");
    TinyFolders.model(dir.resolve("moved"), "");
    TinyFolders.model(dir.resolve("wide"), "'hidden_size': 320, 'max_position_embeddings': 1024");
    TinyFolders.adapter(
        dir.resolve("adapter"), "'target_modules': ['q_proj']", TinyFolders.queries(2, 0, 1));
    conf("plain", "inner.rate = 0.005, model.context = 16");
    conf("tuned", "tuning = on, exchange.codec = auto, local-steps.count = 1");
    conf("muon", "tuning = on, inner.optimizer = muon, model.batch = 4");
    conf("epochs", "epochs = 2");
  }

  private void records(String name, String answer) throws IOException {
    Files.write(
        dir.resolve(name + ".jsonl"),
        IntStream.range(0, 40)
            .mapToObj(i -> ("{'prompt': 'Tom had " + i + ".', " + answer + "}").replace('\'', '"'))
            .toList());
  }

  private void conf(String name, String keys) throws IOException {
    Files.writeString(dir.resolve(name + ".conf"), "estafette { " + keys + " }");
  }

  @Test
  void commandLinesShouldResolveAsRecorded() throws IOException {
    for (String line : Files.readAllLines(RECORDED)) {
      if (!line.startsWith("  ")) {
        lines.add(line);
      }
      if (line.startsWith("$ ")) {
        try {
          resolve(List.of(line.substring(2).replace("@", dir + "/").split(" ", -1)));
        } catch (ConfigException | IOException e) {
          add("refused: " + e.getMessage());
        }
      }
    }
    assertThat(Files.write(Path.of("target/resolved.txt"), lines))
        .hasSameTextualContentAs(RECORDED);
  }

  private void resolve(List<String> words) throws IOException {
    List<String> options = new ArrayList<>(words.subList(1, words.size()));
    if (words.getFirst().equals("node")) {
      String sent = ConfigWriter.renderForNodes(Objects.requireNonNull(begun));
      RunConfig node =
          NodeSettings.resolve(
              ConfigReader.sent(sent), ConfigReader.set(TypedValues.parse(options)), this::add);
      show(node, begun.source());
      return;
    }
    boolean resumes = options.contains("--resume");
    Config before = ConfigReader.reference();
    if (resumes) {
      before = Objects.requireNonNull(begun).source();
      Files.createDirectories(dir.resolve("run/checkpoints"));
      Files.writeString(dir.resolve("run/config.conf"), ConfigWriter.render(begun));
    }
    OpenedRun run = open(words.getFirst(), options, resumes);
    try (RunInputs inputs = run.openInputs(ReadProgress.NONE, this::add)) {
      show(inputs.plan().config(), before);
      begun = resumes ? begun : inputs.plan().config();
    }
  }

  private OpenedRun open(String command, List<String> options, boolean resumes) throws IOException {
    Path folder = dir.resolve(resumes ? "run" : "new");
    List<String> machine = List.of("device=cpu", "data.cache=" + dir.resolve("cache"));
    if (command.equals("program")) {
      options.remove("--resume");
      options.addAll(machine);
      TrainingConfig config =
          resumes
              ? TrainingConfig.resume(folder)
              : options.getFirst().endsWith(".conf")
                  ? TrainingConfig.read(Path.of(options.removeFirst()))
                  : TrainingConfig.defaults();
      for (Map.Entry<String, String> e : TypedValues.parse(options).entrySet()) {
        config = config.set(e.getKey(), e.getValue());
      }
      return TrainingConfigs.open(config);
    }
    machine.forEach(setting -> options.add("--set=" + setting));
    options.add("--out=" + folder);
    TrainCommand train =
        CommandLine.populateCommand(new TrainCommand(), options.toArray(String[]::new));

    OpenedRun run =
        command.equals("simulate")
            ? FolderChoice.open(train.options)
            : train.setUp(this::add).run();
    SettingNotes.of(train.options, run.config()).forEach(this::add);
    return run;
  }

  private void show(RunConfig config, Config before) {
    Config now = ConfigFactory.parseString(ConfigWriter.render(config)).getConfig("estafette");
    Config former = before.getConfig("estafette");
    now.entrySet().stream()
        .filter(e -> !List.of("device", "data.cache").contains(e.getKey()))
        .filter(
            e -> !former.hasPath(e.getKey()) || !former.getValue(e.getKey()).equals(e.getValue()))
        .map(
            e -> e.getKey() + " = " + shortened(e.getValue().render(ConfigRenderOptions.concise())))
        .sorted()
        .forEach(this::add);
    add("listed as chosen: " + keys(Tuning.choices(config.settings()).stream()));
    Tuning.unusualChoices(config.settings()).forEach(choice -> add("unusual: " + choice));
  }

  private static String keys(Stream<?> choices) {
    return choices
        .map(choice -> choice.toString().split(" ", 2)[0])
        .collect(Collectors.joining(" "));
  }

  private String shortened(String value) {
    String text = value.replace(dir + "/", "@");
    return text.length() > LONGEST_VALUE ? "text with the hash " + text.hashCode() : text;
  }

  private void add(Object line) {
    lines.add("  " + line.toString().replace(dir + "/", "@").replace('\n', ' ').strip());
  }
}
