package org.estafette.training.validation;

import com.typesafe.config.ConfigUtil;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.estafette.format.model.PretrainedModelsTest;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.TinyRuns;

/** The parts of tiny fine-tunes of stories260K. */
final class FineTunes {
  static final Path STORIES = PretrainedModelsTest.folder("stories260K");

  private FineTunes() {}

  static RunParts parts(Path data, String... more) throws IOException {
    Map<String, String> keys = new HashMap<>();
    keys.put("model.kind", "pretrained");
    keys.put(
        "model.pretrained.config",
        ConfigUtil.quoteString(Files.readString(STORIES.resolve("config.json"))));
    keys.put("model.init", STORIES.toString());
    keys.put("data.tokenizer", STORIES.toString());
    keys.put("data.cache", data.resolveSibling("cache").toString());
    keys.put("model.context", "64");
    keys.put("workers.count", "1");
    keys.put("evaluation.sample", "4");
    for (int i = 0; i < more.length; i += 2) {
      keys.put(more[i], more[i + 1]);
    }
    return TinyRuns.parts(data, keys);
  }

  /** Writes a line for each number, with double quotes in place of single ones. */
  static Path lines(Path file, int count, String form) throws IOException {
    List<String> lines =
        IntStream.range(0, count).mapToObj(form.replace('\'', '"')::formatted).toList();
    return Files.write(file, lines);
  }
}
