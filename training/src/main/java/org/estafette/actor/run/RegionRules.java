package org.estafette.actor.run;

import java.util.List;
import java.util.function.Predicate;
import org.estafette.actor.config.ConfigException;
import org.estafette.actor.config.RegionsSection;
import org.estafette.actor.config.RunConfig;

/** Says which runs can have regions, and which region a worker belongs to. */
public final class RegionRules {
  /** A setting that rules regions out, and why. */
  private record Conflict(String reason, Predicate<RunConfig> holds) {}

  private static final List<Conflict> CONFLICTS =
      List.of(
          new Conflict(
              "a program of your own, which gets the models that it evaluates from the main server"
                  + " (expected a built-in model)",
              c -> c.model().external()),
          new Conflict(
              "the privacy settings, which count on a single server (expected their defaults)",
              c ->
                  c.privacy().differentiallyPrivate()
                      || c.privacy().masked()
                      || !c.privacy().personal().isEmpty()),
          new Conflict(
              "injected faults, which know no servers of regions (expected none)",
              c -> c.faults().enabled()),
          new Conflict(
              "history.record, whose checks follow each push into a single model (expected false)",
              c -> c.history().record()),
          new Conflict(
              "exchange.on-device, since only the servers compress, in main memory (expected"
                  + " false)",
              c -> c.exchange().onDevice()),
          new Conflict(
              "a lower shards.count (expected at least one shard per region)",
              c -> c.shards().count() < c.regions().count()));

  private RegionRules() {}

  /**
   * @throws ConfigException if the run has regions and cannot
   */
  public static void check(RunConfig config) {
    for (Conflict conflict : CONFLICTS) {
      if (config.regions().enabled() && conflict.holds().test(config)) {
        throw new ConfigException(config.regions().setting() + " with " + conflict.reason());
      }
    }
  }

  /**
   * Refuses to resume a run with other regions than it began with.
   *
   * @throws ConfigException if their number differs
   */
  public static void checkResume(RunConfig before, RunConfig now) {
    List<String> names = before.regions().names();
    if (names.size() != now.regions().names().size()) {
      throw new ConfigException(
          "--resume with regions.names = "
              + now.regions().names()
              + " (expected "
              + names
              + ", as the run began: the saved momentum depends on them); start a new run from"
              + " its model with --init");
    }
  }

  /** The regions whose servers and workers the run starts itself, unless it has no workers. */
  public static List<String> local(RunConfig config) {
    RegionsSection regions = config.regions();
    if (!regions.enabled() || !regions.local().isEmpty()) {
      return regions.local();
    }
    return StageMemoryPlan.othersCanJoin(config) ? regions.names().subList(0, 1) : regions.names();
  }

  /**
   * Checks a run that starts its {@code workers.count} workers itself.
   *
   * @throws ConfigException if one of its regions would have none
   */
  public static void checkLocal(RunConfig config) {
    List<String> local = local(config);
    if (config.workers().count() < local.size()) {
      throw new ConfigException(
          "estafette.workers.count = "
              + config.workers().count()
              + " for the regions "
              + local
              + " on this machine (expected at least one worker for each)");
    }
  }

  /** The region of a worker that the run starts itself; empty in a run without regions. */
  public static String ofLocal(RunConfig config, int worker) {
    List<String> local = local(config);
    return local.isEmpty() ? "" : local.get(worker * local.size() / config.workers().count());
  }

  /**
   * Checks what a node has said about its region.
   *
   * @param guest whether it reaches the run only through the gateway
   * @throws ConfigException if that does not suit the run
   */
  public static void checkNode(RunConfig config, boolean guest) {
    RegionsSection regions = config.regions();
    String given = (regions.serve() ? "--region-server " : "--region ") + regions.join();
    if (!regions.enabled()) {
      if (!regions.join().isEmpty() || regions.serve()) {
        throw new ConfigException(
            given + " for a run without regions (expected one that was started with --regions)");
      }
      return;
    }
    if (guest) {
      throw new ConfigException(
          "this run has regions, and this node would be a guest, all of whose tensors pass through"
              + " the coordinator (expected the direct route, for example in a VPN; see"
              + " docs/regions.md)");
    }
    if (!regions.names().contains(regions.join())) {
      throw new ConfigException(
          (regions.join().isEmpty() ? "this node names no region" : given)
              + " (expected --region NAME or --region-server NAME with one of this run's regions: "
              + String.join(", ", regions.names())
              + ")");
    }
  }
}
