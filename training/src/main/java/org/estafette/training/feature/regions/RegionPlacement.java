package org.estafette.training.feature.regions;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.estafette.notice.Notice;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.section.RegionsSection;
import org.estafette.training.config.setting.ConfigException;

/** Says which region a worker belongs to, and which regions a machine serves. */
public final class RegionPlacement {

  private RegionPlacement() {}

  /**
   * Refuses to resume a run with other regions than it began with.
   *
   * @throws ConfigException if their number differs
   */
  public static void checkResume(Supplier<RunConfig> before, RunConfig now) {
    if (!now.features().regions().enabled() && !now.isSet("regions.names")) {
      return;
    }
    List<String> names = before.get().features().regions().names();
    if (names.size() != now.features().regions().names().size()) {
      throw new ConfigException(
          "--resume with regions.names = "
              + now.features().regions().names()
              + " (expected "
              + names
              + ", as the run began: the saved momentum depends on them); start a new run from"
              + " its model with --init");
    }
  }

  /** The regions whose servers and workers the run starts itself, unless it has no workers. */
  public static List<String> local(RunConfig config) {
    RegionsSection regions = config.features().regions();
    if (!regions.enabled() || !regions.local().isEmpty()) {
      return regions.local();
    }
    return config.network().gateway().open() || config.listensForNodes()
        ? regions.names().subList(0, 1)
        : regions.names();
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
   * @throws ConfigException if that does not suit the run
   */
  public static void checkNode(RunConfig config) {
    RegionsSection regions = config.features().regions();
    String given = (regions.serve() ? "--region-server " : "--region ") + regions.join();
    if (!regions.enabled()) {
      if (!regions.join().isEmpty() || regions.serve()) {
        throw new ConfigException(
            given + " for a run without regions (expected one that was started with --regions)");
      }
      return;
    }
    if (!regions.names().contains(regions.join())) {
      throw new ConfigException(
          (regions.join().isEmpty() ? "this node names no region" : given)
              + " (expected --region NAME or --region-server NAME with one of this run's regions: "
              + String.join(", ", regions.names())
              + ")");
    }
  }

  /** The region of a node's workers; empty in a run without regions. */
  public static String ofNode(RunConfig config) {
    return config.features().regions().join();
  }

  /** Whether a node offers to be the server of its region. */
  public static boolean nodeServes(RunConfig config) {
    return config.features().regions().serve();
  }

  /** The number of a region; −1 for the empty name. */
  public static int number(RunConfig config, String region) {
    return config.features().regions().names().indexOf(region);
  }

  /**
   * A line on what its regions cost a new run in loss; empty if it has none.
   *
   * @param steps of the run
   */
  public static Optional<Notice> cost(RunConfig config, long steps) {
    RegionsSection regions = config.features().regions();
    if (!regions.servers()) {
      return Optional.empty();
    }
    int suitable = regions.pushesFor(steps, config.localSteps().count());
    return Optional.of(
        regions.pushes() > 2 * suitable
            ? Notice.caution(
                "with regions.pushes = "
                    + regions.pushes()
                    + ", the regions seldom meet in a run of this length, which can raise its loss"
                    + " by 15 % or more; --set regions.pushes="
                    + suitable
                    + " suits it")
            : Notice.note(
                "regions can end about 5 % above the loss of one server, so leave out"
                    + " --regions unless the link between them would hold the workers up"));
  }
}
