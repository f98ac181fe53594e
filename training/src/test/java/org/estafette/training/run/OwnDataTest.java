package org.estafette.training.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.RunConfig;
import org.estafette.training.feed.DataUse;
import org.estafette.training.feed.RunData;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that has other data than its run. */
final class OwnDataTest {
  @TempDir Path dir;

  private static double loss(RunParts parts, int worker, int shard) {
    try (LocalTrainer trainer = parts.engine().newTrainer(worker, null)) {
      trainer.load(parts.model().initialParameters());
      return trainer.train(new TrainOrder(1, shard, 0, 0, 1), () -> false).meanLoss();
    }
  }

  @Test
  void shouldDivideAllOfItAmongItsOwnWorkersWhateverShardsTheyAreGiven() throws IOException {
    Path text = TinyRuns.text(dir);
    RunConfig config = ConfigReader.read(null, TinyRuns.settings(text, "workers.count", "8"));
    try (RunParts all = TinyRuns.parts(text, "workers.count", "1");
        RunParts own =
            RunBuilder.open(
                config,
                new DataUse.Own(2, new RunData(false, 400, false)),
                ReadProgress.NONE,
                _ -> {})) {
      assertThat(own.feed().ownData()).isTrue();
      assertThat(own.dataset().shardTokens(0) + own.dataset().shardTokens(1))
          .isEqualTo(all.dataset().shardTokens(0));
      assertThat(loss(own, 0, 7)).isEqualTo(loss(own, 0, 4)).isNotEqualTo(loss(own, 1, 7));
    }
  }

  private RunConfig onChats(String... settings) throws IOException {
    StringBuilder chats = new StringBuilder();
    for (int i = 0; i < 20; i++) {
      chats.append("{\"prompt\": \"").append(i).append("\", \"completion\": \"yes\"}\n");
    }
    var all = TinyRuns.settings(Files.writeString(dir.resolve("chats.jsonl"), chats), settings);
    all.put("model.context", "64");
    return ConfigReader.read(null, all);
  }

  @Test
  void shouldKeepTheRunsSchedule() throws IOException {
    RunConfig config = onChats("epochs", "1", "data.size", "12345");
    for (long steps : new long[] {1, 7, 49, 12_799}) {

      try (RunParts own =
          RunBuilder.open(
              config,
              new DataUse.Own(2, new RunData(false, steps, false)),
              ReadProgress.NONE,
              _ -> {})) {
        assertThat(own.budget().steps()).isEqualTo(steps);
        assertThat(loss(own, 1, 0)).isPositive();
      }
    }
  }

  @Test
  void shouldRefuseChatsInARunOnPreferences() throws IOException {
    RunConfig config = onChats();
    assertThatThrownBy(() ->
            RunBuilder.open(
                config,
                new DataUse.Own(1, new RunData(true, 400, false)),
                ReadProgress.NONE,
                _ -> {}))
        .hasMessageContaining("this node's data is not preferences");
  }
}
