package org.estafette.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The first lines of {@code simulate --stages}. */
@Tag("system")
final class SimulateStagesTest {
  @TempDir Path dir;

  @ParameterizedTest
  @CsvSource({"2, true", "8, false"})
  void shouldCautionIfAStepHasTooFewMicroBatches(String batch, boolean few) throws IOException {
    List<String> command =
        new ArrayList<>(List.of("simulate", "--plain", "--out", dir.resolve("run").toString()));
    TinyRuns.settings(
            TinyRuns.text(dir),
            "stages.count",
            "2",
            "model.gpt.layers",
            "2",
            "model.batch",
            batch,
            "tokens",
            "1280")
        .forEach((key, value) -> command.addAll(List.of("--set", key + "=" + value)));
    InProcessCli.Result result = InProcessCli.call(command.toArray(String[]::new));
    assertThat(result.status()).as(result.err()).isZero();
    assertThat(result.out().contains("caution   a step has only")).as(result.out()).isEqualTo(few);
  }
}
