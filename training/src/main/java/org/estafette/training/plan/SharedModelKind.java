package org.estafette.training.plan;

import static org.estafette.training.plan.Capability.BUILT_IN_SERVER;
import static org.estafette.training.plan.Capability.SINGLE_MODEL;
import static org.estafette.training.plan.Capability.VISIBLE_PUSHES;
import static org.estafette.training.plan.Capability.WHOLE_PASSES;
import static org.estafette.training.plan.Capability.WHOLE_PUSHES;
import static org.estafette.training.plan.Question.SHARED_MODEL;

import org.estafette.training.config.RunConfig;

/** What a push changes. */
@SuppressWarnings("ImmutableEnumChecker") // Terms are immutable.
public enum SharedModelKind implements Choice {
  /** All parameters of the one model. */
  WHOLE(Terms.of(SHARED_MODEL, "whole model").offers(SINGLE_MODEL, WHOLE_PUSHES)),

  /** Those of its parameters that the worker has trained. */
  PARTIAL(
      Terms.of(SHARED_MODEL, "partial pushes")
          .asked(SharedModelKind::partialPusher, "workers that train all parameters")
          .offers(SINGLE_MODEL)
          .lacks("a partial push leaves parameters out", WHOLE_PUSHES)
          .needs(WHOLE_PASSES, "a worker finds out from its model and data what it trains")
          .needs(SINGLE_MODEL, "each parameter is averaged over the workers that trained it")
          .needs(BUILT_IN_SERVER, "each parameter is averaged over the workers that trained it")
          .needs(VISIBLE_PUSHES, "each parameter is averaged over the workers that trained it"));

  private final Terms terms;

  SharedModelKind(Terms terms) {
    this.terms = terms;
  }

  @Override
  public Terms terms() {
    return terms;
  }

  private static String partialPusher(RunConfig config) {
    return of(config) == PARTIAL
        ? EngineKind.of(config).terms().setting().apply(config)
        : "a worker that trains only some of the parameters";
  }

  /** That of a run's settings. Nothing is checked. */
  public static Choice of(RunConfig config) {

    return Planner.ofExtensions(SHARED_MODEL, config, Facts.NONE).stream()
        .reduce((_, later) -> later)
        .orElse(WHOLE);
  }
}
