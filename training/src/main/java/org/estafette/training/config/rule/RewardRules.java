package org.estafette.training.config.rule;

import static org.estafette.training.config.rule.Rule.choose;
import static org.estafette.training.config.rule.Rule.replace;

import java.util.List;
import java.util.stream.Stream;
import org.estafette.training.config.section.Epochs;
import org.estafette.training.config.section.EvaluationSection;
import org.estafette.training.config.section.ModelSection;
import org.estafette.training.config.section.RewardsSection;

/** The defaults of {@code --reward}. Its learning rate is in {@link RateRules}. */
final class RewardRules {
  private static final String SCORES = RewardsSection.SCORES.name();
  private static final String FUNCTIONS = RewardsSection.FUNCTIONS.name();

  private static final int SMALL_BATCH = 2;
  private static final int MEDIUM_BATCH = 4;
  private static final int LARGE_BATCH = 8;
  private static final int FEWEST_STEPS = 16;

  /** On a CPU the large batch saves little time, so it pays only from this many steps on. */
  private static final int STEPS_OF_LONG_RUN = 64;

  /** Only this machine's user may name code to run here. A coordinator sends just the names. */
  private static final List<Rule> OWN_FUNCTIONS =
      List.of(
          replace(
              FUNCTIONS,
              run -> !run.isSet(FUNCTIONS),
              run -> RewardsSection.located(scores(run)),
              "where the reward functions are"),
          replace(
              SCORES,
              _ -> true,
              run -> scores(run).stream().map(RewardsSection::nameOf).toList(),
              "other machines learn only the names of the functions"));

  private static final List<Rule> DEFAULTS =
      List.of(
          choose(
              RewardsSection.METHOD.name(),
              RewardsSection.REDRAW,
              _ -> true,
              "plain GRPO can stall once all answers of a group are alike"),
          choose(
              "rewards.temperature",
              0.7,
              RewardRules::redraws,
              "right answers are then more frequent, and redraws keep the model exploring"),
          choose("data.problems", true, _ -> true, "rewards are for answers to problems"),
          choose("data.pack-tokens", 1, _ -> true, "each problem is a sequence of its own"),
          Rule.compute(
              "model.batch",
              run -> batchOfMachine(run) > SMALL_BATCH,
              RewardRules::batchOfMachine,
              "this machine samples more answers at once for less, and the run has enough steps"),
          choose("model.batch", SMALL_BATCH, _ -> true, "small steps learn most from each answer"),
          choose(
              RewardsSection.REASONING_TOKENS.name(),
              1024,
              run -> run.values().get(EvaluationSection.ANSWER_TOKENS) == 0,
              "any model may have been taught to reason first"),
          choose(
              "schedule.warmup",
              0,
              run -> hasCosine(run) && redraws(run),
              "the first answers teach most, and redraws undo a hasty start"),
          choose(
              "schedule.warmup",
              0.1,
              RewardRules::hasCosine,
              "AdamW's first steps are its longest, and can make all answers of a group alike"),
          choose(
              "schedule.floor",
              0.5,
              RewardRules::hasCosine,
              "a model often finds the right answers only late in a run"));

  static final List<Rule> ALL =
      Stream.concat(
              Rule.when(RewardRules::namesFunctions, OWN_FUNCTIONS).stream(),
              Rule.when(run -> run.isNew() && hasRewards(run), DEFAULTS).stream())
          .toList();

  private RewardRules() {}

  static boolean hasRewards(Draft run) {
    return !scores(run).isEmpty();
  }

  /**
   * Several CPU workers form a larger batch together. Machines that may join do not count: they may
   * never come, and slow ones take only a part of a batch.
   */
  private static int batchOfMachine(Draft run) {
    if (!redraws(run)
        || !run.hasData()
        || !run.hasDefault("model.accumulate")
        || run.isGiven("tokens")
        || !run.hasDefault("rewards.group")) {
      return SMALL_BATCH;
    }
    boolean gpu = run.hasMachine() && run.machine().onGpu();
    boolean alone = run.workers() == 1;
    double epochs = Epochs.read(run.values()).count();
    long problems = Math.round(run.data().samples() * (epochs > 0 ? epochs : 1));
    boolean isLong = problems >= STEPS_OF_LONG_RUN * LARGE_BATCH;
    int wanted = gpu || (alone && isLong) ? LARGE_BATCH : alone ? MEDIUM_BATCH : SMALL_BATCH;
    return Math.clamp(
        Long.highestOneBit(problems / FEWEST_STEPS / run.workers()), SMALL_BATCH, wanted);
  }

  /** The factor on the rate is fixed: one that grew with √batch was too high for 8 problems. */
  static double gainOfBatch(Draft run) {
    return hasRewards(run) && redraws(run) && run.values().get(ModelSection.BATCH) >= MEDIUM_BATCH
        ? 1.4
        : 1;
  }

  private static boolean redraws(Draft run) {
    return run.is(RewardsSection.METHOD.name(), RewardsSection.REDRAW);
  }

  private static boolean hasCosine(Draft run) {
    return run.is("schedule.kind", "cosine");
  }

  private static boolean namesFunctions(Draft run) {
    return run.isSet(SCORES) && scores(run).stream().anyMatch(EvaluationSection::isReward);
  }

  private static List<String> scores(Draft run) {
    return run.values().get(RewardsSection.SCORES);
  }
}
