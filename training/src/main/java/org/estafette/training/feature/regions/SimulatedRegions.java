package org.estafette.training.feature.regions;

import org.estafette.training.config.section.RegionsSection;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.exchange.Exchange;
import org.jspecify.annotations.Nullable;

/**
 * Where the workers of a simulated run are. A run without regions has a single one. The servers of
 * regions take the first slots of the simulator.
 */
public final class SimulatedRegions {
  private final int count;
  private final int workers;
  private final @Nullable ConfiguredRegions servers;

  /**
   * @param chains whether some workers are chains of stages
   * @param faults whether the run has a plan of faults
   * @throws ConfigException if the simulator cannot have these regions
   */
  public SimulatedRegions(Exchange.Setup setup, boolean chains, boolean faults) {
    RegionsSection regions = setup.config().features().regions();
    this.count = regions.count();
    this.workers = setup.config().workers().count();
    if (chains && (count > 1 || regions.servers())) {
      throw new ConfigException(
          "estafette.simulation.regions with stages (expected only one of the two: a chain is"
              + " driven from the run's server; give its machines simulation.stages.latencies"
              + " instead)");
    }
    if (count > workers) {
      throw new ConfigException(
          "estafette.workers.count = "
              + workers
              + " with "
              + regions.setting()
              + " (expected at least one worker for each region)");
    }
    this.servers = regions.servers() ? new ConfiguredRegions(setup) : null;
    if (servers != null && faults) {
      throw new ConfigException(
          "estafette.simulation.regions.servers = true with a fault plan (expected only one of the"
              + " two: fault plans assume a single server)");
    }
  }

  /** The number of regions. */
  public int count() {
    return count;
  }

  /** Makes their servers; null if they have none. */
  public @Nullable ConfiguredRegions servers() {
    return servers;
  }

  /** The slots that their servers take. */
  public int serverSlots() {
    return servers == null ? 0 : count;
  }

  /** The region of a slot; the run's server is in the first region. */
  public int of(int slot) {
    return slot < serverSlots() ? Math.max(0, slot) : (slot - serverSlots()) * count / workers;
  }
}
