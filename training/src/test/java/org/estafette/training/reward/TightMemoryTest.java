package org.estafette.training.reward;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.model.Completion;
import org.estafette.algorithm.model.Sampler;
import org.estafette.format.model.ModelFolder;
import org.estafette.format.model.PretrainedModelsTest;
import org.estafette.memory.Footprint;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.run.RunBuilder;
import org.estafette.training.run.RunParts;
import org.estafette.training.text.Json;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A step of many problems, on a machine that has room for the answers of only two. */
final class TightMemoryTest {
  private static final String MODEL = PretrainedModelsTest.folder("stories260K").toString();

  @TempDir Path dir;

  private long cacheBytes(int problems, boolean recompute) throws IOException {
    String row = "{\"prompt\": \"Tom has %d.\", \"answer\": 7}";
    Path data =
        Files.write(
            dir.resolve("a.jsonl"), IntStream.range(0, 40).mapToObj(row::formatted).toList());
    Map<String, String> keys =
        Map.of(
            "model.init",
            MODEL,
            "model.kind",
            "pretrained",
            "model.pretrained.config",
            Json.line(ModelFolder.open(Path.of(MODEL)).form().text()),
            "data.tokenizer",
            MODEL,
            "data.path",
            data.toString(),
            "rewards.scores",
            "[exact]",
            "model.batch",
            "1",
            "model.accumulate",
            String.valueOf(problems),
            "model.recompute",
            String.valueOf(recompute));
    try (RunParts parts =
        RunBuilder.open(ConfigReader.read(null, keys), ReadProgress.NONE, _ -> {})) {
      return parts.engine().memory().worker().items().stream()
          .filter(item -> item.toString().contains("KV cache"))
          .mapToLong(Footprint.Item::bytes)
          .sum();
    }
  }

  @Test
  void theSmallestPlanShouldNotGrowWithTheStep() throws IOException {
    assertThat(cacheBytes(8, true)).isEqualTo(cacheBytes(2, true)).isLessThan(cacheBytes(8, false));
  }

  @Test
  void answersThatAreDrawnInBatchesShouldKeepTheirPlaces() {
    List<Integer> sizes = new ArrayList<>();
    Sampler echo =
        (draws, _, _, listener) -> {
          sizes.add(draws.size());
          for (int i = draws.size() - 1; i >= 0; i--) {
            listener.finished(i, new Completion(draws.get(i).prompt(), new float[1], true));
          }
        };
    List<Sampler.Draw> draws =
        IntStream.range(0, 5).mapToObj(i -> new Sampler.Draw(new int[] {i}, 1, 0)).toList();
    assertThat(echo.inBatchesOf(2).sample(draws, 1, Set.of()))
        .map(answer -> answer.tokens()[0])
        .containsExactly(0, 1, 2, 3, 4);
    assertThat(sizes).containsExactly(2, 2, 1);
  }
}
