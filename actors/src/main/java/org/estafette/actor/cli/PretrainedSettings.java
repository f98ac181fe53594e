package org.estafette.actor.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.estafette.actor.config.RunConfig;
import org.estafette.actor.model.BaseSettings;
import org.estafette.format.model.ModelArchitecture;
import org.estafette.format.model.ModelFolder;
import org.estafette.format.model.PretrainedProvider;
import org.estafette.format.model.StoredAdapter;
import org.estafette.format.tokenizer.TokenizerFolder;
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

  static PretrainedSettings of(Path path, @Nullable Path base) throws IOException {
    ModelFolder folder = StoredModel.open(path, base);
    ModelArchitecture form = folder.form();
    String location = TrainingOptions.quoted(folder.location());
    Map<String, String> settings = new LinkedHashMap<>();
    settings.put("model.kind", PretrainedProvider.KIND);
    settings.put("model.pretrained.config", TrainingOptions.quoted(form.text()));
    StoredAdapter adapter = folder.adapters();
    settings.put(
        "model.init",
        adapter == null ? location : TrainingOptions.quoted(adapter.base().location()));
    settings.put("model.adapter", adapter == null ? NONE : location);
    // The configuration may be a copy of that of another model's run.
    settings.put("model.digest", NONE);
    settings.put("model.lora.config", NONE);
    settings.put("data.tokenizer", TrainingOptions.quoted(tokenizer(folder)));
    Map<String, String> defaults = new LinkedHashMap<>();
    defaults.put("model.context", String.valueOf(Math.min(CONTEXT, form.positions())));
    defaults.put("compute.precision", "auto");
    if (form.whyNotBuiltIn().isPresent()) {
      defaults.put("data.rules", "4"); // Earlier ones may lack its tokenizer's class.
    }
    defaults.put("tuning", "on");
    defaults.put("inner.optimizer", "adamw");
    double rate = Math.min(MAX_RATE, RATE / form.width());
    defaults.put("inner.rate", String.format(Locale.ROOT, "%.2g", rate));
    return new PretrainedSettings(folder, settings, defaults);
  }

  /** An adapter's copy of its base's tokenizer is not used, so that nodes need only the base. */
  private static String tokenizer(ModelFolder folder) throws IOException {
    StoredAdapter adapter = folder.adapters();
    Path own = folder.tokenizerFolder();
    if (adapter == null) {
      return folder.location();
    }
    Path original = adapter.base().tokenizerFolder();
    return own.equals(original) || !isSameTokenizer(own, original)
        ? folder.tokenizerLocation()
        : adapter.base().tokenizerLocation();
  }

  /** Compares the files as a checkpoint would save them, without the settings for sampling. */
  private static boolean isSameTokenizer(Path one, Path other) throws IOException {
    try {
      Map<String, byte[]> ours = TokenizerFolder.open(one).files();
      Map<String, byte[]> theirs = TokenizerFolder.open(other).files();
      return Stream.concat(ours.keySet().stream(), theirs.keySet().stream())
          .filter(name -> !name.equals("generation_config.json"))
          .allMatch(name -> Arrays.equals(ours.get(name), theirs.get(name)));
    } catch (IllegalArgumentException unreadable) {
      return false; // The adapter's own is used, and says what is wrong with it.
    }
  }

  /** Refuses a run that would feed bytes to a model whose tokenizer is missing. */
  void checkTokenizer(RunConfig config) throws IOException {
    String tokenizer = BaseSettings.tokenizer(config);
    if (TrainingOptions.quoted(tokenizer).equals(settings.get("data.tokenizer"))) {
      folder.checkTokenizer();
    } else if (!tokenizer.isEmpty() && Files.isDirectory(Path.of(tokenizer))) {
      folder.checkTokenizer(Path.of(tokenizer));
    }
  }
}
