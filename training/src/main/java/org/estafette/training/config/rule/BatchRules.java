package org.estafette.training.config.rule;

import java.util.List;
import org.estafette.training.config.section.ModelSection;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Source;

/**
 * {@code --batch} is a whole step, while {@code model.batch} is the part that is computed at once.
 */
final class BatchRules {
  private static final String BATCH = "model.batch";
  private static final String PARTS = "model.accumulate";

  static final List<Rule> ALL =
      Rule.when(
          run -> run.source(BATCH) == Source.OPTION && parts(run) > 1,
          List.of(
              Rule.replace(
                  BATCH,
                  run -> run.source(PARTS).isUser(),
                  BatchRules::part,
                  "--batch, divided by model.accumulate"),
              Rule.replace(
                  PARTS,
                  _ -> true,
                  _ -> 1,
                  "with --batch, gradient accumulation is chosen again to fit into memory")));

  private BatchRules() {}

  private static int parts(Draft run) {
    return run.values().get(ModelSection.ACCUMULATE);
  }

  private static int part(Draft run) {
    int step = run.values().get(ModelSection.BATCH);
    int parts = parts(run);
    if (step % parts != 0) {
      throw new ConfigException(
          "--batch "
              + step
              + " with model.accumulate = "
              + parts
              + " (expected a multiple of "
              + parts
              + ": --batch is the whole step, and model.accumulate the number of its parts)");
    }
    return step / parts;
  }
}
