package org.estafette.training.config.rule;

import java.util.List;
import java.util.stream.Stream;
import org.estafette.training.config.setting.Settings;

/**
 * A choice for a lone worker that is undone when the run resumes with others.
 *
 * @param alone the value that the run began with
 * @param shared the one that replaces it
 */
record Reopening(String key, Object alone, Object shared) {
  static final Reopening CODEC = new Reopening("exchange.codec", "none", "auto");
  static final Reopening OVERLAP = new Reopening("exchange.overlap", false, "auto");

  private static final String REASON = "the run began with a lone worker, and now others may join";

  /** Undoes all the choices and applies the further rules, if the run began with all of them. */
  static List<Rule> rules(List<Reopening> choices, Rule... further) {
    return Rule.when(
        run -> choices.stream().allMatch(choice -> choice.wasChosen(run)),
        Stream.concat(choices.stream().map(Reopening::undo), Stream.of(further)).toList());
  }

  private Rule undo() {
    return Rule.replace(key, _ -> true, _ -> shared, REASON);
  }

  /** A run saves values without their source, so the value alone must show that a rule chose it. */
  private boolean wasChosen(Draft run) {
    Settings begun = run.situation().begun();
    return begun != null
        && !run.isSet(key)
        && begun.has(key)
        && begun.get(key).value().unwrapped().equals(alone);
  }
}
