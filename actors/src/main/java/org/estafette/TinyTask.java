package org.estafette;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.commons.io.function.Uncheck;

final class TinyTask {
  /** The processes of a run read the text from a file, which all runs of this JVM share. */
  private static final Path TEXT = Uncheck.get(TinyTask::writeText);

  private TinyTask() {}

  static TrainingConfig config() {
    return TrainingConfig.defaults()
        .set("data.path", TEXT)
        .set("model.gpt.layers", 1)
        .set("model.gpt.heads", 2)
        .set("model.gpt.width", 16)
        .set("model.context", 16)
        .set("model.batch", 2)
        .set("device", "cpu")
        .set("tuning", "off")
        .set("workers.count", 3)
        .set("local-steps.count", 5)
        .set("inner.rate", 0.01)
        .set("tokens", 12_800)
        .set("evaluation.every", 0.5)
        .set("evaluation.batches", 4)
        .set("evaluation.sample", 0)
        .set("channel.term", "512KiB")
        .set("management.port", 0)
        // Otherwise a cluster of one node waits for a second at its end.
        .set("akka.cluster.singleton.hand-over-retry-interval", "200ms");
  }

  private static Path writeText() throws IOException {
    StringBuilder text = new StringBuilder();
    for (int i = 0; text.length() < 60_000; i++) {
      text.append("line ").append(i % 97).append(": the quick brown fox\n");
    }
    Path file = Files.createTempFile("estafette-tiny-", ".txt");
    file.toFile().deleteOnExit();
    return Files.writeString(file, text);
  }
}
