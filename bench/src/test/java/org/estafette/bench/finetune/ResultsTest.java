package org.estafette.bench.finetune;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ResultsTest {
  @TempDir Path dir;

  private Results results(int steps) throws Exception {
    return new Results("finetune", dir.resolve("out.json"), Map.of("steps", steps), true);
  }

  private static void put(Results results, String row, double rate, long peak) throws Exception {
    results.put(row, new Measured(10, peak).figures().put(Results.RATE, rate));
  }

  @Test
  void shouldKeepTheRowsOfAnEarlierCallWithTheSameSettings() throws Exception {
    put(results(6), "peft-float32", 100, 4000);
    Results second = results(6);
    put(second, "lora", 300, 800);
    assertThat(second.with(Results.RATE)).containsExactly("peft-float32", "lora");
    assertThatThrownBy(() -> results(7)).hasMessageContaining("other settings");
  }

  @Test
  void repeatsShouldGiveTheRunOfMedianSpeedAndTheSpreadOfAll() throws Exception {
    Results results = results(6);
    List<ObjectNode> runs =
        IntStream.of(300, 100, 200)
            .mapToObj(rate -> new Measured(10, rate).figures().put(Results.RATE, rate))
            .toList();
    results.put("lora", Results.median(runs));
    assertThat(results.get("lora", Results.PEAK)).isEqualTo(200);
    assertThat(results.series("lora", Results.REPEATS)).containsExactly(300, 100, 200);
  }

  @Test
  void shouldReadThePushesThatCountedFromARunThatGoesOn() throws Exception {
    Files.writeString(
        dir.resolve("metrics.jsonl"),
        """
        {"worker":"a","outcome":"accepted"}
        {"worker":"b","outcome":"accepted"}
        {"worker":"a","outcome":"merged"}
        {"worker":"a","outcome":"refused"}
        {"worker":"b","out\
        """);
    assertThat(new RunRecord(dir, dir.resolve("log")).pushes().values())
        .map(List::size)
        .containsExactly(2, 1);
  }
}
