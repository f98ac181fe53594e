package org.estafette.training.run;

import com.typesafe.config.ConfigUtil;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Consumer;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.format.model.PretrainedModelsTest;
import org.estafette.notice.Notices;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.feed.DataUse;

/** Fine-tunes of a trained model with five layers, on short examples. */
public final class StagedRuns {
  /** The model. */
  public static final Path STORIES = PretrainedModelsTest.folder("stories260K");

  private StagedRuns() {}

  /** The parts of a run with adapters, whose steps are two sequences of about three examples. */
  public static RunParts open(Path dir, Path model, Consumer<String> notices, String... more)
      throws IOException {
    StringBuilder lines = new StringBuilder();
    for (int i = 0; i < 60; i++) {
      lines
          .append("{\"prompt\": \"")
          .append("Once upon a time there was a little girl. ".repeat(2 + i % 3))
          .append("\", \"completion\": \"She had ")
          .append(i)
          .append(" cats.\"}\n");
    }
    Map<String, String> settings =
        TinyRuns.settings(
            Files.writeString(dir.resolve("examples.jsonl"), lines),
            "model.kind",
            "pretrained",
            "model.pretrained.config",
            ConfigUtil.quoteString(Files.readString(model.resolve("config.json"))),
            "model.init",
            model.toString(),
            "data.tokenizer",
            STORIES.toString(),
            "data.cache",
            dir.resolve("tokens").toString(),
            "model.context",
            "256",
            "model.lora.rank",
            "2",
            "model.lora.targets",
            "all",
            "workers.count",
            "1");
    settings.keySet().removeIf(key -> key.startsWith("model.gpt."));
    for (int i = 0; i < more.length; i += 2) {
      settings.put(more[i], more[i + 1]);
    }
    return RunBuilder.open(
        ConfigReader.read(null, settings),
        DataUse.NEW,
        ReadProgress.NONE,
        Notices.asLines(notices));
  }
}
