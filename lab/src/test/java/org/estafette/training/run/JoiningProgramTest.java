package org.estafette.training.run;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.feed.DataUse;
import org.estafette.training.process.ProcessShare;
import org.estafette.training.process.Processes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A script that joins a run of a built-in model is refused like one that the run starts. */
class JoiningProgramTest {
  @TempDir Path dir;

  private RunConfig config(String... settings) throws IOException {
    return ConfigReader.read(null, TinyRuns.settings(TinyRuns.text(dir), settings));
  }

  /** Opens the parts as a node does. The script would only be started for a round. */
  private void join(RunConfig config) throws IOException {
    try (Processes script =
        new Processes(List.of("train.py"), dir, dir, "", ProcessShare.of(config.device(), 1))) {
      try (RunInputs inputs =
          RunInputs.open(config, DataUse.of(config), ReadProgress.NONE, _ -> {}, script)) {
        RunBuilder.build(inputs).close();
      }
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "paths.modules 2 | the documents that are routed to it",
        "epochs 1 tokens 50000 data.size 50000 | hands out each sample once",
        "regions.names [a,b] | gets the models that it evaluates from the main server",
        "core.width 0.5 | a core model with a program of your own",
        "stages.count 2 model.gpt.layers 2 | only your program knows the layers",
        "strategy sync inner.optimizer savic inner.global true | exchanges several vectors",
        "data.order curriculum | your program reads its data itself",
      })
  void aScriptShouldNotJoinARunThatCouldNotBeginWithOne(String settings, String reason)
      throws IOException {
    RunConfig config = config(settings.split(" "));
    assertThatThrownBy(() -> join(config))
        .isInstanceOf(ConfigException.class)
        .hasMessageContainingAll("your program cannot join this run", reason);
  }

  private RunConfig onStories(String... more) throws IOException {
    try (RunParts parts = StagedRuns.open(dir, StagedRuns.STORIES, _ -> {}, more)) {
      return parts.config();
    }
  }

  @Test
  void aScriptShouldNotJoinARunOnPreferences() throws IOException {
    StringBuilder pairs = new StringBuilder();
    for (int i = 0; i < 30; i++) {
      pairs.append("{\"prompt\": \"" + i + "\", \"chosen\": \"Yes\", \"rejected\": \"No\"}\n");
    }
    Path data = Files.writeString(dir.resolve("pairs.jsonl"), pairs);
    RunConfig byEpochs = onStories("stages.count", "1", "data.path", data.toString());
    assertThatThrownBy(() -> join(byEpochs)).hasMessageContaining("the run goes by epochs");
    RunConfig byTokens = byEpochs.with(ConfigReader.set(Map.of("epochs", "off")));
    assertThatThrownBy(() -> join(byTokens)).hasMessageContaining("it computes its own loss");
  }

  @Test
  void aScriptShouldJoinAnOrdinaryRun() throws IOException {
    String text = TinyRuns.text(dir).toString();
    for (RunConfig config :
        List.of(
            config(),
            config("strategy", "gossip"),
            config("strategy", "sync", "privacy.epsilon", "8"),
            ConfigReader.read(null, Map.of("data.path", text)),
            onStories("stages.count", "auto", "model.lora.rank", "2", "data.path", text))) {
      assertThatCode(() -> join(config)).doesNotThrowAnyException();
    }
  }
}
