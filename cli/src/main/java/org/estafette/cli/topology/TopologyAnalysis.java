package org.estafette.cli.topology;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.estafette.algorithm.method.Methods;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.algorithm.peer.PeerProvider;
import org.estafette.cli.topology.TopologyReport.Assessment;
import org.estafette.cli.topology.TopologyReport.Averaging;
import org.estafette.cli.topology.TopologyReport.Mixing;
import org.estafette.cli.topology.TopologyReport.Neighbours;
import org.estafette.cli.topology.TopologyReport.Relay;
import org.estafette.cli.topology.TopologyReport.Shape;
import org.estafette.cli.topology.TopologyReport.Toy;
import org.estafette.topology.DoubleTrees;
import org.estafette.topology.Graph;
import org.estafette.topology.MixingMatrix;
import org.estafette.topology.RelayTiming;
import org.estafette.topology.RelayTree;
import org.estafette.topology.SpanningTree;
import org.estafette.topology.TimeVaryingExponential;
import org.estafette.topology.advice.Advice;
import org.estafette.topology.advice.Advisor;
import org.estafette.topology.advice.GraphRequirements;
import org.estafette.topology.advice.Plan;
import org.estafette.topology.spectrum.DelayMatrix;
import org.estafette.topology.spectrum.EffectiveNeighbours;
import org.estafette.topology.spectrum.Spectrum;
import org.estafette.topology.spectrum.ToyProblem;
import org.jspecify.annotations.Nullable;

/** Computes the properties of a graph that matter for averaging. */
final class TopologyAnalysis {
  /** Eigenvalues take O(n³) operations: some seconds for this size. */
  private static final int MAX_SPECTRUM_NODES = 1_000;

  private static final int MAX_MIXING_NODES = 64;
  private static final double[] GAMMAS = {0.9, 0.99};

  private final GraphRequest request;
  private final Graph graph;
  private final MixingMatrix mixing;
  private final @Nullable Spectrum spectrum;

  private TopologyAnalysis(GraphRequest request) {
    this.request = request;
    this.graph = request.graph();
    this.mixing = request.mixing(graph);
    this.spectrum =
        graph.size() > MAX_SPECTRUM_NODES || request.isOnePeer() ? null : Spectrum.of(mixing);
  }

  /** Analyses a graph, or throws an {@link IllegalArgumentException} if there is no such graph. */
  static TopologyReport of(GraphRequest request) {
    return new TopologyAnalysis(request).report();
  }

  private TopologyReport report() {
    return new TopologyReport(
        request.kind(),
        graph.size(),
        shape(),
        averaging(),
        relays(),
        advice(),
        graph.edges().stream().map(e -> new int[] {e.a(), e.b()}).toList());
  }

  private Shape shape() {
    int min = IntStream.range(0, graph.size()).map(graph::degree).min().orElse(Integer.MAX_VALUE);
    int parts = graph.components().size();
    long hops = 0;
    int diameter = 0;
    for (int i = 0; parts == 1 && i < graph.size(); i++) {
      for (int d : graph.distancesFrom(i)) {
        hops += d;
        diameter = Math.max(diameter, d);
      }
    }
    double pairs = (double) graph.size() * graph.size();
    return new Shape(
        graph.edges().size(),
        min,
        graph.maxDegree(),
        parts,
        parts == 1 ? diameter : null,
        parts == 1 ? hops / pairs : null,
        graph.isTree());
  }

  private @Nullable Averaging averaging() {
    if (request.isOnePeer()) {
      TimeVaryingExponential changing = new TimeVaryingExponential(graph.size());
      EffectiveNeighbours n = EffectiveNeighbours.of(changing);
      return new Averaging(
          "half of one peer, 2^k ahead",
          changing.period(),
          null,
          null,
          null,
          neighbours(n, n),
          toy(n));
    }
    Spectrum known = spectrum;
    if (known == null) {
      return null;
    }
    EffectiveNeighbours worst = EffectiveNeighbours.worst(known);
    return new Averaging(
        request.weights(),
        1,
        known.second(),
        known.smallest(),
        known.gap(),
        neighbours(EffectiveNeighbours.mean(known), worst),
        toy(worst));
  }

