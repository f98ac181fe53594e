package org.estafette.actor.run;

import java.util.Arrays;
import java.util.Objects;
import org.estafette.actor.config.ConfigException;
import org.estafette.actor.config.RunConfig;
import org.estafette.actor.config.UserClasses;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.outer.OuterOptimizer;
import org.estafette.algorithm.path.ModuleStore;
import org.estafette.algorithm.path.PathModel;
import org.estafette.algorithm.path.SharedModules;
import org.estafette.algorithm.privacy.MaskingServer;
import org.estafette.algorithm.privacy.PrivateMean;
import org.estafette.algorithm.random.KeyedNoise;
import org.estafette.algorithm.server.ParameterServer;
import org.estafette.algorithm.server.RoundCoordinator;
import org.estafette.algorithm.server.Server;
import org.estafette.algorithm.server.ServerPlan;
import org.estafette.algorithm.server.SharedModel;
import org.estafette.channel.ChannelConfig;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Footprint;
import org.estafette.memory.Layout;
import org.estafette.memory.Precision;
import org.jspecify.annotations.Nullable;

/** Makes the server of a run, with the configured strategy, privacy and codec. */
public final class ConfiguredServers {
  /** How long the first synchronous round waits for all workers. */
  private static final double QUORUM_SECONDS = 30;

  private final RunConfig config;
  private final Dataset dataset;
  private final Layout layout;
  private final @Nullable ConfiguredPaths paths;
  private final boolean partial;
  private final StepBudget budget;
  private final PrivacyBudget privacy;
  private final ConfiguredCodecs codecs;

  ConfiguredServers(
      RunConfig config,
      Dataset dataset,
      ConfiguredModel model,
      StepBudget budget,
      PrivacyBudget privacy,
      ConfiguredCodecs codecs) {
    this.config = config;
    this.dataset = dataset;
    this.layout = model.layout();
    this.paths = model.paths().orElse(null);
    this.partial = model.trainsInParts();
    this.budget = budget;
    this.privacy = privacy;
    this.codecs = codecs;
  }

  /** The server of run {@code run}. It owns {@code parameters} from now on. */
  public Server newServer(long run, Float32Vector parameters) {
    return newServer(run, parameters, ConfiguredPrivacy.randomKey());
  }

  /**
   * A server whose noise for differential privacy is derived from a key, for reproducible
   * simulations.
   *
   * @param key of {@link KeyedNoise#KEY_BYTES} bytes
   */
  public Server newServer(long run, Float32Vector parameters, byte[] key) {
    if (paths != null) {
      return newServer(run, parameters, paths.newStore());
    }
    if (config.regions().enabled()) {
      return regions().globalServer(run, parameters);
    }
    Server plain = plainServer(run, parameters, key);
    return codecs.encoding(
        config.privacy().masked() ? new MaskingServer(plain, config.privacy().range()) : plain);
  }

  /**
   * The server of a run with paths.
   *
   * @param initial what every path begins with, unless the server is restored
   * @param store holds the modules, and is closed with the server
   */
  public Server newServer(long run, Float32Vector initial, ModuleStore store) {
    return newServer(run, initial, newModel(store));
  }

  /** The same for a new run, but it fills the store now, instead of when it is started. */
  public Server filledServer(long run, Float32Vector initial, ModuleStore store) {
    PathModel model = newModel(store);
    model.start(initial);
    return newServer(run, initial, model);
  }

  private PathModel newModel(ModuleStore store) {
    return Objects.requireNonNull(paths).newModel(store, dataset, budget.steps());
  }

  private Server newServer(long run, Float32Vector initial, PathModel modules) {
    SharedModel model = new SharedModules(initial, modules);
    return codecs.encoding(
        config.synchronous()
            ? new RoundCoordinator(
                plan(run),
                model,
                config.outer().averaging(),
                config.workers().count(),
                QUORUM_SECONDS)
            : SharedModel.asynchronousServer(plan(run), model));
  }

  private ServerPlan plan(long run) {
    long[] sizes = new long[dataset.shards()];
    Arrays.setAll(sizes, dataset::shardTokens);
    return ConfiguredMethods.plan(config, run, budget.steps(), sizes);
  }

  /**
   * What the node that hosts the run holds at its peak beside its trainers: the server or the mean
   * model, pushes and answers, and the versions that are validated or saved. It includes the
   * answers that its own workers start their rounds from.
   */
  public Footprint footprint(int localWorkers, int remoteWorkers) {
    Footprint own = node(streamBytes(), localWorkers, remoteWorkers).ofCoordinator();
    return localWorkers > 0 ? own.plus(localModules(0)).plus(localRegions()) : own;
  }

