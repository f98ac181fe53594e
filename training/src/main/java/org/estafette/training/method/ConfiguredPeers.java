package org.estafette.training.method;

import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.algorithm.peer.GraphView;
import org.estafette.algorithm.peer.Peer;
import org.estafette.algorithm.peer.PeerAlgorithmProvider;
import org.estafette.algorithm.peer.PeerLedger;
import org.estafette.algorithm.peer.PeerMailbox;
import org.estafette.algorithm.peer.PeerPaces;
import org.estafette.algorithm.peer.PeerPlan;
import org.estafette.algorithm.peer.PeerPlan.Pace;
import org.estafette.algorithm.peer.PeerProvider;
import org.estafette.algorithm.train.InnerOptimizer;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.Precision;
import org.estafette.topology.DoubleTrees;
import org.estafette.topology.Graph;
import org.estafette.topology.RelayTree;
import org.estafette.topology.advice.GraphRequirements;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.MethodKind;
import org.estafette.training.config.setting.ConfigException;

/** Creates the parts of a worker without a server from the configuration. */
public final class ConfiguredPeers {
  private static final double RETRY_SECONDS = 3;

  private ConfiguredPeers() {}

  private static MethodKind<PeerProvider> kind(RunConfig config) {
    return config.strategyKind() == StrategyKind.RELAY ? MethodKind.RELAY : MethodKind.GOSSIP;
  }

  /**
   * The configured gossip or relay method.
   *
   * @throws ConfigException if it is a class that cannot be used
   */
  static PeerProvider provider(RunConfig config) {
    return config.mailbox().isOfPeers()
        ? new OwnMailbox(config)
        : kind(config).provider(config.peers().method());
  }

  /** A user's mailbox, on the tree of a relay or on the graph and weights of gossip. */
  private record OwnMailbox(RunConfig config) implements PeerAlgorithmProvider {
    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of("mailbox", "A PeerMailbox of the user.");
    }

    @Override
    public Set<Pace> paces() {
      return EnumSet.allOf(Pace.class);
    }

    @Override
    public GraphRequirements graphNeeds() {
      return config.strategyKind() == StrategyKind.RELAY
          ? new GraphRequirements.Tree(1, Integer.MAX_VALUE)
          : PeerAlgorithmProvider.super.graphNeeds();
    }

    @Override
    public boolean sendsWholeModels() {
      try (PeerMailbox mailbox = (PeerMailbox) ConfiguredMailbox.instance(config)) {
        return mailbox.conflatable();
      }
    }

