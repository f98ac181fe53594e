package org.example;

import com.google.auto.service.AutoService;
import java.util.HashMap;
import java.util.Map;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.algorithm.peer.Neighbourhood;
import org.estafette.algorithm.peer.PeerMethod;
import org.estafette.algorithm.peer.PeerMethodProvider;
import org.estafette.algorithm.peer.PeerProvider;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Layout;
import org.estafette.memory.Lease;
import org.estafette.memory.Precision;
import org.estafette.topology.advice.GraphRequirements;

/**
 * A relay method in one file: each worker sends a neighbour the mean of its own model and of what
 * came from the other sides, and continues from the mean of all.
 */
final class ToyRelay implements PeerMethod {
  private final FlatVector own;
  private final Map<PeerId, FlatVector> sides = new HashMap<>();

  ToyRelay(long length, Precision precision) {
    this.own = precision.zeros(length);
  }

  @Override
  public void rewire(Neighbourhood around, long generation) {
    sides.clear();
    around.from().forEach(peer -> sides.put(peer, own.precision().zeros(own.length())));
    sides.values().forEach(side -> side.copyFrom(own));
  }

  @Override
  public void begin(FlatVector x) {
    own.copyFrom(x);
    sides.values().forEach(side -> side.copyFrom(x));
  }

  @Override
  public boolean alike() {
    return false;
  }

  @Override
  public boolean conflatable() {
    return true;
  }

  @Override
  public void trained(FlatVector x, FlatVector delta, double rate) {
    own.difference(x, delta);
  }

  @Override
  public double compose(PeerId to, int part, FlatVector into) {
    into.copyFrom(own);
    sides.forEach((peer, side) -> {
      if (!peer.equals(to)) {
        into.axpy(1, side);
      }
    });
    into.scale(1.0 / sides.size());
    return 1;
  }

  @Override
  public void receive(PeerId from, int part, double mass, Lease values) {
    try (values) {
      sides.get(from).copyFrom(values.vector());
    }
  }

  @Override
  public boolean average(FlatVector x) {
    x.copyFrom(own);
    sides.values().forEach(side -> x.axpy(1, side));
    x.scale(1.0 / (1 + sides.size()));
    return false;
  }

  @Override
  public double spread() {
    return Double.NaN;
  }

  @Override
  public void close() {}

  /** {@code estafette.relay.form = "toy"}. */
  @AutoService(PeerProvider.class)
  public static final class Provider implements PeerMethodProvider {
    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of("toy", "Means of each side of the tree.").only(StrategyKind.RELAY);
    }

    @Override
    public GraphRequirements graphNeeds() {
      return new GraphRequirements.Tree();
    }

    @Override
    public PeerMethod method(Request request, Layout layout, Precision precision) {
      return new ToyRelay(layout.length(), precision);
    }
  }
}
