package org.estafette.training.plan;

import static org.estafette.training.plan.Capability.NOTHING_KEPT;
import static org.estafette.training.plan.Capability.PLAIN_PUSHES;
import static org.estafette.training.plan.Capability.SHARED_SAMPLES;
import static org.estafette.training.plan.Capability.VISIBLE_PUSHES;
import static org.estafette.training.plan.Question.PRIVACY;

import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.Extensions;

/** What workers keep to themselves. An extension has the other answers. */
@SuppressWarnings("ImmutableEnumChecker") // Terms are immutable.
public enum Privacy implements Choice {
  /** Nothing. */
  NONE(
      Terms.of(PRIVACY, "no privacy")
          .offers(VISIBLE_PUSHES, PLAIN_PUSHES, SHARED_SAMPLES, NOTHING_KEPT));

  private final Terms terms;

  Privacy(Terms terms) {
    this.terms = terms;
  }

  @Override
  public Terms terms() {
    return terms;
  }

  /** Whether a run spends a privacy budget, and so may end before its tokens. */
  public static boolean hasBudget(RunConfig config) {
    return Extensions.all(PlanExtension.class).stream()
        .anyMatch(other -> other.spendsBudget(config));
  }
}
