package org.estafette.actor.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.estafette.actor.config.RunConfig;
import org.estafette.actor.run.BaseSettings;
import org.estafette.format.model.ModelArchitecture;
import org.estafette.format.model.ModelFolder;
import org.estafette.format.model.PretrainedProvider;
import org.estafette.format.model.StoredAdapter;
import org.jspecify.annotations.Nullable;

/**
 * The settings that {@code --model DIR} implies.
 *
 * @param folder the model
 * @param settings the model and its tokenizer
 * @param defaults apply unless the configuration or the command line overrides them
 */
record PretrainedSettings(
    ModelFolder folder, Map<String, String> settings, Map<String, String> defaults) {
  /** Fine-tuning rarely needs a longer context, which takes a lot of memory. */
  private static final int CONTEXT = 512;

  /**
   * Peak learning rate times the model's width. A trained model needs a fraction of what a new one
   * takes, and wide ones need less: 1.5e-5 for a width of 2048.
   */
  private static final double RATE = 0.03;

  /** Above this rate, small models pretrained on similar text get worse before they get better. */
  private static final double MAX_RATE = 1e-4;

  private static final String NONE = TrainingOptions.quoted("");

  private static final Pattern TOKENIZER_FILE =
      Pattern.compile("(tokenizer|vocab|merges|special_tokens|added_tokens|chat_template).*");

  static PretrainedSettings of(Path path, @Nullable Path base) throws IOException {
    ModelFolder folder = StoredModel.open(path, base);
    ModelArchitecture form = folder.form();
    String location = TrainingOptions.absolute(folder.path());
    Map<String, String> settings = new LinkedHashMap<>();
    settings.put("model.kind", PretrainedProvider.KIND);
    settings.put("model.pretrained.config", TrainingOptions.quoted(form.text()));
    StoredAdapter adapter = folder.adapters();
    settings.put(
        "model.init", adapter == null ? location : TrainingOptions.absolute(adapter.base().path()));
    settings.put("model.adapter", adapter == null ? NONE : location);
    // The configuration may be a copy of that of another model's run.
    settings.put("model.digest", NONE);
    settings.put("model.lora.config", NONE);
    settings.put("data.tokenizer", TrainingOptions.absolute(tokenizer(folder)));
    Map<String, String> defaults = new LinkedHashMap<>();
    defaults.put("model.context", String.valueOf(Math.min(CONTEXT, form.positions())));
    defaults.put("compute.precision", "auto");
    defaults.put("tuning", "on");
    defaults.put("inner.optimizer", "adamw");
    double rate = Math.min(MAX_RATE, RATE / form.width());
    defaults.put("inner.rate", String.format(Locale.ROOT, "%.2g", rate));
    return new PretrainedSettings(folder, settings, defaults);
  }

  /** An adapter's copy of its base's tokenizer is not used, so that nodes need only the base. */
  private static Path tokenizer(ModelFolder folder) throws IOException {
    StoredAdapter adapter = folder.adapters();
    Path own = folder.tokenizerFolder();
    if (adapter == null) {
      return own;
    }
    Path original = adapter.base().tokenizerFolder();
    try (Stream<Path> ours = Files.list(own);
        Stream<Path> theirs = Files.list(original)) {
      for (Path name :
          Stream.concat(ours, theirs)
              .map(Path::getFileName)
              .filter(n -> TOKENIZER_FILE.matcher(n.toString()).matches())
              .toList()) {
        if (!Files.exists(own.resolve(name))
            || !Files.exists(original.resolve(name))
            || Files.mismatch(own.resolve(name), original.resolve(name)) >= 0) {
          return own;
        }
      }
    }
    return original;
  }

  /** Refuses a run that would feed bytes to a model whose tokenizer is missing. */
  void checkTokenizer(RunConfig config) throws IOException {
    if (TrainingOptions.quoted(BaseSettings.tokenizer(config))
        .equals(settings.get("data.tokenizer"))) {
      folder.checkTokenizer();
    }
  }
}
