package org.estafette.training.plan;

import static org.estafette.training.plan.Capability.FULL_MODEL_ONLY;
import static org.estafette.training.plan.Capability.FURTHER_GRADIENTS;
import static org.estafette.training.plan.Capability.NEW_MOMENTS;
import static org.estafette.training.plan.Capability.NO_SUBSERVERS;
import static org.estafette.training.plan.Capability.ONE_OPTIMIZER;
import static org.estafette.training.plan.Capability.PAIRS;
import static org.estafette.training.plan.Capability.PUSH_ON_DEVICE;
import static org.estafette.training.plan.Capability.RUNS_BATCHES;
import static org.estafette.training.plan.Capability.SAMPLING;
import static org.estafette.training.plan.Capability.WHOLE_PASSES;
import static org.estafette.training.plan.Question.ENGINE;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.Extensions;
import org.estafette.training.config.section.Processors;

/** Who computes a step. */
@SuppressWarnings("ImmutableEnumChecker") // Terms are immutable.
public enum EngineKind implements Choice {
  /** The worker itself, on its device. */
  JAVA(
      Terms.of(ENGINE, "built-in engine")
          .offers(
              RUNS_BATCHES,
              WHOLE_PASSES,
              PAIRS,
              SAMPLING,
              FULL_MODEL_ONLY,
              FURTHER_GRADIENTS,
              ONE_OPTIMIZER,
              PUSH_ON_DEVICE,
              NEW_MOMENTS)),

  /** A process with PyTorch, which we start. */
  TORCH(
      Terms.of(ENGINE, "PyTorch engine")
          .asked(
              config ->
                  config.device().engine() == Processors.Engine.TORCH
                      ? "--engine torch"
                      : "the PyTorch engine",
              "--engine java and a model that it can compute")
          .offers(RUNS_BATCHES, PAIRS, SAMPLING, FULL_MODEL_ONLY, FURTHER_GRADIENTS, ONE_OPTIMIZER)
          .lacks(
              "PyTorch computes only the cross-entropy, DPO and GRPO of whole batches",
              WHOLE_PASSES)
          .lacks("PyTorch hands its parameters over in main memory", PUSH_ON_DEVICE)
          .lacks("PyTorch has one set of moments for each worker", NEW_MOMENTS)
          .needs(FULL_MODEL_ONLY, "PyTorch computes the model as transformers defines it")
          .limited(Limits::ofTransformers)),

  /** The user's own program. */
  SCRIPT(
      Terms.of(ENGINE, "your own program")
          .asked(_ -> "a program of your own", "a built-in model")
          // It brings its optimizer, so it has no quarrel with the run's, which is reported as
          // unused.
          .offers(FURTHER_GRADIENTS, ONE_OPTIMIZER, PUSH_ON_DEVICE)
          .lacks("your program reads its data itself", RUNS_BATCHES)
          .lacks(
              "only your program knows the layers of its model, and it computes its own loss",
              WHOLE_PASSES,
              PAIRS,
              SAMPLING,
              FULL_MODEL_ONLY)
          .needs(
              NO_SUBSERVERS,
              "your program gets the models that it evaluates from the main server"));

  private final Terms terms;

  EngineKind(Terms terms) {
    this.terms = terms;
  }

  @Override
  public Terms terms() {
    return terms;
  }

  /** The engine of a run's workers, unless a node brings a program. Nothing is checked. */
  public static Choice of(RunConfig config) {
    return asked(config, Facts.NONE).getFirst();
  }

  /** All that the settings ask for. Their needs refuse a run that asks for more than one. */
  static List<Choice> asked(RunConfig config, Facts facts) {
    List<Choice> asked = new ArrayList<>();
    if (config.model().external() || facts.has(Circumstance.PROGRAM)) {
      asked.add(SCRIPT);
    }

    Planner.ofExtensions(ENGINE, config, facts).stream()
        .sorted(Comparator.comparing(engine -> !engine.dividesModel()))
        .forEach(asked::add);
    if (config.device().engine() == Processors.Engine.TORCH || facts.has(Circumstance.TORCH)) {
      asked.add(TORCH);
    }
    return asked.isEmpty() ? List.of(JAVA) : asked;
  }

  /** See {@link PlanExtension#trainsParts}. */
  public static boolean trainsParts(RunConfig config) {
    return Extensions.any(PlanExtension.class, e -> e.trainsParts(config));
  }
}
