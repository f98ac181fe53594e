package org.estafette.training.method;

import java.nio.file.Path;
import org.estafette.fault.FaultPlan;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.faultplan.FaultPlanReader;

/** The fault plan of a configured run. */
public final class ConfiguredFaults {
  private ConfiguredFaults() {}

  /**
   * Reads the configured plan; {@link FaultPlan#NONE} if there is none.
   *
   * @throws org.estafette.training.config.setting.ConfigException if it cannot be read
   */
  public static FaultPlan plan(RunConfig config) {
    String file = config.faults().plan();
    return file.isEmpty() ? FaultPlan.NONE : FaultPlanReader.read(Path.of(file));
  }
}