    @Override
    public PeerMailbox method(Request request, Layout layout, Precision precision) {
      return (PeerMailbox) ConfiguredMailbox.instance(config);
    }
  }

  private static PeerProvider.Request request(RunConfig config, long run) {
    return new PeerProvider.Request(
        plan(config, run),
        config.seed(),
        config.number("inner.beta1"),
        config.number("inner.beta2"),
        config.number("inner.weight-decay"),
        kind(config).values(config.peers().method(), provider(config)));
  }

  /** The plan has no last round: the run ends when the workers have used up the token budget. */
  public static PeerPlan plan(RunConfig config, long run) {
    Pace pace = pace(config);
    int count = config.localSteps().count();
    return new PeerPlan(
        run,
        pace == Pace.ASYNCHRONOUS ? count : PeerPaces.first(ConfiguredMethods.localSteps(config)),
        Long.MAX_VALUE,
        pace,
        config.peers().timeout().toNanos() / 1e9,
        RETRY_SECONDS,
        true,
        config.schedule().perShard() ? 1 : config.workers().count());
  }

  /** Whether workers without a server proceed without waiting for each other. */
  public static boolean asynchronous(RunConfig config) {
    return plan(config, 0).pace() == PeerPlan.Pace.ASYNCHRONOUS;
  }

  /** How a worker that leaves hands over its work. */
  public static PeerLedger.HandOver handOver(RunConfig config) {
    return provider(config).sendsWholeModels()
        ? PeerLedger.HandOver.TO_NEIGHBOUR
        : PeerLedger.HandOver.THROUGH_MEAN;
  }

  /** The largest number of neighbours of a worker, while no worker is missing. */
  public static int maxNeighbours(RunConfig config) {
    return ConfiguredGraph.graph(config).maxDegree();
  }

  /** The same among so many workers, or among those configured if no graph has that size. */
  public static int maxNeighbours(RunConfig config, int workers) {
    return ConfiguredGraph.ofSize(config, workers)
        .map(Graph::maxDegree)
        .orElseGet(() -> maxNeighbours(config));
  }

  /** The vectors that the method holds at the worker with the most neighbours. */
  public static int vectors(RunConfig config) {
    return provider(config).vectors(request(config, 0), maxNeighbours(config));
  }

  /** Whether every round ends with the exact mean, so that each update reaches all workers. */
  public static boolean averagesExactly(RunConfig config) {
    return config.peers().method().name().equals("sweep");
  }

  private static Pace pace(RunConfig config) {
    if (config.peers().asynchronous() || !provider(config).paces().contains(Pace.SYNCHRONOUS)) {
      return Pace.ASYNCHRONOUS;
    }
    return config.peers().overlap() ? Pace.OVERLAPPED : Pace.SYNCHRONOUS;
  }

  /**
   * The graph as the workers see it: the named one over those that are live. If there is none of
   * that size, it is the graph of {@code workers.count}, repaired.
   */
  public static GraphView graphView(RunConfig config) {
    GraphView configured = graphView(config, ConfiguredGraph.graph(config));
    return config.ownGraph().isPresent()
        ? configured
        : GraphView.elastic(
            n -> ConfiguredGraph.ofSize(config, n).map(graph -> graphView(config, graph)),
            configured);
  }

  private static GraphView graphView(RunConfig config, Graph graph) {
    if (config.peers().doubleTrees()) {
      DoubleTrees trees = DoubleTrees.binary(graph.size());
      return GraphView.relay(RelayTree.of(trees.a(), 0), RelayTree.of(trees.b(), 0));
    }
    return provider(config)
        .graphView(
            request(config, 0), graph, rest -> ConfiguredGraph.mixingAfterRepair(config, rest));
  }

  /** A worker of run {@code run}. It owns {@code first} from now on. */
  public static Peer worker(
      RunConfig config, long run, Layout layout, Float32Vector first, boolean joins) {
    return provider(config).create(request(config, run), graphView(config), layout, first, joins);
  }

  /** The method's own inner optimizer; empty if the configured one is used. */
  public static Optional<InnerOptimizer> optimizer(RunConfig config) {
    return config.withoutServer()
        ? provider(config).optimizer(request(config, 0))
        : Optional.empty();
  }

  /**
   * Checks everything but the graph.
   *
   * @throws ConfigException if values contradict each other
   */
  public static void check(RunConfig config) {
    if (config.shards().count() < config.workers().count()) {
      throw ConfigException.formatted(
          "estafette.shards.count = %s (expected at least workers.count = %s: without a server"
              + " each worker has a shard of its own)",
          config.shards().count(), config.workers().count());
    }
    String section = config.strategyKind().toString();
    String method = kind(config).key();
    if (config.mailbox().isOfPeers() && !config.hasDefault(method)) {
      throw ConfigException.formatted(
          "estafette.%s = %s, with mailbox = %s (expected only one of them, as each is a"
              + " method)",
          method, config.peers().method().name(), config.mailbox().name());
    }
    PeerProvider provider = provider(config);
    if (config.peers().overlap()
        && (config.peers().asynchronous() || !provider.paces().contains(Pace.OVERLAPPED))) {
      throw ConfigException.formatted(
          "estafette.%s.overlap = true (expected false, unless %s.asynchronous = false and %s ="
              + " %s)",
          section, section, method, methodsSupporting(config, Pace.OVERLAPPED));
    }
    if (config.peers().asynchronous() && !provider.paces().contains(Pace.ASYNCHRONOUS)) {
      throw ConfigException.formatted(
          "estafette.%s = %s needs synchronous rounds; expected %s.asynchronous = false, or one"
              + " of %s",
          method,
          provider.methodInfo().name(),
          section,
          methodsSupporting(config, Pace.ASYNCHRONOUS));
    }
    if (config.peers().doubleTrees()) {
      checkDoubleTrees(config);
    }
    try {
      provider.vectors(request(config, 0), 1); // The method checks its options when it is created.
    } catch (IllegalArgumentException e) {
      throw new ConfigException("estafette." + section + ": " + e.getMessage());
    }
  }

  private static String methodsSupporting(RunConfig config, Pace pace) {
    return kind(config).methods().all().stream()
        .filter(p -> p.paces().contains(pace))
        .map(p -> p.methodInfo().name())
        .collect(Collectors.joining(", "));
  }

  private static void checkDoubleTrees(RunConfig config) {
    if (!config.topology().kind().equals("binary-tree")) {
      throw new ConfigException(
          "estafette.relay.trees = double, with topology.kind = "
              + config.topology().kind()
              + " (expected binary-tree, whose mirror is the second tree)");
    }
    if (config.ownGraph().isPresent()
        || provider(config).graphNeeds() instanceof GraphRequirements.Tree tree
            && tree.most() < 2) {
      throw new ConfigException(
          "estafette.relay.trees = double, with relay.form = "
              + provider(config).methodInfo().name()
              + " (expected single: it relays over one tree only)");
    }
  }
}
