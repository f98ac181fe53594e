package org.estafette.training.config.section;

import java.time.Duration;
import java.util.Optional;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.training.config.key.Keys;
import org.estafette.training.config.key.SectionReader;

/** {@code estafette.checkpoint}: keeps the newest {@code keep}, and up to {@code older} more. */
public record CheckpointSection(Duration every, int keep, int older) {
  private static final int USUAL_KEEP = 3;
  private static final int USUAL_OLDER = 6;

  private static final Option<Duration> EVERY =
      Option.duration(
          "checkpoint.every",
          "60s",
          Range.above(0),
          "Time between checkpoints; a run also ends with one.");
  public static final Option<Integer> KEEP =
      Option.integer(
          "checkpoint.keep", USUAL_KEEP, Range.atLeast(1), "How many of the newest are kept.");
  public static final Option<Optional<Integer>> OLDER =
      Option.integer(
              "checkpoint.older",
              0,
              Range.atLeast(0),
              "How many older ones are kept, thinned out by age. \"auto\": "
                  + USUAL_OLDER
                  + ", or none if you set checkpoint.keep.")
          .or("auto");

  public static final Keys KEYS = new Keys().add(EVERY, KEEP, OLDER);

  public static CheckpointSection read(SectionReader v) {
    int keep = v.get(KEEP);
    return new CheckpointSection(
        v.get(EVERY), keep, v.get(OLDER).orElse(keep == USUAL_KEEP ? USUAL_OLDER : 0));
  }
}
