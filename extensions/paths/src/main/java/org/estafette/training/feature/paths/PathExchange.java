package org.estafette.training.feature.paths;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.algorithm.path.ModuleStore;
import org.estafette.algorithm.path.modules.PathModel;
import org.estafette.algorithm.path.modules.PathWorker;
import org.estafette.algorithm.path.modules.SharedModules;
import org.estafette.algorithm.robust.Mean;
import org.estafette.algorithm.server.ParameterServer;
import org.estafette.algorithm.server.RoundTerms;
import org.estafette.algorithm.server.Server;
import org.estafette.algorithm.server.ServerWorker;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Footprint;
import org.estafette.memory.Footprint.Place;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.exchange.CentralExchange;
import org.estafette.training.exchange.CompositeModel;
import org.estafette.training.exchange.NodeFootprint;
import org.estafette.training.exchange.PortPlan;
import org.estafette.training.feed.Feed;
import org.jspecify.annotations.Nullable;

/** Updates meet in the modules of a mixture of paths, at the coordinator or at module servers. */
public final class PathExchange extends CentralExchange {
  private final RunConfig config;
  private final ConfiguredPaths paths;

  /**
   * @throws ConfigException if the model cannot be divided like this
   */
  public PathExchange(Setup setup) {
    super(setup);
    this.config = setup.config();
    this.paths = new ConfiguredPaths(config, setup.model());
  }

  public ConfiguredPaths paths() {
    return paths;
  }

  @Override
  public Optional<CompositeModel> composite() {
    return Optional.of(new PathComposite(paths, setup().feed().dataset()));
  }

  @Override
  public List<String> notSimulated() {
    return servers() > 0 ? List.of("paths.servers") : List.of();
  }

  /** The module servers that a real run has; 0 if the coordinator holds the modules. */
  public int servers() {
    return PathsSection.of(config).servers();
  }

  public Duration patience() {
    return PathsSection.of(config).patience();
  }

  @Override
  public Server newServer(long run, Float32Vector initial, byte[] key) {
    return newServer(run, initial, paths.newStore());
  }

  /**
   * The server of run {@code run}.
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
    Feed feed = setup().feed();
    return paths.newModel(store, feed.dataset(), feed.budget().steps());
  }

  private Server newServer(long run, Float32Vector initial, PathModel modules) {
    SharedModules model = new SharedModules(initial, modules);
    return encoding(
        config.synchronous()
            ? ParameterServer.synchronous(
                serverPlan(run),
                model,
                new RoundTerms(
                    config.server().outer().averaging(),
                    new Mean(),
                    config.workers().count(),
                    QUORUM_SECONDS))
            : new ParameterServer(serverPlan(run), model));
  }

  @Override
  protected ServerWorker plainWorker(
      long run, double timeout, double secondsPerStep, @Nullable PushEncoder encoder) {
    ServerWorker plain = super.plainWorker(run, timeout, secondsPerStep, encoder);
    return encoder == null ? plain : new PathWorker(plain, encoder);
  }

  @Override
  public Map<String, String> factsOfModel() {
    Map<String, String> facts = new LinkedHashMap<>();
    facts.put("paths", paths.describe());
    facts.put("router", paths.describeShards(setup().feed().dataset()));
    return facts;
  }

  @Override
  public int serverProcesses() {
    return PathsSection.localServers(config).size();
  }

  /** A snapshot copies every module that changes while it is validated or saved. */
  @Override
  protected Footprint ofCoordinator(NodeFootprint node) {
    long modules = servers() > 0 ? 0 : paths.plan().parameters() * Float.BYTES;
    int outer = node.outerVectors();
    int snapshots = PortPlan.large(setup().vectorBytes()) ? 1 : 2;
    long copies = (snapshots + outer) * modules;
    return Footprint.of("server", "modules", Place.HOST, modules)
        .plus(Footprint.of("server", "outer optimizer", Place.HOST, outer * modules))
        .plus(Footprint.of("server", "modules being validated or saved", Place.HOST, copies))
        .plus(
            node.vectors(
                "server", "paths being assembled, validated and saved", 4 + node.aggregates()))
        .plus(node.vectors("channel", "pieces for module servers", Math.min(1, servers())))
        // Servers in this JVM need no streams.
        .plus(node.streams(node.local() > 0 ? servers() - serverProcesses() : servers()))
        .plus(node.ofOwnAnswers());
  }

  @Override
  protected Footprint ofLocalServers(long streamBytes) {
    int servers = serverProcesses();
    if (servers == 0) {
      return Footprint.NONE;
    }
    long bytes =
        ConfiguredModules.shares(paths.placement(), servers).stream().mapToLong(n -> n).sum();
    return Footprint.of("modules", "modules, their copies and pieces", Place.HOST, bytes)
        .plus(Footprint.of("channel", "streams", Place.HOST, 2L * servers * streamBytes));
  }
}
