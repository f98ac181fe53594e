package org.estafette.training.config.wrong;

import java.util.List;
import org.estafette.training.config.RunConfig;

/** Reads a flag instead of asking the plan. */
final class AsksTheFlags {
  List<Object> flags(RunConfig config) {
    return List.of(config.model().external());
  }
}
