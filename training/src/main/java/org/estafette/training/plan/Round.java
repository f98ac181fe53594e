package org.estafette.training.plan;

import static org.estafette.training.plan.Capability.FULL_MODEL_ONLY;
import static org.estafette.training.plan.Capability.NOTHING_KEPT;
import static org.estafette.training.plan.Capability.ONE_PUSH;
import static org.estafette.training.plan.Capability.SYNCHRONOUS_ROUNDS;
import static org.estafette.training.plan.Capability.WHOLE_PUSHES;
import static org.estafette.training.plan.Question.ROUND;

/** How many exchanges a round takes. */
@SuppressWarnings("ImmutableEnumChecker") // Terms are immutable.
public enum Round implements Choice {
  /** A push and its answer. */
  ONE_EXCHANGE(Terms.of(ROUND, "one exchange").offers(ONE_PUSH)),

  /** One for each phase of the inner optimizer. */
  PHASES(
      Terms.of(ROUND, "several exchanges")
          .askedByKey("inner.optimizer", "inner.global = false without inner.search = global")
          .lacks("the optimizer exchanges vectors of several kinds", ONE_PUSH)
          .needs(FULL_MODEL_ONLY, Round.WHY)
          .needs(WHOLE_PUSHES, Round.WHY)
          .needs(SYNCHRONOUS_ROUNDS, Round.WHY)
          .needs(NOTHING_KEPT, Round.WHY));

  private static final String WHY =
      "the optimizer exchanges several vectors of the full model in each round";

  private final Terms terms;

  Round(Terms terms) {
    this.terms = terms;
  }

  @Override
  public Terms terms() {
    return terms;
  }
}
