package org.estafette.cli.train;

import java.util.List;
import org.estafette.cli.options.ScoreOptions;
import org.estafette.training.config.setting.Settings;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of a run that learns from rewards. */
final class RewardOptions {
  @Option(
      names = "--reward",
      paramLabel = "SCORE",
      description =
          "Learn from the model's own answers with GRPO; may be repeated. The reward is "
              + ScoreOptions.SCORES)
  @Nullable List<String> scores;

  @Option(
      names = "--reward-weights",
      paramLabel = "W",
      split = ",",
      description = "The weight of each --reward. Default: 1.")
  @Nullable List<Double> weights;

  @Option(
      names = "--group",
      paramLabel = "N",
      description = "Answers (rollouts) to each problem. Default: 8.")
  @Nullable Integer group;

  @Option(
      names = "--temperature",
      paramLabel = "T",
      description = "Temperature at which answers are sampled. Default: 0.7.")
  @Nullable Double temperature;

  Settings settings() {
    return Settings.NONE
        .withOption("--reward", "rewards.scores", scores)
        .withOption("--reward-weights", "rewards.weights", weights)
        .withOption("--group", "rewards.group", group)
        .withOption("--temperature", "rewards.temperature", temperature);
  }
}
