package org.estafette.methods.peer.gossip;

import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.peer.Neighbourhood;
import org.estafette.algorithm.peer.PeerMethod;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Precision;
import org.estafette.notice.Require;

/** A worker's mass (x, w) in push-sum. Subclasses decide how shares of it travel. */
abstract class AbstractPushSum implements PeerMethod {
  private final PushSum.Step step;
  final FlatVector own;
  final FlatVector point;
  final FlatVector arrived;
  double weight = 1;
  double arrivedWeight;
  double squares;
  int received;
  Neighbourhood around = Neighbourhood.NONE;
  private double spread = Double.NaN;

  AbstractPushSum(long length, Precision precision, PushSum.Step step) {
    this.step = step;
    this.own = precision.zeros(length);
    this.point = precision.zeros(length);
    this.arrived = precision.zeros(length);
  }

  /** Subtracts the shares that were sent, before anything else changes the mass. */
  abstract void settle();

  /** P_ji for a target j. */
  final double share(PeerId to) {
    int at = around.to().indexOf(to);
    Require.argument(at >= 0, "%s sends to %s, not to %s", around.self(), around.to(), to);
    return around.toWeights().get(at);
  }

  @Override
  public int vectors(int neighbours) {
    return 3;
  }

  @Override
  public void begin(FlatVector x) {
    own.copyFrom(x);
    weight = 1;
  }

  @Override
  public boolean alike() {
    return false;
  }

  @Override
  public FlatVector trainingPoint(FlatVector x) {
    point.copyFrom(own);
    point.scale(1 / weight);
    return point;
  }

  @Override
  public void trained(FlatVector x, FlatVector delta, double rate) {
    settle();
    own.axpy(step == PushSum.Step.PLAIN ? -1 : -weight, delta);
  }

  @Override
  public boolean average(FlatVector x) {
    settle();
    own.axpy(1, arrived);
    weight += arrivedWeight;
    arrived.fill(0);
    arrivedWeight = 0;
    spread = received == 0 ? Double.NaN : Math.sqrt(squares / received);
    squares = 0;
    received = 0;
    x.copyFrom(own);
    return false;
  }

  @Override
  public double mass() {
    return weight;
  }

  @Override
  public double spread() {
    return spread;
  }
}
