package org.estafette.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.estafette.training.record.summary.Summary;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Keys, seeds and masked pushes between real actors. */
@Tag("system")
class SecureAggregationTest {
  @Test
  void workersShouldLearnWithMaskedPushes(@TempDir Path dir) throws Exception {
    List<String> train =
        new ArrayList<>(List.of("train", "--plain", "--workers", "3", "--out", dir + "/run"));
    TinyRuns.settings(
            TinyRuns.text(dir),
            "strategy",
            "sync",
            "outer.rule",
            "sgd",
            "tokens",
            "3200",
            "privacy.secure-aggregation",
            "true",
            "management.enabled",
            "false")
        .forEach((key, value) -> train.addAll(List.of("--set", key + "=" + value)));
    InProcessCli.Result result = InProcessCli.call(dir, train.toArray(String[]::new));
    assertThat(result.status()).as(result.err()).isZero();
    Summary summary = Summary.read(dir.resolve("run/summary.json"));
    assertThat(summary.pushes().refused()).isEmpty();
    // A uniform guess has 5.55 nats; a leftover mask would give far more.
    assertThat(summary.validationLoss()).isLessThan(4.5);
    assertThat(Objects.requireNonNull(summary.workerLosses()).each()).hasSize(3);
  }
}