  private static Map<String, Neighbours> neighbours(
      EffectiveNeighbours mean, EffectiveNeighbours worst) {
    Map<String, Neighbours> all = new LinkedHashMap<>();
    for (double gamma : GAMMAS) {
      all.put(String.valueOf(gamma), new Neighbours(mean.at(gamma), worst.at(gamma)));
    }
    return all;
  }

  private Toy toy(EffectiveNeighbours worst) {
    double zeta = ToyProblem.USUAL_ZETA;
    ToyProblem.Best best = new ToyProblem(worst, zeta).best();
    double n = graph.size();
    return new Toy(zeta, best.stepSize(), best.rate(), 1 / zeta, n / (n + zeta - 1));
  }

  private List<Relay> relays() {
    List<Relay> relays = new ArrayList<>();
    if (request.isDoubleTrees()) {
      DoubleTrees trees = DoubleTrees.binary(graph.size());
      relays.add(relay("tree A, even coordinates", RelayTree.of(trees.a(), trees.a().centre())));
      relays.add(relay("tree B, odd coordinates", RelayTree.of(trees.b(), trees.b().centre())));
    } else if (graph.connected() && !request.isOnePeer()) {
      int root = graph.centre();
      Graph tree = graph.isTree() ? graph : SpanningTree.of(graph, root);
      relays.add(
          relay(
              graph.isTree() ? "this tree" : "a spanning tree from node " + root,
              RelayTree.of(tree, root)));
    }
    return relays;
  }

  private static Relay relay(String over, RelayTree tree) {
    Mixing mixing = null;
    if (tree.size() > 1 && tree.size() <= MAX_MIXING_NODES) {
      DelayMatrix.Mixing found = DelayMatrix.of(tree).mixing();
      mixing = new Mixing(found.m(), found.p(), found.ratio());
    }
    return new Relay(
        over,
        tree.root(),
        tree.maxDelay(RelayTiming.SYNCHRONOUS),
        tree.maxDelay(RelayTiming.OVERLAPPED),
        tree.correction(RelayTiming.SYNCHRONOUS),
        tree.correction(RelayTiming.OVERLAPPED),
        mixing);
  }

  private Map<String, Assessment> advice() {
    Map<String, Assessment> all = new LinkedHashMap<>();
    if (request.isOnePeer()) {
      all.put("push-sum", assessment(new Advice.Ok()));
    } else if (request.isDoubleTrees()) {
      Graph tree = DoubleTrees.binary(graph.size()).a();
      methods(StrategyKind.RELAY)
          .forEach((name, needs) -> all.put(name, assessment(Advisor.judge(Plan.of(needs, tree)))));
    } else if (spectrum != null) {
      Spectrum known = spectrum;
      Map<String, GraphRequirements> methods = new LinkedHashMap<>(methods(StrategyKind.RELAY));
      methods.putAll(methods(StrategyKind.GOSSIP));
      methods.forEach((name, needs) -> {
        Plan plan = new Plan(needs, graph, mixing);
        all.put(name, assessment(Advisor.judge(plan, () -> known)));
      });
    }
    return all;
  }

  /** What each method without a graph of its own requires, by its name in this report. */
  private static Map<String, GraphRequirements> methods(StrategyKind strategy) {
    Map<String, GraphRequirements> all = new TreeMap<>();
    for (PeerProvider method : Methods.of(PeerProvider.class, strategy).all()) {
      if (!(method.graphNeeds() instanceof GraphRequirements.OwnGraph)) {
        String prefix = strategy == StrategyKind.RELAY ? "relay " : "";
        all.put(prefix + method.methodInfo().name(), method.graphNeeds());
      }
    }
    return all;
  }

  private static Assessment assessment(Advice advice) {
    return switch (advice) {
      case Advice.Ok ok -> new Assessment("ok", null, null);
      case Advice.Warning w -> new Assessment("warning", w.reason(), w.remedy());
      case Advice.Refused r -> new Assessment("refused", r.reason(), r.remedy());
    };
  }
}
