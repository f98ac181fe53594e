package org.estafette.training.method;

import java.util.Collection;
import java.util.Optional;
import java.util.function.Consumer;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.graph.GraphProvider;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.estafette.topology.Graph;
import org.estafette.topology.MixingMatrix;
import org.estafette.topology.RelayTiming;
import org.estafette.topology.RelayTree;
import org.estafette.topology.SpanningTree;
import org.estafette.topology.advice.Advice;
import org.estafette.topology.advice.Advisor;
import org.estafette.topology.advice.GraphRequirements;
import org.estafette.topology.advice.Plan;
import org.estafette.topology.spectrum.Spectrum;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.MethodChoice;
import org.estafette.training.config.key.MethodKind;
import org.estafette.training.config.section.TopologySection;
import org.estafette.training.config.setting.ConfigException;

/** The graph and mixing weights of a run without a server, and whether they let it converge. */
public final class ConfiguredGraph {
  private ConfiguredGraph() {}

  /**
   * The graph of all configured workers; for a relay a spanning tree of it.
   *
   * @throws ConfigException if the configured topology is impossible for that number of workers
   */
  static Graph graph(RunConfig config) {
    return graph(config, config.workers().count());
  }

  private static Graph graph(RunConfig config, int n) {
    Graph graph = named(config, n);
    return isCut(config, graph) ? SpanningTree.of(graph, 0) : graph;
  }

  /** Whether a relay uses only a spanning tree of the graph. */
  private static boolean isCut(RunConfig config, Graph named) {
    return config.strategyKind() == StrategyKind.RELAY && !named.isTree() && named.connected();
  }

  private static Graph named(RunConfig config, int n) {
    MethodChoice choice = config.topology().graph();
    GraphProvider provider = MethodKind.GRAPH.provider(choice);

    GraphProvider.Request request =
        new GraphProvider.Request(n, config.seed(), MethodKind.GRAPH.values(choice, provider));
    try {
      return request.graphOf(provider);
    } catch (IllegalArgumentException e) {
      throw new ConfigException(
          "estafette.topology, for workers.count = " + n + ": " + e.getMessage());
    }
  }

  /**
   * The graph of {@code n} workers, who take its nodes in the order of their slots. Empty if the
   * kind has no suitable graph of that size, or if the user lists the edges, which name fixed
   * slots.
   */
  static Optional<Graph> ofSize(RunConfig config, int n) {
    if (hasGivenEdges(config)) {
      return Optional.empty();
    }
    try {
      return Optional.of(graph(config, n)).filter(graph -> suits(config, graph));
    } catch (ConfigException noSuchSize) {
      return Optional.empty();
    }
  }

  private static boolean hasGivenEdges(RunConfig config) {
    return config.topology().graph().name().equals("edges");
  }

  /** Eigenvalues take n³ operations, so they are checked only for a method that bounds them. */
  private static boolean suits(RunConfig config, Graph graph) {
    GraphRequirements needs = ConfiguredPeers.provider(config).graphNeeds();
    return needs instanceof GraphRequirements.Averaging(double above) && above > -1
        ? !(Advisor.judge(new Plan(needs, graph, mixingAfterRepair(config, graph)))
            instanceof Advice.Refused)
        : graph.connected();
  }

  /** Whether these workers form the named graph, and not a repaired one. */
  static boolean isAsNamed(RunConfig config, Collection<PeerId> live) {
    int count = config.workers().count();
    return config.ownGraph().isPresent()
        || (live.size() == count && live.stream().allMatch(worker -> worker.slot() < count))
        || ofSize(config, live.size()).isPresent();
  }

  /** The name of the graph of so many workers, who form it {@linkplain #isAsNamed as named}. */
  static String name(RunConfig config, int workers) {
    String kind = config.topology().kind();
    return config
        .ownGraph()
        .orElseGet(() -> isCut(config, named(config, workers)) ? "spanning tree of " + kind : kind);
  }

  /**
   * The mixing matrix for gossip on that graph.
   *
   * @throws ConfigException if the configured edge weight is too large for the graph
   */
  static MixingMatrix mixing(RunConfig config, Graph graph) {
    TopologySection t = config.topology();
    try {
      MixingMatrix w =
          switch (t.weights()) {
            case "max-degree" -> MixingMatrix.maxDegree(graph);
            case "edge" -> MixingMatrix.edgeWeight(graph, t.edgeWeight());
            default -> MixingMatrix.metropolisHastings(graph);
          };
      return t.lazy() ? w.lazy() : w;
    } catch (IllegalArgumentException e) {
      throw new ConfigException("estafette.topology: " + e.getMessage());
    }
  }

  /**
   * The mixing matrix after workers were lost. Repairing the graph may give a worker more
   * neighbours than the configured edge weight allows; Metropolis-Hastings weights are used then.
   */
  static MixingMatrix mixingAfterRepair(RunConfig config, Graph rest) {
    try {
      return mixing(config, rest);
    } catch (ConfigException tooLarge) {
      MixingMatrix w = MixingMatrix.metropolisHastings(rest);
      return config.topology().lazy() ? w.lazy() : w;
    }
  }

  /**
   * Checks the plan before anything is started.
   *
   * @param notices receives warnings
   * @throws ConfigException if training cannot converge, with the reason and the remedy
   */
  public static void check(RunConfig config, Consumer<Notice> notices) {
    Graph graph = graph(config);
    switch (Advisor.judge(
        new Plan(ConfiguredPeers.provider(config).graphNeeds(), graph, mixing(config, graph)))) {
      case Advice.Ok ok -> {}
      case Advice.Warning w -> notices.accept(Notice.caution(w.reason() + "; " + w.remedy()));
      case Advice.Refused r ->
          throw ConfigException.formatted(
              "%s of %s workers cannot start: %s. Remedy: %s",
              config.strategy(), config.workers().count(), r.reason(), r.remedy());
    }
  }

  /** Describes the graph for users, with its spectral gap or relay delay. */
  public static String describe(RunConfig config) {
    if (ConfiguredPeers.provider(config).graphNeeds() instanceof GraphRequirements.OwnGraph own) {
      return Texts.format(
          "%s of %s, which %s defines itself",
          own.kind(), config.workers().count(), config.peers().method().name());
    }
    Graph graph = graph(config);
    if (graph.size() == 1 && !hasGivenEdges(config)) {
      return config.topology().kind() + " of the workers that are present";
    }
    String size =
        name(config, graph.size()) + " of " + graph.size() + ", " + graph.edges().size() + " edges";
    if (config.strategyKind() == StrategyKind.RELAY) {
      RelayTree tree = RelayTree.of(graph, 0);
      if (ConfiguredPeers.averagesExactly(config)) {
        return Texts.format(
            "%s, up to %s exchanges a round", size, tree.maxDelay(RelayTiming.SYNCHRONOUS) + 1);
      }
      RelayTiming timing =
          config.peers().overlap() ? RelayTiming.OVERLAPPED : RelayTiming.SYNCHRONOUS;
      return Texts.format(
          "%s, relayed models are up to %d rounds old, kappa %.2f",
          size, tree.maxDelay(timing), tree.correction(timing));
    }
    MixingMatrix w = mixing(config, graph);
    return Texts.format("%s, spectral gap %.3f", size, Spectrum.of(w).gap());
  }
}
