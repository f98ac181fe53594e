package org.estafette.bench.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.estafette.bench.finetune.Bfloat16Units;
import org.estafette.bench.finetune.Goal;
import org.estafette.bench.finetune.Results;
import org.estafette.bench.finetune.Workspace;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EngineGoalsTest {
  @TempDir Path dir;

  private static void put(Results results, String row, String figures) throws Exception {
    results.put(row, (ObjectNode) Workspace.JSON.readTree(figures.replace('\'', '"')));
  }

  private static List<String> verdicts(Results results, int steps) {
    return new EngineGoals(results, steps).all().stream().map(Goal::verdict).toList();
  }

  @Test
  void shouldJudgeDifferencesInBothDirectionsAndOnlyWhatWasMeasured() throws Exception {
    Results results = new Results("engine", dir.resolve("out.json"), Map.of(), false);
    assertThat(verdicts(results, 2)).containsOnly("not measured");
    put(results, "one-java", "{'losses': [3, 2, 1], 'own_loss': 1}");
    put(results, "one-torch", "{'losses': [3, 2.0005, 0.99], 'own_loss': 0.98}");
    put(results, "two-java", "{'own_loss': 1}");
    put(results, "two-mixed", "{'own_loss': 1.02}");
    put(results, "trl-float32", "{'seconds': 200, 'peak_bytes': 100}");
    put(results, "trl-packed-float32", "{'seconds': 100, 'peak_bytes': 300}");
    put(results, "chats", "{'seconds': 90, 'peak_bytes': 200}");
    put(results, "busy", "{'slowdown': 3}");
    put(
        results,
        "stand-in",
        "{'training_seconds': 10, 'step_seconds': 8, 'validating_seconds': 1.5}");
    put(
        results,
        "stand-in-pair",
        "{'node_training_seconds': 10, 'node_step_seconds': 8, 'node_validating_seconds': 0}");
    put(results, "stand-in-killed", "{'most_unsaved_steps': 600}");
    assertThat(verdicts(results, 2))
        .containsExactly(
            "met",
            "missed",
            "met",
            "missed",
            "met",
            "missed",
            "met",
            "not measured",
            "not measured",
            "missed",
            "not measured",
            "met");
    assertThat(verdicts(results, 3).getFirst()).isEqualTo("missed");
    assertThat(verdicts(results, 4).getFirst()).isEqualTo("not measured");
  }

  @Test
  void shouldTryBfloat16OnlyWhereTheProcessorHasIt() {
    assertThat(Bfloat16Units.modesOfTrl("flags : avx2 f16c fma"))
        .allMatch(mode -> mode.endsWith("float32"));
    assertThat(Bfloat16Units.modesOfTrl("flags : avx2 avx512_bf16 fma"))
        .contains("float32", "bfloat16");
  }
}
