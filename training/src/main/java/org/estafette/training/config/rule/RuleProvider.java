package org.estafette.training.config.rule;

import java.util.List;
import java.util.function.Function;
import org.estafette.training.config.key.Extensions;

/** What an extension chooses for the keys that a user leaves open. It is found as a service. */
public interface RuleProvider {
  /** Its rules that prevail over those for the machine, the model and the data. */
  default List<Rule> first() {
    return List.of();
  }

  /** Its rules, which come after those for the model and the data, and before those of tuning. */
  default List<Rule> rules() {
    return List.of();
  }

  /** Its choices of tuning that come before those for crowds, rounds and the optimizer. */
  default List<Rule> firstTuning() {
    return List.of();
  }

  /** What it chooses for a new run that is not tuned. */
  default List<Rule> withoutTuning() {
    return List.of();
  }

  /** Sections that, like {@code model}, decide which choices of tuning count as the usual ones. */
  default List<String> shapingSections() {
    return List.of();
  }

  /** Whether the outer step of this run must be the plain mean of a round. */
  default boolean needsMean(Draft run) {
    return false;
  }

  /** Its choices of tuning that come after all others, when the length of a round is known. */
  default List<Rule> lastTuning() {
    return List.of();
  }

  /** Whether the extension weighs the pushes of this run itself. */
  default boolean hasOwnWeights(Draft run) {
    return false;
  }

  /** Whether the run has weights of its own, or pushes that the scheduler cannot compare. */
  default boolean excludesScheduler(Draft run) {
    return hasOwnWeights(run);
  }

  /** The rules that {@code part} selects, from all extensions. */
  static List<Rule> ofAll(Function<RuleProvider, List<Rule>> part) {
    return Extensions.gather(RuleProvider.class, part).toList();
  }
}
