package org.estafette.actor.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.estafette.training.record.Metric;
import org.estafette.training.record.MetricsLog;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MetricsReplayTest {
  @Test
  void shouldMatchTheInMemoryReference(@TempDir Path dir) throws Exception {
    for (int seed = 0; seed < 30; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      Path file = dir.resolve(seed + ".jsonl");
      try (MetricsLog log = MetricsLog.open(file)) {
        double now = 0;
        for (int i = 0; i < 60; i++) {
          // Now and then it is resumed from an earlier second.
          now = random.nextInt(8) == 0 ? now * random.nextDouble() : now + random.nextInt(3);
          log.append(new Metric.RunEvent(now, Metric.RunKind.NOTE, "line " + i));
        }
      }
      for (double until : new double[] {0, 5, 20, 1000}) {
        List<Metric> streamed = new ArrayList<>();
        MetricsReplay.read(file, until, streamed::add);
        assertThat(streamed).as("seed %s until %s", seed, until).isEqualTo(before(file, until));
      }
    }
  }

  /** The reference, which holds all lines in memory. */
  private static List<Metric> before(Path file, double seconds) throws IOException {
    List<Metric> kept = new ArrayList<>();
    MetricsLog.read(
        file,
        metric -> {
          while (!kept.isEmpty() && kept.getLast().seconds() > metric.seconds()) {
            kept.removeLast();
          }
          kept.add(metric);
        });
    kept.removeIf(metric -> metric.seconds() > seconds);
    return kept;
  }
}
