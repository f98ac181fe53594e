package org.estafette.methods.peer.gossip;

import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.peer.Neighbourhood;
import org.estafette.algorithm.peer.PeerMethod;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.estafette.memory.Precision;

/** A method that sends the same vector to all neighbours and takes a weighted mean of theirs. */
abstract class AveragingMethod implements PeerMethod {
  final Averaging averaging;

  /** The vector that is sent. */
  final FlatVector own;

  AveragingMethod(int parts, Averaging.Missing missing, long length, Precision precision) {
    this.averaging = new Averaging(parts, missing, length, precision);
    this.own = precision.zeros(length);
  }

  @Override
  public int vectors(int neighbours) {
    return 2;
  }

  @Override
  public void rewire(Neighbourhood around, long generation) {
    averaging.rewire(around);
  }

  @Override
  public boolean alike() {
    return true;
  }

  @Override
  public void trained(FlatVector x, FlatVector delta, double rate) {
    own.difference(x, delta);
  }

  @Override
  public boolean average(FlatVector x) {
    averaging.mean(0, own, x, true);
    own.copyFrom(x);
    return false;
  }

  @Override
  public double compose(PeerId to, int part, FlatVector into) {
    into.copyFrom(own);
    return 1;
  }

  @Override
  public void receive(PeerId from, int part, double mass, Lease values) {
    averaging.put(from, part, values);
  }

  @Override
  public double spread() {
    return averaging.spread();
  }

  @Override
  public void close() {
    averaging.close();
  }
}
