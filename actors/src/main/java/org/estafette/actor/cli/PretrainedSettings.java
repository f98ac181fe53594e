package org.estafette.actor.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.estafette.actor.pretrained.ModelArchitecture;
import org.estafette.actor.pretrained.ModelFolder;
import org.estafette.actor.pretrained.PretrainedProvider;

/**
 * The settings that {@code --model DIR} implies.
 *
 * @param settings the model and its tokenizer
 * @param defaults apply unless the configuration or the command line overrides them
 */
record PretrainedSettings(Map<String, String> settings, Map<String, String> defaults) {
  /** Fine-tuning rarely needs a longer context, which takes a lot of memory. */
  private static final int CONTEXT = 512;

  /**
   * Peak learning rate times the model's width. A trained model needs a fraction of what a new one
   * takes, and wide ones need less: 1.5e-5 for a width of 2048.
   */
  private static final double RATE = 0.03;

  /** Above this rate, small models pretrained on similar text get worse before they get better. */
  private static final double MAX_RATE = 1e-4;

  static PretrainedSettings of(Path path) throws IOException {
    ModelFolder folder = StoredModel.open(path);
    ModelArchitecture form = folder.form();
    String location = RunOptions.absolute(folder.path());
    Map<String, String> settings = new LinkedHashMap<>();
    settings.put("model.kind", PretrainedProvider.KIND);
    settings.put("model.pretrained.config", RunOptions.quoted(form.text()));
    settings.put("model.init", location);
    settings.put("data.tokenizer", location);
    Map<String, String> defaults = new LinkedHashMap<>();
    defaults.put("model.context", String.valueOf(Math.min(CONTEXT, form.positions())));
    defaults.put("compute.precision", "auto");
    defaults.put("tuning", "on");
    defaults.put("inner.optimizer", "adamw");
    double rate = Math.min(MAX_RATE, RATE / form.width());
    defaults.put("inner.rate", String.format(Locale.ROOT, "%.2g", rate));
    return new PretrainedSettings(settings, defaults);
  }
}
