package org.estafette.training.plan;

import java.util.Objects;
import org.estafette.notice.Texts;
import org.estafette.training.config.RunConfig;
import org.jspecify.annotations.Nullable;

/**
 * Why a run cannot be planned.
 *
 * @param of the choice that has a need or a limit
 * @param other the choice that does not meet the need; null for a limit
 * @param need why the first choice has it; for a limit, the whole message
 * @param lack why the other does not meet it; empty for a limit
 * @param message for the user, with the settings and with what was expected
 */
public record PlanRefusal(
    Choice of, @Nullable Choice other, String need, String lack, String message) {
  /** For a need that another choice does not meet. */
  static PlanRefusal unmet(RunConfig config, Choice of, Capability need, Choice other) {
    Terms own = of.terms();
    Terms lacking = other.terms();
    String why = Objects.requireNonNull(own.needs().get(need));
    String lack = lacking.lacks().getOrDefault(need, "this run would lack " + need);
    String instead =
        need == Capability.SYNCHRONOUS_ROUNDS && other instanceof ExchangeKind
            ? "strategy = sync"
            : lacking.instead();
    String settings = own.setting().apply(config) + " with " + lacking.setting().apply(config);
    String message =
        Texts.format(
            "%s: %s, but %s (expected %s, or %s)", settings, why, lack, instead, own.instead());
    return new PlanRefusal(of, other, why, lack, message);
  }

  /** For a limit that is broken. */
  static PlanRefusal beyond(Choice of, String message) {
    return new PlanRefusal(of, null, message, "", message);
  }

  /** Why the two do not go together. */
  String why() {
    return other == null ? need : need + ", but " + lack;
  }

  public boolean concerns(Choice choice) {
    return of == choice || other == choice;
  }

  /** The setting that stands in the way of one of the two choices, and why. */
  public String against(Choice wanted, RunConfig config) {
    if (other == null) {
      return need;
    }
    return of == wanted
        ? other.terms().setting().apply(config) + ": " + why()
        : of.terms().setting().apply(config) + ": " + lack;
  }
}
