package org.estafette.training.config.section;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.UnaryOperator;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.method.Scope;
import org.estafette.algorithm.reward.Advantages;
import org.estafette.algorithm.reward.Grpo;
import org.estafette.training.config.key.Keys;
import org.estafette.training.config.key.SectionReader;
import org.estafette.training.config.setting.ConfigException;

/**
 * {@code estafette.rewards}.
 *
 * @param scores as {@code --score} takes them; empty unless the run learns from rewards
 * @param weights one for each score
 * @param functions that this machine's user has named, each with its file's path
 * @param group answers to each problem
 * @param reasoningTokens by which the default limit grows for an answer that reasons
 * @param timeout of one call of a function
 * @param redraws whether groups that are stuck are drawn again
 */
public record RewardsSection(
    List<String> scores,
    List<Double> weights,
    List<String> functions,
    int group,
    int reasoningTokens,
    Duration timeout,
    Advantages advantages,
    boolean redraws,
    Grpo method) {
  /** Each score is a figure of the run, and a run has few of those. */
  private static final int MOST_SCORES = 8;

  public static final Option<List<String>> SCORES =
      Option.list(
              "rewards.scores",
              "a list of exact, number, json, tool-call, regex:PATTERN or FILE.py:FUNCTION",
              given ->
                  given instanceof String score
                          && (EvaluationSection.isBuiltIn(score)
                              || EvaluationSection.isReward(score))
                      ? score
                      : null,
              "What rewards an answer. With any, the run learns from rewards.")
          .where(
              "at most "
                  + MOST_SCORES
                  + " of exact, number, json, tool-call, regex:PATTERN or FILE.py:FUNCTION",
              all -> all.size() <= MOST_SCORES);
  private static final Option<List<Double>> WEIGHTS =
      Option.numbers("rewards.weights", Range.ANY, "The weight of each score; empty for 1 each.");
  public static final Option<List<String>> FUNCTIONS =
      Option.list(
              "rewards.functions",
              "a list of FILE.py:FUNCTION",
              given ->
                  given instanceof String name && EvaluationSection.isReward(name) ? name : null,
              "Where this machine has the functions among the scores. It runs no others.")
          .in(Scope.MACHINE);
  private static final Option<Integer> GROUP =
      Option.integer("rewards.group", 8, Range.within(2, 1024), "Answers to each problem.");
  public static final Option<Integer> REASONING_TOKENS =
      Option.integer(
          "rewards.reasoning-tokens",
          0,
          Range.within(0, 32_768),
          "Further tokens for an answer that reasons, unless its limit is set; a new run takes"
              + " 1,024.");
  private static final Option<Double> TEMPERATURE =
      Option.number(
          "rewards.temperature",
          1,
          Range.within(0.01, 10),
          "The temperature at which answers are sampled; a new run with redraws takes 0.7.");
  public static final String REDRAW = "redraw";

  public static final Option<String> METHOD =
      Option.choice(
          "rewards.method",
          "grpo",
          List.of("grpo", REDRAW),
          "Plain GRPO, or one that draws stuck groups again; a new run takes redraw.");
  private static final Option<Boolean> SCALE =
      Option.flag(
          "rewards.scale",
          true,
          "Divide an advantage by its group's standard deviation, as TRL does by default.");
  private static final Option<Double> BETA =
      Option.number(
          "rewards.beta",
          0,
          Range.atLeast(0),
          "The weight of the KL term, which keeps the model close to where it began.");
  private static final Option<Duration> TIMEOUT =
      Option.duration(
              "rewards.timeout",
              "60s",
              Range.above(0),
              "The time that a function gets for the answers of one step.")
          .in(Scope.ADJUSTABLE);

  /** The clipping of DAPO (Yu et al., 2025), which leaves unlikely tokens more room to grow. */
  private static final double EPSILON = 0.2;

  private static final double EPSILON_HIGH = 0.28;

  public static final Keys KEYS =
      new Keys()
          .section("rewards", "Learning from rewards with GRPO, explained in docs/rewards.md.")
          .add(
              SCORES,
              WEIGHTS,
              FUNCTIONS,
              GROUP,
              REASONING_TOKENS,
              TEMPERATURE,
              METHOD,
              SCALE,
              BETA,
              TIMEOUT);

  public static RewardsSection read(SectionReader v) {
    List<String> scores = v.get(SCORES);
    List<Double> weights = v.get(WEIGHTS);
    if (!scores.isEmpty() && !weights.isEmpty() && weights.size() != scores.size()) {
      throw new ConfigException(
          "rewards.weights = " + weights + " (expected one weight for each of " + scores + ")");
    }
    return new RewardsSection(
        scores,
        weights.isEmpty() ? Collections.nCopies(scores.size(), 1.0) : weights,
        v.get(FUNCTIONS),
        v.get(GROUP),
        v.get(REASONING_TOKENS),
        v.get(TIMEOUT),
        v.get(SCALE) ? Advantages.STANDARDIZED : Advantages.CENTRED,
        v.get(METHOD).equals(REDRAW),
        new Grpo(v.get(TEMPERATURE), EPSILON, EPSILON_HIGH, v.get(BETA)));
  }

  /** Whether the run learns from rewards. */
  public boolean enabled() {
    return !scores.isEmpty();
  }

  /** The reward of an answer that gets 1 from each score. */
  public double full() {
    return weights.stream().map(weight -> Math.max(0, weight)).reduce(0.0, Double::sum);
  }

  /** The functions among these scores, with absolute paths. */
  public static List<String> located(List<String> scores) {
    return scores.stream()
        .filter(EvaluationSection::isReward)
        .map(score -> withFile(score, file -> file.toAbsolutePath().normalize()))
        .toList();
  }

  /** A score without its function's folder, which is no other machine's business. */
  public static String nameOf(String score) {
    return EvaluationSection.isReward(score) ? withFile(score, Path::getFileName) : score;
  }

  /** The file of a function such as "rewards.py:name". */
  public static Path fileOf(String function) {
    return Path.of(function.substring(0, function.lastIndexOf(':')));
  }

  private static String withFile(String function, UnaryOperator<Path> change) {
    return change.apply(fileOf(function)) + function.substring(function.lastIndexOf(':'));
  }
}
