package org.estafette.training.plan;

import static org.estafette.training.plan.Capability.NOTHING_KEPT;
import static org.estafette.training.plan.Capability.PLAIN_PUSHES;
import static org.estafette.training.plan.Capability.SHARED_SAMPLES;
import static org.estafette.training.plan.Capability.VISIBLE_PUSHES;
import static org.estafette.training.plan.Question.PROTECTION;

import java.util.Optional;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.Extensions;

/** What workers keep to themselves. An extension has the other answers. */
@SuppressWarnings("ImmutableEnumChecker") // Terms are immutable.
public enum ProtectionKind implements Choice {
  /** Nothing. */
  NONE(
      Terms.of(PROTECTION, "no protection")
          .offers(VISIBLE_PUSHES, PLAIN_PUSHES, SHARED_SAMPLES, NOTHING_KEPT));

  private final Terms terms;

  ProtectionKind(Terms terms) {
    this.terms = terms;
  }

  @Override
  public Terms terms() {
    return terms;
  }

  /** See {@link PlanExtension#budget}. */
  public static Optional<String> budget(RunConfig config) {
    return Extensions.first(PlanExtension.class, other -> other.budget(config));
  }
}
