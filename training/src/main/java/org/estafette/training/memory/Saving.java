package org.estafette.training.memory;

import java.util.EnumSet;
import java.util.Set;
import org.estafette.training.config.RunConfig;
import org.estafette.training.machine.WorkerChoice;

/** A way to need less memory. */
public enum Saving {
  /** Fewer workers on this machine. */
  WORKERS,

  /** Smaller batches, whose gradients add up to the same step. */
  BATCH,

  /** Computing activations again for the gradient. */
  RECOMPUTE,

  /** A frozen base in fewer bits. */
  BASE,

  /** A shorter context. It changes what is learned, so it is only ever suggested. */
  CONTEXT,

  /** Adapters in place of all weights; only ever suggested, too. */
  ADAPTERS;

  /**
   * The savings that a run may choose for itself.
   *
   * @param workers whether the number of workers is open
   * @param fresh whether the run is new; otherwise its base must stay as it is
   */
  public static Set<Saving> allowed(RunConfig config, boolean workers, boolean fresh) {
    Set<Saving> allowed = EnumSet.noneOf(Saving.class);
    if (workers && !WorkerChoice.isFixed(config)) {
      allowed.add(WORKERS);
    }
    // The step stays the same if it is computed in smaller batches.
    if (!config.isSet("model.accumulate")) {
      allowed.add(BATCH);
    }
    if (config.model().recompute().isEmpty()) {
      allowed.add(RECOMPUTE);
    }
    if (fresh && config.model().base().isEmpty()) {
      allowed.add(BASE);
    }
    return allowed;
  }
}
