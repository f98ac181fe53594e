package org.estafette.training.plan;

import static org.estafette.training.plan.Capability.BUILT_IN_SERVER;
import static org.estafette.training.plan.Capability.FULL_MODEL_ONLY;
import static org.estafette.training.plan.Capability.NEW_MOMENTS;
import static org.estafette.training.plan.Capability.NOTHING_KEPT;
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
          .needs(VISIBLE_PUSHES, "each parameter is averaged over the workers that trained it")),

  /** The modules of one path. */
  MODULES(
      Terms.of(SHARED_MODEL, "paths")
          .asked(
              config -> "--paths " + config.features().paths().shape().orElseThrow(), "no --paths")
          .lacks("each path is a model of its own, with its own data", SINGLE_MODEL)
          .lacks("the pushes of different paths differ by design", WHOLE_PUSHES)
          .needs(
              FULL_MODEL_ONLY,
              "paths divide the model already, and a worker computes its path whole")
          .needs(NEW_MOMENTS, "the moments of one path must not move another")
          .needs(BUILT_IN_SERVER, "the run's server has to hold the modules")
          .needs(NOTHING_KEPT, "workers train different tensors, and the router sees all data")
          .limited(Limits::hasLayers));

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
    if (config.features().paths().enabled()) {
      return MODULES;
    }
    return Planner.ofExtensions(SHARED_MODEL, config, Facts.NONE).stream()
        .findFirst()
        .orElse(WHOLE);
  }

  /**
   * How many module servers the run starts itself, if it also starts its workers: none if other
   * machines can join.
   */
  public static int localServers(RunConfig config) {

    boolean alone =
        config.network().cluster().host().equals("127.0.0.1")
            && config.network().cluster().join().isEmpty()
            && !config.network().gateway().open();
    return alone ? config.features().paths().servers() : 0;
  }

  /** The key of a module server that the run has started. */
  public static String localServerKey(int index) {
    return "modules-" + index;
  }
}
