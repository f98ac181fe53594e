package org.estafette.testing;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.estafette.algorithm.method.Methods;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.algorithm.peer.GraphView;
import org.estafette.algorithm.peer.PeerAlgorithm;
import org.estafette.algorithm.peer.PeerAlgorithmProvider;
import org.estafette.algorithm.peer.PeerPlan;
import org.estafette.algorithm.peer.PeerPlan.Pace;
import org.estafette.algorithm.peer.PeerProvider;
import org.estafette.algorithm.train.InnerOptimizer;
import org.estafette.memory.Layout;
import org.estafette.memory.Precision;
import org.estafette.topology.MixingMatrix;
import org.estafette.topology.Topologies;
import org.estafette.topology.TopologyOptions;

/** Every registered gossip method that can run in synchronous rounds, with its default options. */
public record GossipInRounds(PeerAlgorithmProvider provider) {
  private static final Methods<PeerProvider> METHODS =
      Methods.of(PeerProvider.class, StrategyKind.GOSSIP);

  public static List<String> names() {
    return METHODS.all().stream()
        .filter(p -> p instanceof PeerAlgorithmProvider && p.paces().contains(Pace.SYNCHRONOUS))
        .map(p -> p.methodInfo().name())
        .toList();
  }

  public static GossipInRounds of(String name) {
    return new GossipInRounds((PeerAlgorithmProvider) METHODS.get(name));
  }

  private PeerProvider.Request request() {
    return new PeerProvider.Request(
        PeerPlan.of(1, 1, 1),
        0,
        0.9,
        0.999,
        0,
        OptionValues.of(provider.methodInfo().options(), Map.of()));
  }

  public PeerAlgorithm make(Layout layout, Precision precision) {
    return provider.method(request(), layout, precision);
  }

  public Optional<InnerOptimizer> optimizer() {
    return provider.optimizer(request());
  }

  /** A ring, or the method's own graph. */
  public GraphView graph(int workers) {
    return provider.graphView(
        request(),
        Topologies.named("ring", workers, TopologyOptions.defaults()),
        MixingMatrix::metropolisHastings);
  }
}
