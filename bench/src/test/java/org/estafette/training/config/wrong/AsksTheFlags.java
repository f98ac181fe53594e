package org.estafette.training.config.wrong;

import java.util.List;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.section.FeatureSections;

/** Reads the sections of features instead of asking the plan. */
final class AsksTheFlags {
  List<Object> flags(RunConfig config) {
    FeatureSections all = config.features();
    return List.of(all.privacy(), config.model().external());
  }
}
