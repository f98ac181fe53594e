package org.estafette.lab.cli;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.estafette.actor.config.ConfigException;
import org.estafette.cli.DryRun;
import org.estafette.lab.experiment.Experiment;
import org.estafette.lab.reproduce.MachineSpeedup;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code estafette reproduce machines}. */
final class MachinesOptions {
  @Option(
      names = "--model",
      paramLabel = "MODEL",
      description = "For machines: the model to fine-tune, as for `train`.")
  @Nullable Path model;

  @Option(
      names = "--validation",
      paramLabel = "PATH",
      description = "For machines: held-out chats, as for `train`.")
  @Nullable Path validation;

  @Option(
      names = "--rows",
      paramLabel = "NAME",
      split = ",",
      description =
          "For machines: some of two, four, eight, unequal, gpus, slow, very-slow, slow-link, joins"
              + " and leaves. Default: all.")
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
      description = "For machines: how many seeds, from --seed on. Default: 3.")
  @Nullable Integer seeds;

  @Option(
      names = "--no-bounds",
      description = "For machines: leave out the bounds, which take three runs or more each.")
  boolean noBounds;

  @Option(
      names = "--set",
      paramLabel = "key=value",
      description = "For machines: sets a key in the runs with several machines; may be repeated.")
  List<String> set = List.of();

  @Option(
      names = "--set-all",
      paramLabel = "key=value",
      description = "For machines: sets a key in all runs; may be repeated.")
  List<String> setAll = List.of();

  /**
   * @param folder of the results
   */
  Experiment experiment(@Nullable Path data, Path folder) {
    if (model == null || data == null) {
      return new MachineSpeedup(null);
    }
    if (steps.stream().anyMatch(n -> n < 1) || (seeds != null && seeds < 1)) {
      throw new ConfigException(
          "reproduce machines" + typed() + " (expected --steps and --seeds of at least 1)");
    }
    List<String> all = new ArrayList<>(List.of("--model=" + model, "--data=" + data, "--lora"));
    if (validation != null) {
      all.add("--validation=" + validation);
    }
    for (String setting : setAll) {
      if (setting.matches("\\s*(estafette\\.)?(tokens|epochs|seed|workers\\.count)\\s*=.*")) {
        throw new ConfigException(
            "--set-all " + setting + " (expected --steps, --seed or --rows, which decide this)");
      }
      all.add("--set=" + setting);
    }
    return new MachineSpeedup(
        new MachineSpeedup.Request(
            DryRun::open, all, set, rows, steps, seeds, !noBounds, folder.resolve("runs")));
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
