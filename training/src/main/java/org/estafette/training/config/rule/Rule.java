package org.estafette.training.config.rule;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.Predicate;
import org.estafette.training.config.reference.Reference;
import org.estafette.training.config.setting.Reason;
import org.estafette.training.config.setting.Settings;

/**
 * How one key gets its value.
 *
 * @param key without {@code estafette.}
 * @param reason may name the figures that went into the value
 */
public record Rule(
    String key,
    Predicate<Draft> applies,
    Function<Draft, Object> value,
    Reason.Kind kind,
    Function<Draft, String> reason) {

  /** Gives a value to a key that neither the user nor an earlier rule has set. */
  public static Rule compute(
      String key, Predicate<Draft> applies, Function<Draft, Object> value, String reason) {
    return replace(key, run -> run.isOpen(key) && applies.test(run), value, reason);
  }

  /** The same with a fixed value. */
  public static Rule choose(String key, Object value, Predicate<Draft> applies, String reason) {
    return compute(key, applies, _ -> value, reason);
  }

  /** Holds a key at its default, where a later rule's choice would not suit what the user set. */
  public static Rule keep(String key, Predicate<Draft> applies, String reason) {
    return choose(key, Reference.CONFIG.getAnyRef(Settings.ROOT + key), applies, reason);
  }

  /** Sets a key whether it has a value or not. */
  public static Rule replace(
      String key, Predicate<Draft> applies, Function<Draft, Object> value, String reason) {
    return new Rule(key, applies, value, Reason.Kind.DERIVED, _ -> reason);
  }

  /** The rules, for those runs only that meet the condition. */
  public static List<Rule> when(Predicate<Draft> condition, List<Rule> rules) {
    return rules.stream()
        .map(r -> new Rule(r.key, condition.and(r.applies), r.value, r.kind, r.reason))
        .toList();
  }

  /** As a choice of tuning that the first lines of a run list. */
  public Rule listed() {
    return new Rule(key, applies, value, Reason.Kind.TUNING, reason);
  }

  /** As a minor choice of tuning. */
  public Rule detail() {
    return new Rule(key, applies, value, Reason.Kind.TUNING_DETAIL, reason);
  }

  /** Puts a fact of the run in place of the {@code %s} in the reason. */
  public Rule naming(Function<Draft, Object> fact) {
    Function<Draft, String> named =
        run -> String.format(Locale.ROOT, reason.apply(run), fact.apply(run));
    return new Rule(key, applies, value, kind, named);
  }

  Reason reasonIn(Draft run) {
    return new Reason(kind, reason.apply(run));
  }

  /** Rounds a computed value, so that people can read and repeat it. */
  public static double twoDigits(double exact) {
    return BigDecimal.valueOf(exact).round(new MathContext(2)).doubleValue();
  }
}
