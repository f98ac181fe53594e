package org.example;

import com.google.auto.service.AutoService;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.algorithm.peer.Neighbourhood;
import org.estafette.algorithm.peer.PeerMethod;
import org.estafette.algorithm.peer.PeerMethodProvider;
import org.estafette.algorithm.peer.PeerProvider;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Layout;
import org.estafette.memory.Lease;
import org.estafette.memory.Precision;

/** A gossip method in one file: each worker moves a part of the way to its neighbours' mean. */
final class ToyGossip implements PeerMethod {
  private final double part;
  private final FlatVector own;
  private final FlatVector received;
  private int count;
  private double distance = Double.NaN;

  ToyGossip(long length, Precision precision, double part) {
    this.part = part;
    this.own = precision.zeros(length);
    this.received = precision.zeros(length);
  }

  @Override
  public void rewire(Neighbourhood around, long generation) {}

  @Override
  public boolean alike() {
    return true;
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
    return 1;
  }

  @Override
  public void receive(PeerId from, int part, double mass, Lease values) {
    try (values) {
      received.axpy(1, values.vector());
      count++;
    }
  }

  @Override
  public boolean average(FlatVector x) {
    x.copyFrom(own);
    if (count > 0) {
      received.axpy(-count, own);
      received.scale(1.0 / count);
      distance = Math.sqrt(received.squaredNorm());
      x.axpy(part, received);
      received.fill(0);
      count = 0;
    }
    return false;
  }

  @Override
  public double spread() {
    return distance;
  }

  @Override
  public void close() {}

  /** {@code estafette.gossip.method = "toy"}. */
  @AutoService(PeerProvider.class)
  public static final class Provider implements PeerMethodProvider {
    private static final Option<Double> PART =
        Option.number("toy-part", 0.5, Range.between(0, 1), "How far it moves.");

    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of("toy", "Moves towards the neighbours' mean.", PART)
          .only(StrategyKind.GOSSIP);
    }

    @Override
    public PeerMethod method(Request request, Layout layout, Precision precision) {
      return new ToyGossip(layout.length(), precision, request.get(PART));
    }
  }
}
