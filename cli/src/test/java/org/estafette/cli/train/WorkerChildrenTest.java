package org.estafette.cli.train;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.RunConfig;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class WorkerChildrenTest {
  @ParameterizedTest
  @CsvSource({"60s, 600s", "30m, 1800s"})
  void aChildShouldWaitTenMinutesForItsServerOrAsLongAsTheUserSays(
      String given, String passed, @TempDir Path logs) {
    RunConfig config = ConfigReader.read(null, Map.of("cluster.timeout", given));
    try (var children =
        new WorkerChildren("127.0.0.1:1", config, logs, List.of(), _ -> {}, (_, _) -> {})) {
      assertThat(children.joinOptions()).containsSequence("--set", "cluster.timeout=" + passed);
    }
  }
}
