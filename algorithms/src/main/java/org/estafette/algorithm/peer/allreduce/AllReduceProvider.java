package org.estafette.algorithm.peer.allreduce;

import com.google.auto.service.AutoService;
import org.estafette.algorithm.mailbox.Delivery;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.algorithm.peer.GraphView;
import org.estafette.algorithm.peer.Peer;
import org.estafette.algorithm.peer.PeerProvider;
import org.estafette.algorithm.peer.relay.RelaySweep;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.topology.DoubleTrees;
import org.estafette.topology.RelayTree;
import org.estafette.topology.advice.GraphRequirements;

/** {@code estafette.gossip.method = "all-reduce"}, and the same as {@code estafette.relay.form}. */
@AutoService(PeerProvider.class)
public final class AllReduceProvider implements PeerProvider {
  /** A smaller model gains nothing from slices, and gets the same mean from whole models. */
  private static final long FEWEST_PARAMETERS = 1 << 14;

  @Override
  public MethodInfo methodInfo() {
    return MethodInfo.of(
            "all-reduce", "The exact mean of compressed updates, for slow links (docs/gossip.md).")
        .only(StrategyKind.GOSSIP, StrategyKind.RELAY);
  }

  @Override
  public GraphRequirements graphNeeds() {
    return new GraphRequirements.OwnGraph("exponential");
  }

  @Override
  public boolean compresses() {
    return true;
  }

  @Override
  public int vectors(Request request, int neighbours) {
    return 3; // The third is only for fragments.
  }

  @Override
  public Delivery delivery(Request request) {
    return Delivery.EACH;
  }

  @Override
  public Peer create(
      Request request, GraphView graphView, Layout layout, FlatVector first, boolean joins) {
    if (first instanceof Float32Vector x && x.length() >= FEWEST_PARAMETERS) {
      return new AllReducePeer(request.plan(), layout, x, joins);
    }
    GraphView trees =
        GraphView.elastic(n -> GraphView.relay(RelayTree.of(DoubleTrees.binary(n).a(), 0)));
    return new RelaySweep.Provider().create(request, trees, layout, first, joins);
  }
}
