package org.estafette.actor.config;

import java.util.function.Function;
import java.util.function.Predicate;

/**
 * How tuning fills one key that the user left open.
 *
 * @param key relative to {@code estafette}
 * @param applies whether the rule is for this run
 * @param value what it chooses
 * @param reason for the first lines of a run; empty for a detail of another choice
 */
record TuningRule(
    String key,
    Predicate<TuningDraft> applies,
    Function<TuningDraft, Object> value,
    String reason) {
  /** Chooses a fixed value. */
  static TuningRule choose(
      String key, Object value, Predicate<TuningDraft> applies, String reason) {
    return new TuningRule(key, applies, run -> value, reason);
  }

  /** Holds a key at its default, where a later rule's choice would not suit what the user set. */
  static TuningRule keep(String key, Predicate<TuningDraft> applies, String reason) {
    return choose(key, Reference.CONFIG.getAnyRef("estafette." + key), applies, reason);
  }
}
