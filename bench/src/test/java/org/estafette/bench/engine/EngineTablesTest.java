package org.estafette.bench.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Path;
import java.util.Map;
import org.estafette.bench.finetune.Bfloat16Units;
import org.estafette.bench.finetune.Results;
import org.estafette.bench.finetune.Workspace;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EngineTablesTest {
  @TempDir Path dir;

  private static void put(Results results, String row, String figures) throws Exception {
    results.put(row, (ObjectNode) Workspace.JSON.readTree(figures.replace('\'', '"')));
  }

  @Test
  void shouldFindDifferencesInBothDirectionsAndOnlyAmongMeasuredSteps() throws Exception {
    Results results = new Results("engine", dir.resolve("out.json"), Map.of(), false);
    assertThat(EngineTables.largestDifference(results, 2)).isNaN();
    put(results, "one-java", "{'losses': [3, 2, 1]}");
    put(results, "one-torch", "{'losses': [3, 2.25, 0.5]}");
    assertThat(EngineTables.largestDifference(results, 2)).isEqualTo(0.25);
    assertThat(EngineTables.largestDifference(results, 3)).isEqualTo(0.5);
    assertThat(EngineTables.largestDifference(results, 4)).isNaN();
  }

  @Test
  void shouldTryBfloat16OnlyWhereTheProcessorHasIt() {
    assertThat(Bfloat16Units.modesOfTrl("flags : avx2 f16c fma"))
        .allMatch(mode -> mode.endsWith("float32"));
    assertThat(Bfloat16Units.modesOfTrl("flags : avx2 avx512_bf16 fma"))
        .contains("float32", "bfloat16");
  }
}
