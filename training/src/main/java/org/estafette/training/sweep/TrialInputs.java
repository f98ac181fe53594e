package org.estafette.training.sweep;

import java.io.IOException;
import java.nio.file.Files;
import java.util.stream.Stream;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.files.DataCheck;
import org.estafette.training.record.RunFolder;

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