  /**
   * What the module servers hold that the run starts itself.
   *
   * @param streamBytes what each pays for a stream
   */
  private Footprint localModules(long streamBytes) {
    int servers = ConfiguredModules.local(config);
    if (paths == null || servers == 0) {
      return Footprint.NONE;
    }
    long bytes =
        ConfiguredModules.shares(paths.placement(), servers).stream().mapToLong(n -> n).sum();
    return Footprint.of("modules", "modules, their copies and pieces", Footprint.Place.HOST, bytes)
        .plus(Footprint.of("channel", "streams", Footprint.Place.HOST, 2L * servers * streamBytes));
  }

  /** What the port of a node that only has workers holds at its peak, their answers included. */
  public Footprint nodeFootprint(int workers) {
    ServerFootprint node = node(streamBytes(), workers, 0);
    return config.regions().serve()
        ? node.ofNode().plus(node.ofRegions(1, workers))
        : node.ofNode();
  }

  /** What the servers of regions hold that the run starts itself. */
  private Footprint localRegions() {
    int regions = RegionRules.local(config).size();
    return regions == 0
        ? Footprint.NONE
        : node(0, 0, 0).ofRegions(regions, config.workers().count());
  }

  /** The sum of both, if each worker has a process of its own on the coordinator's machine. */
  public Footprint processesFootprint(int workers) {
    long stream = ChannelConfig.localStreamBytes(config.channel().term());
    long betweenWorkers = config.withoutServer() ? stream / 2 : 0;
    return node(stream, 0, workers)
        .ofCoordinator()
        .plus(node(betweenWorkers, 1, 0).ofNode().times(workers))
        .plus(localModules(stream))
        .plus(localRegions());
  }

  /** The streams to that many further nodes. */
  Footprint streams(int nodes) {
    return node(streamBytes(), 0, 0).streams(nodes);
  }

  private ServerFootprint node(long streamBytes, int local, int remote) {
    return new ServerFootprint(
        config, vectorBytes(), moduleBytes(), partial, codecs, streamBytes, local, remote);
  }

  /** Bytes of the parameters of all modules that the server's process holds. */
  private long moduleBytes() {
    return paths == null || config.paths().servers() > 0
        ? 0
        : paths.plan().parameters() * Float.BYTES;
  }

  private long streamBytes() {
    // Only nodes on this machine can reach one that listens on the loopback interface.
    boolean local = config.cluster().host().equals("127.0.0.1") && !config.gateway().enabled();
    return local
        ? ChannelConfig.localStreamBytes(config.channel().term())
        : ChannelConfig.streamBytes(config.channel().term());
  }

  /**
   * How a node's port spends memory.
   *
   * @param local workers of the node
   * @param served workers of the run if its actor is at this node; otherwise 0
   */
  public PortPlan port(int local, int served) {
    PortPlan plan = PortPlan.of(config, vectorBytes(), local, served);
    // Any node of such a run may serve regions: a push and two answers of the main server for each.
    return config.regions().enabled() ? plan.plus(3 * config.regions().count()) : plan;
  }

  private long vectorBytes() {
    return layout.length() * Float.BYTES;
  }

  /**
   * Makes the servers of a run with regions.
   *
   * @throws ConfigException if the configuration cannot be used with regions
   */
  public ConfiguredRegions regions() {
    return new ConfiguredRegions(config, dataset, layout, budget, codecs);
  }

  private Server plainServer(long run, Float32Vector parameters, byte[] key) {
    OuterOptimizer outer = ConfiguredMethods.outer(config, layout.length(), Precision.FLOAT32);
    ServerPlan plan = plan(run);
    if (config.ownStrategy().named()) {
      Strategy.ServerParts parts =
          new Strategy.ServerParts(
              plan, parameters, outer, config.workers().count(), config.ownStrategy().options());
      Strategy own = ConfiguredMethods.strategy(config);
      return UserClasses.call(
          "strategy", config.ownStrategy().className(), () -> own.server(parts));
    }
    if (!config.synchronous()) {
      return new ParameterServer(plan, parameters, outer);
    }
    RoundCoordinator rounds =
        new RoundCoordinator(
            plan,
            parameters,
            outer,
            config.outer().averaging(),
            config.privacy().differentiallyPrivate()
                ? new PrivateMean(privacy.plan(), privacy.account(), layout, key)
                : ConfiguredMethods.aggregation(config),
            config.workers().count(),
            QUORUM_SECONDS);
    if (config.privacy().masked()) {
      rounds.requireSeveralWorkers();
    }
    return rounds;
  }

  /**
   * The gain G = K·w·lr/(1−β), adapted for rules that average N pushes. 1 without a server: there
   * the mean model moves by the mean of the workers' steps.
   */
  public static double gain(RunConfig config) {
    if (config.withoutServer()) {
      return 1;
    }
    return ConfiguredMethods.gain(config, ConfiguredMethods.outer(config, 1, Precision.FLOAT32));
  }
}
