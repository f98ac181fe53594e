package org.estafette.training.config.rule;

import java.util.Set;
import org.estafette.training.config.setting.Settings;
import org.jspecify.annotations.Nullable;

/**
 * What rules may ask about a run, apart from its settings.
 *
 * @param begun the settings of the run that is resumed or joined; null for a new run
 */
public record Situation(@Nullable Settings begun, Set<Preset> presets, Known known) {
  /** A new run of which nothing is known. */
  static final Situation NEW_RUN = new Situation(null, Set.of(), Known.NOTHING);
}
