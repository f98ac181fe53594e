package org.estafette.cli.train;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.estafette.TrainingConfig;
import org.estafette.TrainingConfigs;
import org.estafette.actor.session.OpenedRun;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Random settings give the same run from a file, from the command line and from the library. */
final class OneMeaningTest {
  private static final int RUNS = 40;

  /** Keys that rules look at, each with its values. Some values are the defaults. */
  private static final List<String> KEYS =
      List.of(
          "recipe adaptive adaptive async-local-sgd diloco relay-sgd gossip",
          "tuning on off auto",
          "strategy async sync relay gossip",
          "tokens 9000 2000000",
          "epochs 2 off",
          "workers.count 1 3 16",
          "inner.rate 0.003 0.01",
          "inner.optimizer adamw muon sgd",
          "inner.state keep reset",
          "local-steps.count 1 20 auto",
          "local-steps.schedule fixed by-cost",
          "local-steps.dynamic true false",
          "local-steps.share 0.3 0.1",
          "outer.rule sgd nesterov fedbuff",
          "outer.rate 1 0.5",
          "outer.momentum 0.9",
          "outer.weight by-speed 0.5",
          "staleness.max 4",
          "relay.form mix model",
          "relay.mix 0.3",
          "topology.kind ring chain",
          "exchange.codec auto none 8-bit",
          "model.batch 2 8",
          "model.context 16 128",
          "model.gpt.width 32 512",
          "model.fine-tuning true",
          "checkpoint.keep 3 1",
          "cluster.host 127.0.0.1",
          "channel.mtu 65504");

  private static final Map<String, String> OPTIONS =
      Map.of(
          "inner.rate",
          "--lr",
          "model.batch",
          "--batch",
          "model.context",
          "--context",
          "workers.count",
          "--workers",
          "tokens",
          "--tokens");

  private interface Way {
    OpenedRun open() throws IOException;
  }

  /** The resolved values, the notes and the keys that count as set; or that the run is refused. */
  private static Object outcome(Way way, Map<String, String> settings) throws IOException {
    try {
      RunConfig run = way.open().config();
      return List.of(
          run.source().root().unwrapped(),
          run.notes(),
          settings.keySet().stream().filter(run::isSet).toList());
    } catch (ConfigException e) {
      return "refused";
    }
  }

  @TempDir Path dir;

  @Test
  void aValueShouldMeanTheSameWhereverItWasWritten() throws IOException {
    Path text = Files.writeString(dir.resolve("text.txt"), "Tom had a red ball.\n".repeat(900));
    SplittableRandom random = new SplittableRandom(1);
    int accepted = 0;
    for (int run = 0; run < RUNS; run++) {
      Map<String, String> settings = new LinkedHashMap<>();
      settings.put("data.path", '"' + text.toString().replace('\\', '/') + '"');
      settings.put("device", "cpu");
      for (int keys = random.nextInt(1, 7); keys > 0; keys--) {
        String[] key = KEYS.get(random.nextInt(KEYS.size())).split(" ", -1);
        settings.put(key[0], key[random.nextInt(1, key.length)]);
      }
      accepted += compare(settings) ? 1 : 0;
    }
    assertThat(accepted).isGreaterThan(RUNS / 2);
  }

  /** Returns whether the settings make a run. */
  private boolean compare(Map<String, String> settings) throws IOException {
    Path file =
        Files.write(
            dir.resolve("run.conf"),
            settings.entrySet().stream()
                .map(e -> "estafette." + e.getKey() + " = " + e.getValue())
                .toList());
    TrainingConfig program = TrainingConfig.defaults();
    for (Map.Entry<String, String> e : settings.entrySet()) {
      program = program.set(e.getKey(), e.getValue());
    }
    TrainingConfig library = program;
    Object expected = outcome(() -> train(Stream.of(file.toString())), settings);
    for (Way way :
        List.<Way>of(
            () -> train(words(settings, Map.of())),
            () -> train(words(settings, OPTIONS)),
            () -> TrainingConfigs.open(library))) {
      assertThat(outcome(way, settings)).as("%s", settings).isEqualTo(expected);
    }
    return !expected.equals("refused");
  }

  private static Stream<String> words(Map<String, String> settings, Map<String, String> options) {
    return settings.entrySet().stream()
        .map(e -> options.getOrDefault(e.getKey(), "--set=" + e.getKey()) + "=" + e.getValue());
  }

  private static OpenedRun train(Stream<String> words) throws IOException {
    return CommandLine.populateCommand(new TrainCommand(), words.toArray(String[]::new))
        .setUp(_ -> {})
        .run();
  }
}
