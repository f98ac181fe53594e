package org.estafette.training.sweep;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.commons.io.FileUtils;
import org.estafette.format.model.KnownDigests;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.section.EvaluationSection;
import org.estafette.training.config.section.RewardsSection;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.files.DataCheck;
import org.estafette.training.record.RunFolder;
import org.estafette.training.text.Json;

/** Checks that the files which trials read have not changed, since their results are ranked. */
public final class TrialInputs {
  private TrialInputs() {}

  /**
   * @param earlier a trial that has kept its files
   * @param later another one, which need not have begun
   * @throws ConfigException if the data or the model is not the earlier trial's any more
   */
  public static void check(RunFolder earlier, RunFolder later) throws IOException {
    if (!Files.exists(earlier.config())) {
      return; // The user may have deleted the trials' runs.
    }
    RunConfig then = ConfigReader.recorded(earlier.config());
    DataCheck.ofFiles(earlier, then, DataCheck.Occasion.TRIAL, _ -> {});
    if (Files.exists(later.config())
        && hasOtherModel(then, ConfigReader.recorded(later.config()))) {
      throw new ConfigException(
          "the trial in "
              + earlier.path()
              + " began with other files of the model or the tokenizer (expected no change, so"
              + " that the trials compare); put them back as they were, or begin a new sweep");
    }
  }

  /**
   * Compares the files of a trial's functions and own classes with those that earlier trials had,
   * and records any that is new.
   *
   * @throws ConfigException if one has changed
   */
  public static void checkFunctions(SweepFolder sweep, RunFolder trial) throws IOException {
    if (!Files.exists(trial.config())) {
      return;
    }
    RunConfig config = ConfigReader.recorded(trial.config());
    Stream<Path> functions =
        Stream.concat(
                config.rewards().functions().stream(),
                Stream.of(config.output().evaluation().judge()))
            .filter(EvaluationSection::isReward)
            .map(RewardsSection::fileOf);
    Stream<Path> classes =
        config
            .settings()
            .all()
            .map(setting -> String.valueOf(setting.value().unwrapped()))
            .filter(name -> name.matches("[\\w.$]+"))
            .map(name -> ClassLoader.getSystemResource(name.replace('.', '/') + ".class"))
            .flatMap(url -> Stream.ofNullable(FileUtils.toFile(url)))
            .map(File::toPath);
    List<Path> files = Stream.concat(functions, classes).filter(Files::exists).toList();
    Path record = sweep.runs().resolve("functions.json");
    Map<String, String> digests = new TreeMap<>();
    if (Files.exists(record)) {
      digests.putAll(Json.LINES.readerForMapOf(String.class).readValue(record.toFile()));
    }
    for (Path file : files) {
      String now = KnownDigests.of(file, _ -> {});
      if (!digests.computeIfAbsent(file.toString(), _ -> now).equals(now)) {
        throw new ConfigException(
            file
                + " has changed since the sweep's earlier trials (expected no change, so that their"
                + " results compare); put it back as it was, or begin a new sweep");
      }
    }
    if (!files.isEmpty()) {
      RunFolder.replace(record, Json.line(digests) + "\n");
    }
  }

  /** A sweep may name several models on purpose. */
  private static boolean hasOtherModel(RunConfig then, RunConfig now) {
    return Stream.of("model.init", "data.tokenizer")
            .allMatch(key -> text(then, key).equals(text(now, key)))
        && !text(then, "model.digest").isEmpty()
        && !text(then, "model.digest").equals(text(now, "model.digest"));
  }

  private static String text(RunConfig config, String key) {
    String path = "estafette." + key;
    return config.source().hasPath(path) ? config.source().getString(path) : "";
  }
}
