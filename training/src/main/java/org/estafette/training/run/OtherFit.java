package org.estafette.training.run;

import java.util.Optional;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.memory.MachinePlan;
import org.estafette.training.memory.MemoryEstimate;
import org.estafette.training.memory.MemoryPlan;

/** A way to fit a run into this machine without workers that hold the whole model. */
public interface OtherFit {
  /** Whether the run's settings ask for this way, so that ordinary workers are not tried. */
  boolean isAsked();

  /** Whether the run fits in this way. */
  boolean fits();

  /** The memory that this way needs with every saving. */
  MemoryEstimate least();

  /**
   * The plan of a run that asks for this way.
   *
   * @throws ConfigException if it does not, with what would fit
   */
  MachinePlan plan();

  /**
   * The plan of a run whose workers do not fit even with every saving.
   *
   * @throws ConfigException the workers' {@link MemoryPlan#refusal}, if this way does not help
   */
  MachinePlan insteadOf(MemoryPlan workers);

  /**
   * Settings that take less memory than tuning's choices, if this way may need them. The user is
   * told of them.
   */
  Optional<Settings> leaner();
}
