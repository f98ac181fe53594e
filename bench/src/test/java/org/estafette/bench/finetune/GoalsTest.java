package org.estafette.bench.finetune;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GoalsTest {
  @TempDir Path dir;

  private Results results(int steps) throws Exception {
    return new Results("finetune", dir.resolve("out.json"), Map.of("steps", steps), true);
  }

  private static void put(Results results, String row, double rate, long peak) throws Exception {
    results.put(row, new Measured(10, peak).figures().put(Results.RATE, rate));
  }

  @Test
  void shouldCompareWithThePeersFastestModeAlsoFromAnEarlierCall() throws Exception {
    Results first = results(6);
    put(first, "peft-float32", 100, 4000);
    put(first, "peft-bfloat16", 200, 1000);
    Results second = results(6);
    put(second, "lora", 300, 800);
    assertThat(new Goals(second).all())
        .map(goal -> goal.what() + " " + goal.measured() + " " + goal.verdict())
        .contains(
            "lora: speed against peft-bfloat16 1.5 met",
            "lora: memory against peft-bfloat16 0.8 missed",
            "generate: speed against llama.cpp NaN not measured");
    assertThatThrownBy(() -> results(7)).hasMessageContaining("other settings");
  }

  @Test
  void shouldTimeEachWorkerFromItsFirstPush() throws Exception {
    Files.writeString(
        dir.resolve("metrics.jsonl"),
        """
        {"worker":"a","seconds":50,"tokens":999,"outcome":"accepted"}
        {"worker":"b","seconds":51,"tokens":999,"outcome":"accepted"}
        {"worker":"a","seconds":52,"tokens":100,"outcome":"merged"}
        {"worker":"a","seconds":53,"tokens":100,"outcome":"refused"}
        {"worker":"b","seconds":55,"tokens":100,"outcome":"accepted"}
        {"worker":"b","sec\
        """);
    RunRecord run = new RunRecord(dir, dir.resolve("log"));
    assertThat(run.tokensPerSecond(2)).isEqualTo(75);
    assertThatThrownBy(() -> run.tokensPerSecond(3)).hasMessageContaining("expected 3");
  }
}
