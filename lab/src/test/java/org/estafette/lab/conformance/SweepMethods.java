package org.estafette.lab.conformance;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.estafette.algorithm.peer.GraphView;
import org.estafette.algorithm.peer.PeerAlgorithm;
import org.estafette.algorithm.peer.PeerMethod;
import org.estafette.algorithm.peer.PeerPlan.Pace;
import org.estafette.lab.experiment.LockStep;
import org.estafette.lab.quadratic.RandomQuadratics;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.Precision;
import org.estafette.methods.peer.gossip.D2;
import org.estafette.methods.peer.gossip.DpSgd;
import org.estafette.methods.peer.gossip.GradientPush;
import org.estafette.methods.peer.gossip.GradientTracking;
import org.estafette.methods.peer.gossip.QuasiGlobalMomentum;
import org.estafette.simulation.MessageLoss;
import org.estafette.topology.DoubleTrees;
import org.estafette.topology.Graph;
import org.estafette.topology.MixingMatrix;
import org.estafette.topology.Topologies;
import org.estafette.topology.TopologyOptions;
import org.jspecify.annotations.Nullable;

/**
 * The algorithms of the sweeps by the names that they have there.
 *
 * @param graph the communication graph
 * @param pace synchronous or overlapped
 * @param methods new methods, one per worker
 * @param step how the local step uses gradient and momentum
 */
record SweepMethods(
    GraphView graph, Pace pace, Supplier<List<PeerAlgorithm>> methods, LocalStep step) {
  private static final double MU = 0.9;

  /** The direction of a local step. */
  enum LocalStep {
    /** The gradient. */
    GRADIENT,
    /** m ← 0.9 m + 0.1 g, then m. */
    DAMPENED,
    /** (μ m + g)/(1 + μ) with the method's m. */
    NORMALISED
  }

  LockStep start(RandomQuadratics task, double rate) {
    RandomQuadratics.Gradients gradients = task.gradients(0, 0);
    List<PeerAlgorithm> workers = methods.get();
    Float64Vector start = Float64Vector.zeros(length(task.dimension()));
    FlatVector[] momentum = new FlatVector[workers.size()];
    Arrays.setAll(momentum, i -> Float64Vector.zeros(start.length()));
    return new LockStep(
        workers,
        graph,
        pace,
        (worker, round, at, delta) -> {
          gradients.gradient(worker, round, at, delta);
          switch (step) {
            case GRADIENT -> {}
            case DAMPENED -> {
              momentum[worker].scale(MU);
              momentum[worker].axpy(1 - MU, delta);
              delta.copyFrom(momentum[worker]);
            }
            case NORMALISED -> {
              delta.axpy(MU, workers.get(worker).moments().getFirst());
              delta.scale(1 / (1 + MU));
            }
          }
          delta.scale(rate);
          return rate;
        },
        MessageLoss.NONE,
        start);
  }

  static long length(int dimension) {
    return Layout.of("x", dimension).length();
  }

  /** The algorithm of those names; null if it is not known. */
  static @Nullable SweepMethods of(String algorithm, String variant, String topology, int n) {
    if (algorithm.equals("sgp")) {
      int averagings = averagings(variant);
      return averagings == 0
          ? null
          : gossip(
              GraphView.exponential(averagings),
              n,
              length -> new GradientPush(length, Precision.FLOAT64, averagings),
              LocalStep.GRADIENT);
    }
    LongFunction<PeerAlgorithm> plain = length -> new DpSgd(length, Precision.FLOAT64, false);
    return switch (algorithm) {
      case "gossip", "all_reduce" -> over(topology, variant, n, plain, LocalStep.GRADIENT);
      case "gossip_overlap" ->
          over(
              topology,
              variant,
              n,
              length -> new DpSgd(length, Precision.FLOAT64, true),
              LocalStep.GRADIENT);
      case "gossip_mom" -> over(topology, variant, n, plain, LocalStep.DAMPENED);
      case "qg_sim" ->
          over(
              topology,
              variant,
              n,
              length -> new QuasiGlobalMomentum(length, Precision.FLOAT64, MU),
              LocalStep.NORMALISED);
      case "gt" ->
          over(
              topology,
              variant,
              n,
              length -> new GradientTracking(length, Precision.FLOAT64),
              LocalStep.GRADIENT);
      case "d2" ->
          over(
              topology,
              variant,
              n,
              length -> new D2(length, Precision.FLOAT64, false),
              LocalStep.GRADIENT);
      case "exact_diffusion" ->
          over(
              topology,
              variant,
              n,
              length -> new D2(length, Precision.FLOAT64, true),
              LocalStep.GRADIENT);
      default -> SweepRelays.of(algorithm, variant, topology, n);
    };
  }

  private static int averagings(String variant) {
    return variant.matches("\\d+ averaging rounds? per step")
        ? Integer.parseInt(variant.substring(0, variant.indexOf(' ')))
        : 0;
  }

  private static @Nullable SweepMethods over(
      String topology, String variant, int n, LongFunction<PeerAlgorithm> method, LocalStep step) {
    if (topology.equals("double_binary_trees")) {
      DoubleTrees trees = DoubleTrees.binary(n);
      GraphView even = gossiping(trees.a());
      GraphView odd = gossiping(trees.b());
      // Only a PeerMethod can be wrapped, and one exchange of gradient push is plain gossip.
      LongFunction<PeerMethod> half =
          length ->
              method.apply(length) instanceof PeerMethod itself
                  ? itself
                  : new GradientPush(length, Precision.FLOAT64, 1);
      return new SweepMethods(
          EvenOddGossip.both(even, odd),
          Pace.SYNCHRONOUS,
          () -> EvenOddGossip.of(instances(n, half), instances(n, half), even, odd),
          step);
    }
    String kind = Topologies.canonical(topology);
    if (!Topologies.kinds().contains(kind)) {
      return null;
    }
    Graph graph = Topologies.named(kind, n, TopologyOptions.defaults());
    if (variant.isEmpty()) {
      return gossip(gossiping(graph), n, method, step);
    }
    // "ring weight 1/3-0.01 (as in the notebooks)"
    return variant.startsWith("ring weight 1/3-0.01")
        ? gossip(
            GraphView.gossip(graph, g -> MixingMatrix.edgeWeight(g, 1.0 / 3 - 0.01)),
            n,
            method,
            step)
        : null;
  }

  static GraphView gossiping(Graph graph) {
    return GraphView.gossip(graph, MixingMatrix::metropolisHastings);
  }

  private static SweepMethods gossip(
      GraphView graph, int n, LongFunction<PeerAlgorithm> method, LocalStep step) {
    return new SweepMethods(graph, Pace.SYNCHRONOUS, () -> instances(n, method), step);
  }

  private static <T> List<T> instances(int n, LongFunction<T> method) {
    List<T> all = new ArrayList<>();
    for (int i = 0; i < n; i++) {
      all.add(method.apply(length(10)));
    }
    return all;
  }
}
