package org.estafette.lab.conformance;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.estafette.algorithm.peer.GraphView;
import org.estafette.algorithm.peer.PeerMethod;
import org.estafette.algorithm.peer.PeerPlan.Pace;
import org.estafette.algorithm.peer.relay.Fill;
import org.estafette.algorithm.peer.relay.RelayGrad;
import org.estafette.algorithm.peer.relay.RelaySgd;
import org.estafette.memory.Precision;
import org.estafette.topology.DoubleTrees;
import org.estafette.topology.RelayTree;
import org.estafette.topology.Topologies;
import org.estafette.topology.TopologyOptions;
import org.jspecify.annotations.Nullable;

/**
 * The relayed algorithms of the sweeps. The initial model substitutes for models that have not
 * arrived.
 */
final class SweepRelays {
  private static final long LENGTH = SweepMethods.length(10);

  private SweepRelays() {}

  static @Nullable SweepMethods of(String algorithm, String variant, String topology, int n) {
    if (!variant.isEmpty()) {
      return null;
    }
    return switch (algorithm) {
      case "relay_model" -> models(topology, n, 0, Pace.SYNCHRONOUS);
      case "relay_model_overlap" -> models(topology, n, 0, Pace.OVERLAPPED);
      // relaysum_mix with a = 1/2
      case "relay_mix" -> models(topology, n, 0.5, Pace.OVERLAPPED);
      case "relay_grad" -> gradients(topology, n, Pace.SYNCHRONOUS);
      case "relay_grad_overlap" -> gradients(topology, n, Pace.OVERLAPPED);
      default -> null;
    };
  }

  private static @Nullable SweepMethods models(String topology, int n, double keep, Pace pace) {
    boolean two = topology.equals("double_binary_trees");
    GraphView graph = two ? doubleTrees(DoubleTrees.binary(n)) : tree(topology, n);
    return graph == null
        ? null
        : new SweepMethods(
            graph,
            pace,
            () -> instances(n, () -> new RelaySgd(Fill.START, keep, LENGTH, Precision.FLOAT64)),
            SweepMethods.LocalStep.GRADIENT);
  }

  private static @Nullable SweepMethods gradients(String topology, int n, Pace pace) {
    Supplier<List<PeerMethod>> methods =
        () -> instances(n, () -> new RelayGrad(LENGTH, Precision.FLOAT64));
    if (topology.equals("double_binary_trees")) {
      DoubleTrees trees = DoubleTrees.binary(n);
      GraphView even = SweepMethods.gossiping(trees.a());
      GraphView odd = SweepMethods.gossiping(trees.b());
      return new SweepMethods(
          EvenOddGossip.both(even, odd),
          pace,
          () -> EvenOddGossip.of(methods.get(), methods.get(), even, odd),
          SweepMethods.LocalStep.GRADIENT);
    }
    GraphView graph = tree(topology, n);
    return graph == null
        ? null
        : new SweepMethods(
            graph, pace, () -> List.copyOf(methods.get()), SweepMethods.LocalStep.GRADIENT);
  }

  private static @Nullable GraphView tree(String topology, int n) {
    String kind = Topologies.canonical(topology);
    return Topologies.kinds().contains(kind)
        ? SweepMethods.gossiping(Topologies.named(kind, n, TopologyOptions.defaults()))
        : null;
  }

  private static GraphView doubleTrees(DoubleTrees trees) {
    return GraphView.relay(RelayTree.of(trees.a(), 0), RelayTree.of(trees.b(), 0));
  }

  private static <T> List<T> instances(int n, Supplier<T> one) {
    List<T> all = new ArrayList<>();
    for (int i = 0; i < n; i++) {
      all.add(one.get());
    }
    return all;
  }
}
