package org.estafette.training.run;

import java.util.Optional;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.memory.MachinePlan;
import org.estafette.training.memory.MemoryEstimate;
import org.estafette.training.memory.MemoryPlan;

/** A way to fit a run into this machine without workers that hold the whole model. */
public interface OtherFit {
  /** Whether the run asks for it, so that workers are not even tried. */
  boolean isAsked();

  /** Whether a run that asks for it fits. */
  boolean fits();

  /** What a run that asks for it needs with every saving. */
  MemoryEstimate least();

  /**
   * How a run that asks for it fits.
   *
   * @throws ConfigException if it does not, with what would fit
   */
  MachinePlan plan();

  /**
   * How a run fits whose workers do not, after all savings.
   *
   * @throws ConfigException their {@link MemoryPlan#refusal}, if this does not help as it is set
   */
  MachinePlan insteadOf(MemoryPlan workers);

  /**
   * Settings that take less memory than what tuning has chosen, if the run that asks for it may
   * need them. The user has then been told.
   */
  Optional<Settings> leaner();
}
