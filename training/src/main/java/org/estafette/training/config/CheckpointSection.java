package org.estafette.training.config;

import java.time.Duration;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;

/** {@code estafette.checkpoint}. */
public record CheckpointSection(Duration every, int keep) {
  private static final Option<Duration> EVERY =
      Option.duration(
          "checkpoint.every",
          "60s",
          Range.above(0),
          "Time between checkpoints; a run also ends with one.");
  private static final Option<Integer> KEEP =
      Option.integer("checkpoint.keep", 3, Range.atLeast(1), "How many are kept.");

  static final Keys KEYS = new Keys().add(EVERY, KEEP);

  static CheckpointSection read(SectionReader v) {
    return new CheckpointSection(v.get(EVERY), v.get(KEEP));
  }
}
