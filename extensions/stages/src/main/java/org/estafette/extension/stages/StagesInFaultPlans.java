package org.estafette.extension.stages;

import com.google.auto.service.AutoService;
import org.estafette.fault.PartKind;
import org.estafette.training.config.faultplan.PartProvider;

/** Lets a fault strike one stage of a worker's chain, with {@code stage = N}. */
@AutoService(PartProvider.class)
public final class StagesInFaultPlans implements PartProvider {
  @Override
  public PartKind kind() {
    return new PartKind("stage", "a chain of stages");
  }
}
