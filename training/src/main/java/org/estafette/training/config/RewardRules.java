package org.estafette.training.config;

import static org.estafette.training.config.Rule.choose;
import static org.estafette.training.config.Rule.replace;

import java.util.List;
import java.util.stream.Stream;

/** The defaults of {@code --reward}. Its learning rate is in {@link RateRules}. */
final class RewardRules {
  private static final String SCORES = RewardsSection.SCORES.name();
  private static final String FUNCTIONS = RewardsSection.FUNCTIONS.name();

  /** Only this machine's user can name code for it, and a coordinator cannot. */
  private static final List<Rule> OWN_FUNCTIONS =
      List.of(
          replace(
              FUNCTIONS,
              run ->
                  run.onCommandLine(SCORES)
                      ? !run.onCommandLine(FUNCTIONS)
                      : !run.source(FUNCTIONS).isUser(),
              run -> RewardsSection.located(scores(run)),
              "where the reward functions are"),
          replace(
              SCORES,
              _ -> true,
              run -> scores(run).stream().map(RewardsSection::nameOf).toList(),
              "other machines learn only the names of the functions"));

  private static final List<Rule> DEFAULTS =
      List.of(
          choose("data.problems", true, _ -> true, "rewards are for answers to problems"),
          choose("data.pack-tokens", 1, _ -> true, "each problem is a sequence of its own"),
          choose("model.batch", 2, _ -> true, "small steps learn most from each answer"),
          choose(
              RewardsSection.REASONING_TOKENS.name(),
              1024,
              run -> run.values().get(EvaluationSection.ANSWER_TOKENS) == 0,
              "any model may have been taught to reason first"),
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

  private static boolean hasCosine(Draft run) {
    return run.is("schedule.kind", "cosine");
  }

  private static boolean namesFunctions(Draft run) {
    return run.source(SCORES).isUser()
        && scores(run).stream().anyMatch(EvaluationSection::isReward);
  }

  private static List<String> scores(Draft run) {
    return run.values().get(RewardsSection.SCORES);
  }
}
