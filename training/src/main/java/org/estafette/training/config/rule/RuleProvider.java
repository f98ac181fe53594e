package org.estafette.training.config.rule;

import java.util.List;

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

  /** Whether the run has weights of its own, or pushes that the scheduler cannot compare. */
  default boolean excludesScheduler(Draft run) {
    return false;
  }
}
