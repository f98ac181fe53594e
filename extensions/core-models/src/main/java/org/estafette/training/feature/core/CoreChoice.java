package org.estafette.training.feature.core;

import static org.estafette.training.plan.Capability.FULL_MODEL_ONLY;
import static org.estafette.training.plan.Capability.FURTHER_GRADIENTS;
import static org.estafette.training.plan.Capability.ONE_OPTIMIZER;
import static org.estafette.training.plan.Capability.PAIRS;
import static org.estafette.training.plan.Capability.PUSH_ON_DEVICE;
import static org.estafette.training.plan.Capability.RUNS_BATCHES;
import static org.estafette.training.plan.Capability.SAMPLING;
import static org.estafette.training.plan.Capability.WHOLE_PASSES;
import static org.estafette.training.plan.Question.ENGINE;
import static org.estafette.training.plan.Terms.Limit.when;

import java.util.Optional;
import org.estafette.training.config.RunConfig;
import org.estafette.training.plan.Choice;
import org.estafette.training.plan.RunPlan;
import org.estafette.training.plan.Terms;

/** The engines that train a core model. */
@SuppressWarnings("ImmutableEnumChecker") // Terms are immutable.
public enum CoreChoice implements Choice {
  /** The worker itself, for a model with a core, which is trained beside it. */
  CORE(
      core("core model")
          .offers(RUNS_BATCHES, WHOLE_PASSES, PAIRS, FURTHER_GRADIENTS, PUSH_ON_DEVICE)),

  /** The same, but some workers of this machine train nothing else. */
  CORE_ONLY(
      core("weak workers")
          .asked(
              _ -> "a worker that trains only the core model", "workers that train all parameters")
          .offers(RUNS_BATCHES, WHOLE_PASSES, PAIRS, FURTHER_GRADIENTS)
          .lacks("a weak worker completes its push in main memory", PUSH_ON_DEVICE)
          .limited(CoreChoice::hasCore, CoreChoice::coreOfAdapters));

  private final Terms terms;

  CoreChoice(Terms terms) {
    this.terms = terms;
  }

  @Override
  public Terms terms() {
    return terms;
  }

  private static Terms core(String name) {
    return Terms.of(ENGINE, name)
        .asked(_ -> "a core model", "no core.width and core.layers")
        .lacks("a core model has steps of its own", SAMPLING, FULL_MODEL_ONLY, ONE_OPTIMIZER)
        .needs(WHOLE_PASSES, "a core model is cut out of the full model's layers")
        .limited(CoreChoice::coreOfAdapters);
  }

  /**
   * This is checked here and not with the keys, because a node reads its keys before it knows the
   * run's.
   */
  private static Optional<String> hasCore(RunPlan plan) {
    CoreSection core = CoreSection.of(plan.config());
    return when(
        !core.enabled(),
        "%s in a run without a core model (expected one that was started with core.width or"
            + " core.layers)",
        core.weak().isEmpty() ? "--core or core.training = core" : CoreSection.WEAK.name());
  }

  private static Optional<String> coreOfAdapters(RunPlan plan) {
    RunConfig config = plan.config();
    return when(
        config.model().lora().isPresent()
            && CoreSection.of(config).size().filter(size -> size.width() < 1).isPresent(),
        "a core model with core.width and adapters, whose frozen matrices cannot be sliced"
            + " (expected core.layers alone, or no --lora)");
  }
}
