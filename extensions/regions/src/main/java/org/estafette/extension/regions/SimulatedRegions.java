package org.estafette.extension.regions;

import java.util.Objects;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.algorithm.server.Server;
import org.estafette.algorithm.server.ServerWorker;
import org.estafette.algorithm.server.region.RegionWorker;
import org.estafette.memory.Float32Vector;
import org.estafette.simulation.Link;
import org.estafette.simulation.Links;
import org.estafette.simulation.SimulatedWorkerParts;
import org.estafette.simulation.StepTime;
import org.estafette.training.config.section.SimulationSection;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.exchange.Exchange;
import org.estafette.training.feature.regions.ConfiguredRegions;
import org.estafette.training.feature.regions.RegionsSection;
import org.estafette.training.simulation.SimulatedGroups;
import org.jspecify.annotations.Nullable;

/** The regions of a simulated run. */
final class SimulatedRegions implements SimulatedGroups {
  private final long length;
  private final int count;
  private final int workers;
  private final @Nullable ConfiguredRegions servers;

  /**
   * @param chains whether some workers are chains of stages
   * @param faults whether the run has a plan of faults
   * @throws ConfigException if the simulator cannot have these regions
   */
  SimulatedRegions(Exchange.Setup setup, boolean chains, boolean faults) {
    RegionsSection regions = RegionsSection.of(setup.config());
    this.count = regions.count();
    this.workers = setup.config().workers().count();
    if (chains) {
      throw new ConfigException(
          "estafette.simulation.regions with stages (expected only one of the two: a chain is"
              + " driven from the run's server; give its machines simulation.stages.latencies"
              + " instead)");
    }
    if (count > workers) {
      throw ConfigException.formatted(
          "estafette.workers.count = %s with %s (expected at least one worker for each region)",
          workers, regions.setting());
    }
    this.length = setup.model().trained().length();
    SimulationSection simulation = setup.config().simulation();
    if (!simulation.nodes().isEmpty()) {
      throw new ConfigException(
          "estafette.simulation.nodes in a run with regions (expected a single server, which the"
              + " nodes join; use workers.count instead)");
    }
    if (simulation.lines() != null) {
      throw new ConfigException(
          "estafette.simulation.lines in a run with regions (expected only one of the two: the"
              + " machines of a region reach each other without their lines; set"
              + " simulation.bandwidth for the links between regions instead)");
    }
    if (simulation.parameters() > 0) {
      throw new ConfigException(
          "estafette.simulation.parameters in a run with regions (expected 0 there, since their"
              + " processor time has not been measured; scale the bandwidths instead)");
    }
    this.servers = regions.servers() ? new ConfiguredRegions(setup) : null;
    if (servers != null && faults) {
      throw new ConfigException(
          "estafette.simulation.regions.servers = true with a fault plan (expected only one of the"
              + " two: fault plans assume a single server)");
    }
  }

  @Override
  public Links links(Link between) {
    return (from, to) -> count > 1 && of(from) == of(to) ? Link.INSTANT : between;
  }

  @Override
  public Server mainServer(long run, Float32Vector parameters) {
    return Objects.requireNonNull(servers).globalServer(run, parameters);
  }

  @Override
  public SimulatedWorkerParts<ServerWorker> server(
      long run, int slot, @Nullable PushEncoder encoder) {
    return new SimulatedWorkerParts<>(
        Objects.requireNonNull(servers).region(run, slot, Double.POSITIVE_INFINITY, encoder),
        new NoTrainer(length),
        StepTime.constant(1));
  }

  @Override
  public ServerWorker redirect(ServerWorker worker, int slot) {
    return new RegionWorker(worker, PeerId.worker(of(slot)));
  }

  @Override
  public int serverSlots() {
    return servers == null ? 0 : count;
  }

  /** The region of a slot; the run's server is in the first region. */
  private int of(int slot) {
    return slot < serverSlots() ? Math.max(0, slot) : (slot - serverSlots()) * count / workers;
  }
}
