package org.estafette.training.config.rule;

import java.util.List;
import java.util.stream.Stream;

/** The defaults of a run whose workers are the user's training script. */
final class ScriptRules {
  static final List<Rule> ALL =
      Stream.of("model.kind", "data.kind")
          .map(key ->
              Rule.choose(
                  key,
                  "process",
                  run -> run.has(Preset.SCRIPT),
                  "your program has the model and the data"))
          .toList();

  private ScriptRules() {}
}
