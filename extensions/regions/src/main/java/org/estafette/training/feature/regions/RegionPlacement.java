package org.estafette.training.feature.regions;

import java.util.List;
import java.util.Optional;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.estafette.training.config.RunConfig;

/** Says which region a worker belongs to, and which regions a machine serves. */
public final class RegionPlacement {

  private RegionPlacement() {}

  /** The regions whose servers and workers the run starts itself, unless it has no workers. */
  public static List<String> local(RunConfig config) {
    RegionsSection regions = RegionsSection.of(config);
    if (!regions.enabled() || !regions.local().isEmpty()) {
      return regions.local();
    }
    return config.network().gateway().open() || config.listensForNodes()
        ? regions.names().subList(0, 1)
        : regions.names();
  }

  /** The region of a worker that the run starts itself; empty in a run without regions. */
  public static String ofLocal(RunConfig config, int worker) {
    List<String> local = local(config);
    return local.isEmpty() ? "" : local.get(worker * local.size() / config.workers().count());
  }

  /**
   * A line on what its regions cost a new run in loss; empty if it has none.
   *
   * @param steps of the run
   */
  public static Optional<Notice> cost(RunConfig config, long steps) {
    RegionsSection regions = RegionsSection.of(config);
    if (!regions.servers()) {
      return Optional.empty();
    }
    int suitable = regions.pushesFor(steps, config.localSteps().count());
    return Optional.of(
        regions.pushes() > 2 * suitable
            ? Notice.caution(
                Texts.format(
                    "with regions.pushes = %s, the regions seldom meet in a run of this length,"
                        + " which can raise its loss by 15 %% or more; --set regions.pushes=%s"
                        + " suits it",
                    regions.pushes(), suitable))
            : Notice.note(
                "regions can end about 5 % above the loss of one server, so leave out"
                    + " --regions unless the link between them would hold the workers up"));
  }
}
