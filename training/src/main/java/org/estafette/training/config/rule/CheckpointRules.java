package org.estafette.training.config.rule;

import java.util.List;
import org.estafette.training.config.section.CheckpointSection;

/** Whoever sets {@code checkpoint.keep} gets no older checkpoints unasked. */
final class CheckpointRules {
  private static final String KEEP = CheckpointSection.KEEP.name();

  /** Any other number than the usual one shows by itself that it was set. */
  static final List<Rule> ALL =
      List.of(
          Rule.choose(
              CheckpointSection.OLDER.name(),
              0,
              run -> run.isSet(KEEP) && run.hasDefault(KEEP),
              "checkpoint.keep is set, and bounds the disk"));

  private CheckpointRules() {}
}
