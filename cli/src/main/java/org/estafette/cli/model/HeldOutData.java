package org.estafette.cli.model;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.estafette.actor.session.CheckpointLocator;
import org.estafette.actor.session.StoredModel;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.cli.options.TypedValues;
import org.estafette.format.data.folder.DataSetName;
import org.estafette.format.model.ModelFolder;
import org.estafette.format.tokenizer.TokenizerFolder;
import org.estafette.notice.Texts;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.model.BaseSettings;
import org.estafette.training.plan.EngineKind;
import org.jspecify.annotations.Nullable;

/** {@code evaluate MODEL --data RUN}: what a run has held out, for measuring another model. */
record HeldOutData(Path folder, RunConfig run) {
  /** All that decides which tokens are held out, and which of them the first batches have. */
  private static final List<String> KEYS =
      List.of(
          "seed",
          "model.context",
          "model.batch",
          "model.accumulate",
          "data.path",
          "data.validation",
          "data.reading",
          "data.stream",
          "data.weights",
          "data.encoding",
          "data.max-bytes",
          "data.field",
          "data.fields",
          "data.tokenizer-for",
          "data.chat-template",
          "data.chat-date",
          "data.skip-bad-records",
          "data.problems",
          "data.pack-tokens");

  /** Null unless the values of {@code --data} are one run folder. */
  static @Nullable HeldOutData of(@Nullable List<String> data) {
    if (data == null || data.size() != 1 || DataSetName.of(data.getFirst()) != null) {
      return null;
    }
    Path folder = Path.of(data.getFirst());
    Path conf = folder.resolve("config.conf");
    return Files.isRegularFile(conf) && Files.isDirectory(folder.resolve("checkpoints"))
        ? new HeldOutData(folder, ConfigReader.recorded(conf))
        : null;
  }

  /** How to measure the model that the run began with; empty if that cannot be done. */
  String advice() {
    String start = run.model().adapter().isEmpty() ? run.model().init() : run.model().adapter();
    return start.isEmpty() || !run.data().isText() || !StoredModel.isExternal(Path.of(start))
        ? ""
        : Texts.format(
            "; to measure its base on the same part: estafette evaluate %s --data %s",
            start, folder);
  }

  /**
   * The settings with which a model gets the same examples as the run.
   *
   * @throws ConfigException if it has other tokens, by whose hash chats are held out
   */
  Settings settings(ModelFolder model) throws IOException {
    Path saved = CheckpointLocator.open(folder).folder();
    if (!run.data().isText()
        || EngineKind.of(run) == EngineKind.SCRIPT
        || !hasSameTokens(model, saved)) {
      throw refusal(model.location());
    }
    String why = "as in the run whose data is measured";
    Settings settings = Settings.NONE;
    for (String key : KEYS) {
      settings = settings.withDerived(key, run.settings().get(key).value().unwrapped(), why);
    }
    // The model may have another chat template. If the base has moved, the run has its own copy.
    String tokenizer = BaseSettings.tokenizer(run);
    boolean moved = Path.of(tokenizer).isAbsolute() && !Files.exists(Path.of(tokenizer));
    return settings.withDerived(
        "data.tokenizer", moved ? TypedValues.absolute(saved) : tokenizer, why);
  }

  private static boolean hasSameTokens(ModelFolder model, Path checkpoint) throws IOException {
    Tokenizer one = model.tokenizer();
    Tokenizer other = TokenizerFolder.open(checkpoint);
    return one.vocabulary() == other.vocabulary()
        && IntStream.range(0, one.vocabulary())
            .allMatch(token -> one.decode(token).equals(other.decode(token)));
  }

  ConfigException refusal(Object model) {
    return ConfigException.formatted(
        "evaluate %s on what %s has held out (expected a run on text or chats, and the folder"
            + " or name of a model with the same tokenizer, such as its base); to compare any"
            + " two models, give both the same file with --data",
        model, folder);
  }
}
