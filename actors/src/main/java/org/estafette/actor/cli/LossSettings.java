package org.estafette.actor.cli;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.estafette.actor.config.MethodChoice;
import org.estafette.actor.config.MethodKind;
import org.estafette.actor.config.RunConfig;
import org.estafette.actor.feed.Feed;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.loss.CrossEntropy;
import org.estafette.format.model.FileDigests;
import org.estafette.format.model.HubModel;

/** The settings that the loss implies for a new run, once its data is known. */
final class LossSettings {
  private LossSettings() {}

  /**
   * @param usualRate whether {@code inner.rate} is the default for fine-tuning, and not the user's
   */
  static Map<String, String> of(RunConfig config, Dataset data, boolean usualRate) {
    MethodChoice loss = config.loss().kind(Feed.isPreferences(data));
    Map<String, String> settings = new LinkedHashMap<>();
    if (loss.name().equals(CrossEntropy.NAME)) {
      return settings;
    }
    double share = MethodKind.LOSS.provider(loss).shareOfRate();
    if (usualRate && share != 1) {
      settings.put("inner.rate", String.format(Locale.ROOT, "%.2g", share * config.inner().rate()));
    }
    settings.put("loss.adapter-digest", TrainingOptions.quoted(digest(config.model().adapter())));
    return settings;
  }

  private static String digest(String adapter) {
    try {
      return adapter.isEmpty() ? "" : FileDigests.ofModel(HubModel.folder(Path.of(adapter))).text();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
