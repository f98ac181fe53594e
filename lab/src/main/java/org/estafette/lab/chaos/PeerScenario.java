package org.estafette.lab.chaos;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.estafette.algorithm.method.Methods;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.algorithm.peer.GraphView;
import org.estafette.algorithm.peer.PeerMethodProvider;
import org.estafette.algorithm.peer.PeerPlan.Pace;
import org.estafette.algorithm.peer.PeerProvider;
import org.estafette.algorithm.peer.relay.Fill;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.lab.history.peer.Invariant;
import org.estafette.methods.peer.gossip.EdgeBasis;
import org.estafette.methods.peer.gossip.PowerGossip;
import org.estafette.methods.peer.gossip.PushSum;
import org.estafette.topology.DirectedGraph;
import org.estafette.topology.DoubleTrees;
import org.estafette.topology.MixingMatrix;
import org.estafette.topology.RelayTree;
import org.estafette.topology.Topologies;
import org.estafette.topology.TopologyOptions;
import org.estafette.topology.advice.GraphRequirements;

/**
 * A method without a server, with the settings under which it is tested with random faults.
 *
 * @param provider creates its workers
 * @param pace one of the paces that the method supports
 * @param invariant what it maintains across all workers despite faults
 */
record PeerScenario(
    String name,
    PeerProvider provider,
    Pace pace,
    OptionValues options,
    Graphs graphs,
    Invariant invariant) {
  private static final List<String> TREES = List.of("chain", "binary-tree", "star");
  private static final List<String> GRAPHS = List.of("ring", "chain", "complete", "star");
  private static final Methods<PeerProvider> GOSSIP =
      Methods.of(PeerProvider.class, StrategyKind.GOSSIP);

  /**
   * The methods with a known invariant, followed by every other registered method that does not
   * compress, at each of its paces. For the latter, only the guarantees common to all methods are
   * checked.
   */
  static final List<PeerScenario> ALL = all();

  /** A random graph over n workers, determined by the key. */
  @FunctionalInterface
  interface Graphs {
    GraphView over(int n, long key, PeerProvider.Request request);
  }

  private static List<PeerScenario> all() {
    Methods<PeerProvider> relays = Methods.of(PeerProvider.class, StrategyKind.RELAY);
    PeerProvider model = relays.get("model");
    PeerProvider gradient = relays.get("gradient");
    PeerMethodProvider weighted =
        (request, layout, p) -> new PushSum(layout.length(), p, PushSum.Step.WEIGHTED);
    PeerMethodProvider power =
        (request, layout, p) -> new PowerGossip(layout, p, 1, 2, EdgeBasis.seeded(7));
    Graphs doubleTrees = (n, key, request) -> doubleTrees(n);
    Graphs directed = (n, key, request) -> GraphView.pushSum(DirectedGraph.exponential(n));
    Invariant hold = new Invariant.RelayedModels(Fill.HOLD);
    Invariant gradients = new Invariant.RelayedGradients();
    Invariant mixing = new Invariant.Mixing(false, false);
    Invariant corrected = new Invariant.Mixing(true, false);
    Invariant published = new Invariant.PushSum(false, false);
    Invariant cumulative = new Invariant.PushSum(true, true);

    List<PeerScenario> all = new ArrayList<>();
    all.add(of("relay", model, Pace.SYNCHRONOUS, hold));
    for (Fill fill : List.of(Fill.HALF, Fill.PREVIOUS, Fill.COUNT)) {
      all.add(
          of("relay-" + fill, model, Pace.SYNCHRONOUS, new Invariant.RelayedModels(fill))
              .with(Map.of("fill", fill)));
    }
    all.add(of("relay-overlapped", model, Pace.OVERLAPPED, hold));
    all.add(of("relay-asynchronous", model, Pace.ASYNCHRONOUS, hold));
    all.add(of("relay-double", model, Pace.SYNCHRONOUS, hold).on(doubleTrees));
    all.add(of("relay-double-asynchronous", model, Pace.ASYNCHRONOUS, hold).on(doubleTrees));
    all.add(of("gradients", gradient, Pace.SYNCHRONOUS, gradients));
    all.add(of("gradients-asynchronous", gradient, Pace.ASYNCHRONOUS, gradients));
    all.add(gossip("dp-sgd", Pace.SYNCHRONOUS, mixing));
    all.add(gossip("d2", Pace.SYNCHRONOUS, corrected));
    all.add(gossip("exact-diffusion", Pace.SYNCHRONOUS, corrected));
    all.add(gossip("gradient-tracking", Pace.SYNCHRONOUS, new Invariant.Mixing(true, true)));
    all.add(
        gossip("qg", Pace.SYNCHRONOUS, mixing).with(Map.of("form", "normalised", "momentum", 0.5)));
    all.add(gossip("sgp", Pace.SYNCHRONOUS, mixing).with(Map.of("averagings", 2)));
    all.add(of("powergossip-twice", power, Pace.SYNCHRONOUS, mixing));
    all.add(
        of("push-sum-weighted", weighted, Pace.SYNCHRONOUS, new Invariant.PushSum(true, false))
            .on(directed));
    all.add(gossip("push-sum", Pace.SYNCHRONOUS, published).on(directed));
    all.add(
        of("push-sum-asynchronous", GOSSIP.get("push-sum"), Pace.ASYNCHRONOUS, cumulative)
            .on(directed));
    all.add(gossip("ad-psgd", Pace.ASYNCHRONOUS, new Invariant.Pairs()));
    addOthers("relay", relays, all);
    addOthers("gossip", GOSSIP, all);
    return List.copyOf(all);
  }

  private static void addOthers(
      String strategy, Methods<PeerProvider> methods, List<PeerScenario> all) {
    for (PeerProvider method : methods.all()) {
      for (Pace pace : Pace.values()) {
        if (method.paces().contains(pace)
            && all.stream().noneMatch(k -> k.provider == method && k.pace == pace)) {
          String name = strategy + "-" + method.methodInfo().name() + "-" + pace;
          all.add(of(name, method, pace, new Invariant.None()));
        }
      }
    }
  }

  private static PeerScenario gossip(String name, Pace pace, Invariant invariant) {
    return of(name, GOSSIP.get(name), pace, invariant);
  }

  private static PeerScenario of(
      String name, PeerProvider provider, Pace pace, Invariant invariant) {
    return new PeerScenario(
        name.toLowerCase(Locale.ROOT),
        provider,
        pace,
        OptionValues.of(provider.methodInfo().options(), Map.of()),
        (n, key, request) -> defaultGraph(provider, n, key, request),
        invariant);
  }

  private PeerScenario with(Map<String, ?> given) {
    OptionValues values = OptionValues.of(provider.methodInfo().options(), given);
    return new PeerScenario(name, provider, pace, values, graphs, invariant);
  }

  private PeerScenario on(Graphs others) {
    return new PeerScenario(name, provider, pace, options, others, invariant);
  }

  private static GraphView doubleTrees(int n) {
    DoubleTrees trees = DoubleTrees.binary(n);
    return GraphView.relay(RelayTree.of(trees.a(), 0), RelayTree.of(trees.b(), n - 1));
  }

  private static GraphView defaultGraph(
      PeerProvider provider, int n, long key, PeerProvider.Request request) {
    List<String> kinds =
        switch (provider.graphNeeds()) {
          case GraphRequirements.Tree tree -> TREES;
          // Only a complete graph is certain to still meet this requirement after losses.
          case GraphRequirements.Averaging a when a.above() > -1 -> List.of("complete");
          default -> GRAPHS;
        };
    String kind = kinds.get((int) CounterRandom.below(key, 0x617, kinds.size()));
    return provider.graphView(
        request,
        Topologies.named(kind, n, TopologyOptions.defaults()),
        MixingMatrix::metropolisHastings);
  }
}
