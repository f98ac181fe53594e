package org.estafette.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code evaluate} measures besides the loss. */
@Tag("system")
class EvaluateOptionsTest {
  @Test
  void shouldMeasureTheRunningMeanAndTheGradients(@TempDir Path dir) throws Exception {
    Path run = dir.resolve("run");
    List<String> simulate =
        new ArrayList<>(List.of("simulate", "--plain", "--out", run.toString()));
    TinyRuns.settings(TinyRuns.text(dir), "outer.average", "0.9", "tokens", "6400")
        .forEach((key, value) -> simulate.addAll(List.of("--set", key + "=" + value)));
    InProcessCli.Result simulated = InProcessCli.call(dir, simulate.toArray(String[]::new));
    assertThat(simulated.status()).as(simulated.err()).isZero();

    InProcessCli.Result text =
        InProcessCli.call(dir, "evaluate", run.toString(), "--batches", "8", "--gradients");
    assertThat(text.status()).as(text.err()).isZero();
    assertThat(text.out())
        .contains("running mean", "outer.average", "larger batches pay off", "sharpness");
    JsonNode json =
        new ObjectMapper()
            .readTree(
                InProcessCli.call(dir, "evaluate", run.toString(), "--batches", "8", "--json")
                    .out());
    assertThat(json.get("validation_loss_of_average").asDouble())
        .isBetween(0.5, 6.0)
        .isNotEqualTo(json.get("validation_loss").asDouble());
  }
}
