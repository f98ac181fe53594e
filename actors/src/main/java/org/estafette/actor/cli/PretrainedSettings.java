package org.estafette.actor.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.estafette.actor.pretrained.ModelFolder;
import org.estafette.actor.pretrained.ModelForm;
import org.estafette.actor.pretrained.PretrainedProvider;

/**
 * What {@code --model DIR} sets.
 *
 * @param settings the model and its tokenizer
 * @param usual holds unless the configuration or the command line says otherwise
 */
record PretrainedSettings(Map<String, String> settings, Map<String, String> usual) {
  /** More is rarely needed to go on training, and takes a lot of memory. */
  private static final int CONTEXT = 512;

  /**
   * Peak learning rate times the model's width. A trained model needs a fraction of what a new one
   * takes, and wide ones need less: 1.5e-5 for a width of 2048.
   */
  private static final double RATE = 0.03;

  /** Above it, small models that know such texts already get worse before they get better. */
  private static final double HIGHEST_RATE = 1e-4;

  static PretrainedSettings of(Path path) throws IOException {
    ModelFolder folder = StoredModel.open(path);
    ModelForm form = folder.form();
    String place = RunOptions.absolute(folder.path());
    Map<String, String> settings = new LinkedHashMap<>();
    settings.put("model.kind", PretrainedProvider.KIND);
    settings.put("model.pretrained.config", RunOptions.quoted(form.text()));
    settings.put("model.init", place);
    settings.put("data.tokenizer", place);
    Map<String, String> usual = new LinkedHashMap<>();
    usual.put("model.context", String.valueOf(Math.min(CONTEXT, form.positions())));
    usual.put("compute.precision", "auto");
    usual.put("tuning", "on");
    usual.put("inner.optimizer", "adamw");
    double rate = Math.min(HIGHEST_RATE, RATE / form.width());
    usual.put("inner.rate", String.format(Locale.ROOT, "%.2g", rate));
    return new PretrainedSettings(settings, usual);
  }
}
