package org.estafette.lab.cli;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.estafette.cli.train.DryRun;
import org.estafette.lab.experiment.Experiment;
import org.estafette.lab.reproduce.MachineSpeedup;
import org.estafette.lab.reproduce.RewardSpeedup;
import org.estafette.training.config.section.RewardsSection;
import org.estafette.training.config.setting.ConfigException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code estafette reproduce machines} and {@code rewards}. */
final class MachinesOptions {
  @Option(
      names = "--model",
      paramLabel = "MODEL",
      description = "For machines and rewards: the model to fine-tune, as for `train`.")
  @Nullable Path model;

  @Option(
      names = "--validation",
      paramLabel = "PATH",
      description = "For machines and rewards: held-out data, as for `train`.")
  @Nullable Path validation;

  @Option(
      names = "--rows",
      paramLabel = "NAME",
      split = ",",
      description =
          "For machines and rewards: some of two, four, eight, unequal, gpus, slow, very-slow,"
              + " slow-link, joins and leaves; rewards has weak and garbage in place of gpus and"
              + " slow. Default: all.")
  List<String> rows = List.of();

  @Option(
      names = "--steps",
      paramLabel = "N",
      split = ",",
      description = "For machines: the lengths of the runs. Default: 120,500, and 2000 for gpus.")
  List<Integer> steps = List.of();

  @Option(
      names = "--seeds",
      paramLabel = "N",
      description =
          "For machines and rewards: how many seeds, from --seed on. Default: 3 for"
              + " machines and 8 for rewards, or 1 and 2 with --quick.")
  @Nullable Integer seeds;

  @Option(
      names = "--no-bounds",
      description =
          "For machines and rewards: leave out the bounds, which take three runs or more each. With"
              + " rewards, one machine then keeps the default batch and rate.")
  boolean noBounds;

  @Option(
      names = "--set",
      paramLabel = "key=value",
      description =
          "For machines and rewards: sets a key in the runs with several machines; may be"
              + " repeated.")
  List<String> set = List.of();

  @Option(
      names = "--set-all",
      paramLabel = "key=value",
      description = "For machines and rewards: sets a key in all runs; may be repeated.")
  List<String> setAll = List.of();

  @Option(
      names = "--reward",
      paramLabel = "SCORE",
      description = "For rewards: the reward, as for `train`.")
  @Nullable String reward;

  @Option(
      names = "--answer-tokens",
      paramLabel = "N",
      description =
          "For rewards: the most tokens of an answer, by which a step's time is reckoned.")
  @Nullable Integer answerTokens;

  @Option(
      names = "--target",
      paramLabel = "X",
      description = "For rewards: the held-out score to reach.")
  @Nullable Double target;

  Experiment experiment(@Nullable Path data, Path results) {
    if (reward != null || answerTokens != null || target != null) {
      throw new ConfigException(
          "reproduce machines"
              + typed()
              + " (expected --reward, --answer-tokens and --target only for rewards)");
    }
    return new MachineSpeedup(request(data, results.resolve("runs"), "tokens|epochs"));
  }

  Experiment withRewards(@Nullable Path data, Path results) {
    if (!steps.isEmpty()) {
      throw new ConfigException(
          "reproduce rewards --steps (expected --set-all epochs=N for the length of the runs)");
    }
    if (reward == null || answerTokens == null || target == null) {
      return new RewardSpeedup(null, 0);
    }
    return new RewardSpeedup(
        request(
            data,
            results.resolve("runs-to-" + target),
            "workers.step-seconds",
            "--reward=" + reward,
            "--answer-tokens=" + answerTokens),
        target);
  }

  /**
   * Null if model or data are missing.
   *
   * @param decided a pattern of further keys that the experiment sets
   * @param options further ones of {@code train}
   */
  private MachineSpeedup.@Nullable Request request(
      @Nullable Path data, Path runs, String decided, String... options) {
    if (model == null || data == null) {
      return null;
    }
    if (steps.stream().anyMatch(n -> n < 1) || (seeds != null && seeds < 1)) {
      throw new ConfigException(
          "reproduce" + typed() + " (expected --steps and --seeds of at least 1)");
    }
    List<String> all = new ArrayList<>(List.of("--model=" + model, "--data=" + data, "--lora"));
    all.addAll(List.of(options));
    if (validation != null) {
      all.add("--validation=" + validation);
    }
    for (String setting : setAll) {
      if (setting.matches("\\s*(estafette\\.)?(" + decided + "|seed|workers\\.count)\\s*=.*")) {
        throw new ConfigException(
            "--set-all "
                + setting
                + " (expected another key: the experiment and its options decide this one)");
      }
      all.add("--set=" + setting);
    }
    return new MachineSpeedup.Request(DryRun::open, all, set, rows, steps, seeds, !noBounds, runs);
  }

  /** Those that were given, each after a space, and without the folders of this machine. */
  String typed() {
    List<String> given = new ArrayList<>();
    if (model != null) {
      given.add("--model " + (model.isAbsolute() ? model.getFileName() : model));
    }
    if (validation != null) {
      given.add("--validation " + validation.getFileName());
    }
    if (reward != null) {
      given.add("--reward " + RewardsSection.nameOf(reward));
    }
    if (answerTokens != null) {
      given.add("--answer-tokens " + answerTokens);
    }
    if (target != null) {
      given.add("--target " + target);
    }
    if (!rows.isEmpty()) {
      given.add("--rows " + String.join(",", rows));
    }
    if (!steps.isEmpty()) {
      given.add(
          steps.stream().map(String::valueOf).collect(Collectors.joining(",", "--steps ", "")));
    }
    if (seeds != null) {
      given.add("--seeds " + seeds);
    }
    if (noBounds) {
      given.add("--no-bounds");
    }
    set.forEach(setting -> given.add("--set " + setting));
    setAll.forEach(setting -> given.add("--set-all " + setting));
    return given.stream().map(option -> " " + option).collect(Collectors.joining());
  }
}
