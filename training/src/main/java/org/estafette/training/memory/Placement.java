package org.estafette.training.memory;

import java.util.EnumSet;
import java.util.Set;
import org.estafette.training.config.RunConfig;
import org.estafette.training.machine.WorkerChoice;

/**
 * What of a run is to be on this machine, and what may be done if it does not fit.
 *
 * @param workers that train on this machine, and why so many
 * @param server whether the run is hosted here
 * @param processes whether each worker has a JVM of its own
 * @param moreJvms that hold the run's data besides this one and the workers', as standbys do
 * @param allowed what the user has left open
 * @param possible what the user could change; a refusal suggests it
 * @param validates whether this node may have to validate for a coordinator that cannot
 */
public record Placement(
    WorkerChoice workers,
    boolean server,
    boolean processes,
    int moreJvms,
    Set<Saving> allowed,
    Set<Saving> possible,
    boolean validates) {

  /** Savings that concern one machine, and leave the run as it is. */
  public static final Set<Saving> LOCAL = Set.of(Saving.WORKERS, Saving.BATCH, Saving.RECOMPUTE);

  /** What this run could change, if it is new. */
  public static Set<Saving> possible(RunConfig config, boolean fresh) {
    Set<Saving> possible = fresh ? EnumSet.allOf(Saving.class) : EnumSet.copyOf(LOCAL);
    if (config.model().init().isEmpty() || config.model().lora().isPresent()) {
      possible.remove(Saving.ADAPTERS);
    }
    return possible;
  }

  /** The same once it is known how many devices have proved themselves. */
  public Placement onDevices(int devices) {
    return new Placement(
        workers.onDevices(devices), server, processes, moreJvms, allowed, possible, validates);
  }

  /** The same with one more saving that the run may choose. */
  public Placement allowing(Saving saving) {
    Set<Saving> more = EnumSet.of(saving);
    more.addAll(allowed);
    return new Placement(workers, server, processes, moreJvms, more, possible, validates);
  }
}
