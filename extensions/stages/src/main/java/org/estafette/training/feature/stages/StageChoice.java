package org.estafette.training.feature.stages;

import static org.estafette.training.plan.Capability.FULL_MODEL_ONLY;
import static org.estafette.training.plan.Capability.FURTHER_GRADIENTS;
import static org.estafette.training.plan.Capability.ONE_OPTIMIZER;
import static org.estafette.training.plan.Capability.PAIRS;
import static org.estafette.training.plan.Capability.PUSH_ON_DEVICE;
import static org.estafette.training.plan.Capability.RUNS_BATCHES;
import static org.estafette.training.plan.Capability.SAMPLING;
import static org.estafette.training.plan.Capability.SINGLE_SERVER;
import static org.estafette.training.plan.Capability.WHOLE_PASSES;
import static org.estafette.training.plan.Question.ENGINE;
import static org.estafette.training.plan.Terms.Limit.when;

import java.util.Optional;
import org.estafette.training.config.RunConfig;
import org.estafette.training.plan.Choice;
import org.estafette.training.plan.Facts;
import org.estafette.training.plan.RunPlan;
import org.estafette.training.plan.Terms;

/** What stages need of the rest of a run, and what they offer it. */
@SuppressWarnings("ImmutableEnumChecker") // Terms are immutable.
public enum StageChoice implements Choice {
  /** A chain of stages, each of which has some of the layers. */
  CHAIN(
      Terms.of(ENGINE, "stages")
          .asked(config -> "--stages " + StagesSection.of(config).inWords(), "no --stages")
          .offers(RUNS_BATCHES)
          .lacks("a chain computes only the mean cross-entropy", WHOLE_PASSES, PAIRS, SAMPLING)
          .lacks("no stage has the whole model", FULL_MODEL_ONLY, FURTHER_GRADIENTS, ONE_OPTIMIZER)
          .lacks("a chain's push is put together in main memory", PUSH_ON_DEVICE)
          .needs(FULL_MODEL_ONLY, "a chain divides the layers of the full model")
          .needs(SINGLE_SERVER, "a chain gets its parameters from the coordinator's server")
          .limited(
              StageChoice::servesTokens, StageChoice::microBatch, StageChoice::layersOfStages));

  private final Terms terms;

  StageChoice(Terms terms) {
    this.terms = terms;
  }

  @Override
  public Terms terms() {
    return terms;
  }

  @Override
  public boolean dividesModel() {
    return true;
  }

  @Override
  public boolean needsWholeBatches() {
    return true;
  }

  /** Whether workers may be chains: all of them, or those that are short of memory. */
  public static boolean isAllowedIn(RunPlan plan) {
    // The stages of other machines compute without this one's PyTorch.
    return ChainSettings.wanted(plan.config()) && suits(plan.withoutTorch());
  }

  /** Whether the plan's other choices would go with chains. */
  static boolean suits(RunPlan plan) {
    return plan.refusalOf(CHAIN).isEmpty();
  }

  private static Optional<String> servesTokens(RunPlan plan) {
    RunConfig config = plan.config();
    // With auto, a node that joins would become a stage without anybody having asked.
    return ofStages(
        plan,
        !config.network().files().serveData()
            && (StagesSection.of(config).automatic() || plan.othersCanJoin()),
        "every stage is sent the tokens that it trains on, and this run keeps its data on the"
            + " coordinator; if the other machines may see it, set files.serve-data = true");
  }

  private static Optional<String> microBatch(RunPlan plan) {
    RunConfig config = plan.config();
    return ofStages(
        plan,
        StagesSection.of(config).microBatch() > config.model().stepBatch(),
        "stages.micro-batch = %d (expected at most the %d sequences of a step, which is"
            + " model.batch × model.accumulate)",
        StagesSection.of(config).microBatch(),
        config.model().stepBatch());
  }

  private static Optional<String> layersOfStages(RunPlan plan) {
    Facts.Model model = plan.facts().model();
    if (model == null) {
      return Optional.empty();
    }
    StagesSection stages = StagesSection.of(plan.config());
    int layers = model.layers();
    int byHand = stages.layers().isEmpty() ? layers : stages.layers().getLast().end();
    return ofStages(
            plan,
            layers == 0,
            "model.kind = %s cannot be divided (expected gpt, llama, or a model of --model)",
            plan.config().model().kind().name())
        .or(() ->
            ofStages(
                plan,
                byHand != layers,
                "stages.layers adds up to %d (expected the model's %d layers)",
                byHand,
                layers))
        .or(() ->
            ofStages(
                plan,
                Math.max(2, stages.count()) > layers,
                "the model has %d %s (expected at least one for each stage)",
                layers,
                layers == 1 ? "layer" : "layers"));
  }

  private static Optional<String> ofStages(
      RunPlan plan, boolean broken, String format, Object... values) {
    String count = StagesSection.of(plan.config()).inWords();
    return when(broken, format, values)
        .map(why -> "this run cannot have " + count + " stages: " + why);
  }
}
