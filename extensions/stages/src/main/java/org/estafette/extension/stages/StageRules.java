package org.estafette.extension.stages;

import static org.estafette.training.config.rule.Rule.choose;
import static org.estafette.training.config.rule.Rule.compute;
import static org.estafette.training.config.rule.Rule.keep;
import static org.estafette.training.config.rule.Rule.replace;
import static org.estafette.training.config.rule.TuningRules.isFineTuning;
import static org.estafette.training.config.rule.TuningRules.sequences;
import static org.estafette.training.config.rule.TuningRules.steps;

import com.google.auto.service.AutoService;
import java.util.List;
import java.util.Optional;
import org.estafette.training.config.key.SectionReader;
import org.estafette.training.config.rule.Draft;
import org.estafette.training.config.rule.Rule;
import org.estafette.training.config.rule.RuleProvider;
import org.estafette.training.config.section.LocalStepsSection;
import org.estafette.training.config.section.ModelSection;
import org.estafette.training.feature.stages.StagesSection;

/**
 * What tuning chooses for a run with stages. A lone chain gets rounds of at least 8 steps, because
 * it fills and drains once a round. With stashed weights, NAdam replaces AdamW, and a late gradient
 * acts like more momentum. Muon stays, because it learns much faster than either.
 */
@AutoService(RuleProvider.class)
public final class StageRules implements RuleProvider {
  private static final String COUNT = "local-steps.count";

  /** The micro-batches for each further stage that keep a chain busy for 8/9 of the time. */
  private static final int FULL_PIPELINE = 8;

  private static final String STALE_GRADIENTS =
      "this optimizer corrects for the stale gradients of this stages.schedule";
  private static final String WHOLE_STEPS = "few steps should be in the pipeline at a time";

  private static final Rule OPTIMIZER_OF_SCHEDULE =
      compute(
              "inner.optimizer",
              run -> optimizerOfSchedule(run).isPresent(),
              run -> optimizerOfSchedule(run).orElseThrow(),
              STALE_GRADIENTS)
          .listed();

  /** Chooses the schedule's optimizer in place of the AdamW that a stored model has brought. */
  private static final Rule INSTEAD_OF_ADAMW =
      replace(
          "inner.optimizer",
          run -> run.isChosen("inner.optimizer") && optimizerOfSchedule(run).isPresent(),
          run -> optimizerOfSchedule(run).orElseThrow(),
          STALE_GRADIENTS);

  /** These rules hold without tuning as well, since a schedule of stages needs its optimizer. */
  private static final List<Rule> WITHOUT_TUNING = List.of(INSTEAD_OF_ADAMW, OPTIMIZER_OF_SCHEDULE);

  private static final List<Rule> STAGES =
      List.of(
          // Cutting a small step finer gives small products, and repeats what chats begin with.
          choose(
                  "stages.schedule",
                  "stash",
                  StageRules::pipelinesSteps,
                  "a step has too few micro-batches to fill the pipeline, so steps overlap")
              .listed(),
          INSTEAD_OF_ADAMW,
          choose("stages.micro-batch", 1, StageRules::stashesSteps, WHOLE_STEPS).detail(),
          choose("stages.queue", 0, StageRules::stashesSteps, WHOLE_STEPS).detail(),
          // Validations and checkpoints come between rounds, so a short run needs several.
          compute(
                  COUNT,
                  StageRules::stashesSteps,
                  run -> Math.clamp(steps(run) / 4, FULL_PIPELINE, 32),
                  "filling and draining the pipeline costs several steps in every round")
              .listed(),
          choose(
                  "inner.beta1",
                  0.6,
                  run -> stashesSteps(run) && run.is("inner.optimizer", "nadam"),
                  "a stale gradient acts like more momentum")
              .detail(),
          choose(
                  COUNT,
                  8,
                  run -> hasStages(run) && run.workers() == 1,
                  "the pipeline fills, drains and synchronizes its parameters once a round")
              .listed(),
          choose(
                  "channel.term",
                  "4MiB",
                  StageRules::hasStages,
                  "a stage has streams to its neighbours too, and little memory to spare")
              .detail(),
          keep(
                  "exchange.overlap",
                  StageRules::hasStages,
                  "a pipeline cannot train while it synchronizes its parameters")
              .detail());

  @Override
  public List<Rule> firstTuning() {
    return STAGES;
  }

  @Override
  public List<Rule> withoutTuning() {
    return WITHOUT_TUNING;
  }

  @Override
  public List<String> shapingSections() {
    return List.of("stages");
  }

  @Override
  public boolean excludesScheduler(Draft run) {
    return hasStages(run);
  }

  private static boolean hasStages(Draft run) {
    return StagesSection.count(run.values()) > 1;
  }

  /**
   * Whether a chain that is alone is better filled with a round's steps than with parts of one
   * step. Only copies of adapters are small enough to be stashed unasked.
   */
  private static boolean pipelinesSteps(Draft run) {
    SectionReader v = run.values();
    return hasStages(run)
        && run.workers() == 1
        && isFineTuning(run)
        && v.get(ModelSection.LORA_RANK) > 0
        && sequences(run) < FULL_PIPELINE * (StagesSection.count(v) - 1)
        && !run.is("local-steps.schedule", "global-batch")
        && (run.isOpen(COUNT) || v.get(LocalStepsSection.COUNT) >= FULL_PIPELINE);
  }

  private static boolean stashesSteps(Draft run) {
    return pipelinesSteps(run) && run.is("stages.schedule", "stash");
  }

  private static Optional<String> optimizerOfSchedule(Draft run) {
    return StagesSection.optimizer(StagesSection.count(run.values()), run.text("stages.schedule"));
  }
}
