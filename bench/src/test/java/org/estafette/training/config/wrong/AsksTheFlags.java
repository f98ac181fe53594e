package org.estafette.training.config.wrong;

import java.util.List;
import org.estafette.training.config.FeatureSections;
import org.estafette.training.config.RunConfig;

/** Reads the sections of features instead of asking the plan. */
final class AsksTheFlags {
  List<Object> flags(RunConfig config) {
    FeatureSections all = config.features();
    return List.of(
        all.stages(),
        all.paths(),
        all.core(),
        all.regions(),
        all.privacy(),
        config.model().external());
  }
}
