package org.estafette.training.feature.regions;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.IntStream;
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.guard.GuardPlan;
import org.estafette.algorithm.outer.DelayedNesterov;
import org.estafette.algorithm.outer.LinearOuter;
import org.estafette.algorithm.outer.StalenessPolicy;
import org.estafette.algorithm.pace.GraceWindow;
import org.estafette.algorithm.pace.ShardChoice;
import org.estafette.algorithm.server.LocalSgdWorker;
import org.estafette.algorithm.server.ParameterServer;
import org.estafette.algorithm.server.Server;
import org.estafette.algorithm.server.ServerPlan;
import org.estafette.algorithm.server.ServerWorker;
import org.estafette.algorithm.server.region.RegionServer;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Precision;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.exchange.Exchange;
import org.estafette.training.exchange.ServerPlans;
import org.estafette.training.method.ConfiguredMethods;
import org.jspecify.annotations.Nullable;

/**
 * Creates the servers of a run whose workers are in several regions, each with a server of its own.
 * A regional server applies the {@code outer} settings to its workers' pushes.
 */
public final class ConfiguredRegions {
  private final Exchange.Setup setup;
  private final RunConfig config;
  private final Dataset dataset;
  private final RegionsSection regions;

  public ConfiguredRegions(Exchange.Setup setup) {
    this.setup = setup;
    this.config = setup.config();
    this.dataset = setup.feed().dataset();
    this.regions = RegionsSection.of(config);
    if (dataset.shards() < regions.count()) {
      throw ConfigException.formatted(
          "estafette.shards.count = %s with %s regions (expected at least one shard per"
              + " region)",
          dataset.shards(), regions.count());
    }
  }

  /** The global server. It owns {@code parameters} from now on. */
  public Server globalServer(long run, Float32Vector parameters) {
    long steps = setup.feed().budget().steps();
    int minSteps = config.localSteps().count() * regions.pushes();
    // Each region gets a shard of its own here, which only counts that region's steps.
    long[] sizes = new long[dataset.shards()];
    Arrays.fill(sizes, 1);
    // A push covers some steps that are not in it, and its own server has judged each part.
    GuardPlan guard =
        regions.enabled() ? config.server().guard().withoutComparing() : GuardPlan.STANDARD;
    ServerPlan plan =
        new ServerPlan(
                run,
                1,
                new StalenessPolicy.Constant(),
                0,
                new RegionServer.Steps(steps, regions.count(), minSteps),
                GraceWindow.NONE,
                new ShardChoice.Own(),
                sizes,
                steps,
                ServerPlan.ScheduleScope.RUN,
                config.seed())
            .with(ServerPlans.forObjective(guard, config));
    DelayedNesterov rule =
        new DelayedNesterov(regions.rate(), regions.momentum(), regions.count(), 0);
    LinearOuter outer = new LinearOuter(rule, parameters.length(), Precision.FLOAT32);
    return setup.codecs().encoding(new ParameterServer(plan, parameters, outer));
  }

  /**
   * The server of a region, which is a worker of the global server.
   *
   * @param region counted from 0
   * @param timeout seconds without an answer from the global server before it retries
   * @param encoder for its pushes to the global server; null if they are not encoded
   */
  public ServerWorker region(long run, int region, double timeout, @Nullable PushEncoder encoder) {
    return region(run, region, timeout, encoder, false);
  }

  /**
   * The same in a real run, where workers have the slots that they happened to get, and where a
   * server may have had predecessors.
   */
  public RegionServer inCluster(
      long run, int region, double timeout, @Nullable PushEncoder encoder) {
    return region(run, region, timeout, encoder, true);
  }

  /** Lets the workers of a region count from 0, so that they spread over its shards. */
  private static ServerPlan byArrival(ServerPlan plan) {
    Map<Integer, Integer> ranks = new HashMap<>();
    return plan.withShards((slot, sizes, progress, uniform) -> {
      ranks.putIfAbsent(slot, ranks.size());
      return plan.shards().choose(ranks.getOrDefault(slot, 0), sizes, progress, uniform);
    });
  }

  private RegionServer region(
      long run, int region, double timeout, @Nullable PushEncoder encoder, boolean real) {
    int[] shards =
        IntStream.range(0, dataset.shards())
            .filter(shard -> shard % regions.count() == region)
            .toArray();
    long[] sizes = IntStream.of(shards).mapToLong(dataset::shardTokens).toArray();
    ServerPlan own = ServerPlans.of(setup.plan(), run, Long.MAX_VALUE, sizes);
    long length = setup.model().trained().length();
    ParameterServer workers =
        new ParameterServer(
            real ? byArrival(own) : own,
            Float32Vector.allocate(length),
            ConfiguredMethods.outer(config, length, Precision.FLOAT32));
    LocalSgdWorker worker = new LocalSgdWorker(run, timeout, Double.NaN);
    return new RegionServer(
        encoder == null ? worker : setup.codecs().encoding(worker, encoder, 1),
        workers,
        new RegionServer.Plan(regions.pushes(), regions.merge(), shards, real));
  }
}
