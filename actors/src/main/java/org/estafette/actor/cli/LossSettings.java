package org.estafette.actor.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.estafette.actor.config.MethodChoice;
import org.estafette.actor.config.MethodKind;
import org.estafette.actor.config.RunConfig;
import org.estafette.algorithm.loss.CrossEntropy;
import org.estafette.format.model.FileDigests;

/**
 * The settings that the loss implies for a new run from a stored model. They are found before the
 * data is read, because the configuration is then written for other processes and for a resume.
 */
final class LossSettings {
  private LossSettings() {}

  /**
   * @param usualRate whether {@code inner.rate} is the default for fine-tuning, and not the user's
   */
  static Map<String, String> of(RunConfig config, boolean usualRate) throws IOException {
    MethodChoice loss = config.loss().kind(config.loss().automatic() && hasPreferences(config));
    Map<String, String> settings = new LinkedHashMap<>();
    if (loss.name().equals(CrossEntropy.NAME)) {
      return settings;
    }
    double share = MethodKind.LOSS.provider(loss).shareOfRate();
    if (usualRate && share != 1) {
      settings.put("inner.rate", String.format(Locale.ROOT, "%.2g", share * config.inner().rate()));
    }
    String adapter = config.model().adapter();
    String digest = adapter.isEmpty() ? "" : FileDigests.ofModel(Path.of(adapter)).text();
    settings.put("loss.adapter-digest", TrainingOptions.quoted(digest));
    return settings;
  }

  private static boolean hasPreferences(RunConfig config) {
    return false;
  }
}
