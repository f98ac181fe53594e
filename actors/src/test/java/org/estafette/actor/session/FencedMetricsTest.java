package org.estafette.actor.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.estafette.training.checkpoint.ServerGenerations;
import org.estafette.training.record.Metric;
import org.estafette.training.record.MetricsLog;
import org.estafette.training.record.TestMetrics;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FencedMetricsTest {
  @TempDir Path dir;
  private long nanos;

  private static Metric note(String text) {
    return new Metric.RunEvent(1, Metric.RunKind.NOTE, text);
  }

  @Test
  void shouldDropMetricsAfterATakeoverDuringAFreeze() throws Exception {
    List<Metric> lines = new ArrayList<>();
    FencedMetrics own = new FencedMetrics(dir, () -> 0, () -> nanos, lines::add);
    ServerGenerations.claim(dir, 1, "this one", 9);
    own.accept(note("first"));
    nanos += 1_000_000_000L;
    own.accept(note("second"));
    ServerGenerations.claim(dir, 1, "another", 9);
    nanos += 1_000_000_000L;
    own.accept(note("too late"));
    own.accept(note("and again"));
    assertThat(lines).containsExactly(note("first"), note("second"));
  }

  @Test
  void shouldNeverOverwriteTheLinesOfASuccessor() throws Exception {
    Path file = dir.resolve("metrics.jsonl");
    try (MetricsLog former = MetricsLog.open(file)) {
      former.append(note("former"));
      try (MetricsLog successor = MetricsLog.open(file)) {
        successor.append(note("of the successor, and longer than what comes"));
        former.append(note("late"));
        successor.append(note("last"));
      }
    }
    assertThat(TestMetrics.read(file))
        .containsExactly(
            note("former"),
            note("of the successor, and longer than what comes"),
            note("late"),
            note("last"));
  }
}
