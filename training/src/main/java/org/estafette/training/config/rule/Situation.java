package org.estafette.training.config.rule;

import java.util.Set;
import org.estafette.training.config.setting.Settings;
import org.jspecify.annotations.Nullable;

/**
 * What rules may ask about a run, apart from its settings.
 *
 * @param begun the settings of the run that is resumed or joined; null for a new run
 * @param hasFile whether the user has given a configuration file
 */
public record Situation(
    @Nullable Settings begun, boolean hasFile, Set<Preset> presets, Known known) {
  /** A new run without a file, of which nothing is known. */
  static final Situation NEW_RUN = new Situation(null, false, Set.of(), Known.NOTHING);

  Situation withoutPresets() {
    return new Situation(begun, hasFile, Set.of(), known);
  }
}
