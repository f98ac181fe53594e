package org.estafette.training.config.rule;

import java.util.List;
import org.estafette.training.config.section.CheckpointSection;

/** A user who sets {@code checkpoint.keep} gets no older checkpoints beyond that number. */
final class CheckpointRules {
  private static final String KEEP = CheckpointSection.KEEP.name();

  /** The rule is needed only for the default number, as any other shows that it was set. */
  static final List<Rule> ALL =
      List.of(
          Rule.choose(
              CheckpointSection.OLDER.name(),
              0,
              run -> run.isSet(KEEP) && run.hasDefault(KEEP),
              "checkpoint.keep is set, and bounds the disk"));

  private CheckpointRules() {}
}
