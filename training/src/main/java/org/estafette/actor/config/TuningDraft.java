package org.estafette.actor.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValue;
import java.util.function.Predicate;
import org.estafette.algorithm.method.StrategyKind;

/**
 * A run's configuration while {@link TuningRules} fill it: what the user set, what was chosen so
 * far, and defaults for the rest. Keys are relative to {@code estafette}.
 */
final class TuningDraft {
  private static final String ROOT = "estafette.";

  private final Config given;
  private final Config typed;
  private final Predicate<String> open;
  private final boolean fresh;
  private Config chosen = ConfigFactory.empty();
  private Config values;

  /**
   * @param given resolved, with the reference as its fallback
   * @param typed the settings of the command line. Only these steer choices: files were written for
   *     releases in which a key merely replaced the choice for that key.
   * @param open whether a key may be chosen
   * @param fresh whether the run is new, so that an option may select its method
   */
  TuningDraft(Config given, Config typed, Predicate<String> open, boolean fresh) {
    this.given = ShortForms.expand(given, "s");
    this.typed = typed;
    this.open = open;
    this.fresh = fresh;
    this.values = this.given;
  }

  /** What was chosen. */
  Config chosen() {
    return chosen;
  }

  void choose(String key, ConfigValue value) {
    chosen = chosen.withValue(ROOT + key, value);
    values = chosen.withFallback(given);
  }

  /** Whether neither the user nor an earlier rule has set the key. */
  boolean isOpen(String key) {
    return open.test(key) && !chosen.hasPath(ROOT + key);
  }

  /** Whether the command line sets the key, also in the form {@code outer.options.momentum}. */
  boolean typed(String key) {
    return typed.hasPath(ROOT + key)
        || typed.hasPath(ROOT + key.replaceFirst("\\.([^.]+)$", ".options.$1"));
  }

  /** Whether the user has set the key, but not on the command line. */
  boolean inFile(String key) {
    return !open.test(key) && !typed(key);
  }

  /** Whether the key is typed for a new run, whose methods can still be chosen to use it. */
  boolean asksFor(String key) {
    return fresh && typed(key);
  }

  /**
   * Whether the key is typed for a run that does not ask for tuning by name. Such a run was not
   * tuned in earlier releases, so its number was meant for the default method.
   */
  boolean meantForDefault(String key) {
    return asksFor(key) && is("tuning", "auto");
  }

  boolean is(String key, String value) {
    return values.hasPath(ROOT + key) && text(key).equals(value);
  }

  String text(String key) {
    return String.valueOf(values.getAnyRef(ROOT + key));
  }

  /** Reads values with their checks and messages. */
  SectionReader values() {
    return new SectionReader(values.getConfig("estafette"));
  }

  /** The method of that kind, with its own defaults for the options that are open. */
  MethodChoice method(MethodKind<?> kind, StrategyKind strategy) {
    Config all = values;
    for (var option : Reference.defaults(values).entrySet()) {
      if (isOpen(option.getKey().substring(ROOT.length()))) {
        all = all.withValue(option.getKey(), option.getValue());
      }
    }
    return kind.choose(new SectionReader(all.getConfig("estafette")), strategy);
  }
}
