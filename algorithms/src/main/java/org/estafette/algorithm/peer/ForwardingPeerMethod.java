package org.estafette.algorithm.peer;

import java.util.List;
import java.util.Map;
import org.estafette.algorithm.PeerId;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;

/** Forwards every call to another method; subclasses override what they change. */
public abstract class ForwardingPeerMethod implements PeerMethod {
  protected final PeerMethod inner;

  /** Takes over {@code inner}, and closes it when it is closed. */
  protected ForwardingPeerMethod(PeerMethod inner) {
    this.inner = inner;
  }

  @Override
  public int vectors(int neighbours) {
    return inner.vectors(neighbours);
  }

  @Override
  public void rewire(Neighbourhood around, long generation) {
    inner.rewire(around, generation);
  }

  @Override
  public int parts() {
    return inner.parts();
  }

  @Override
  public boolean exchangesWith(PeerId neighbour) {
    return inner.exchangesWith(neighbour);
  }

  @Override
  public boolean greets() {
    return inner.greets();
  }

  @Override
  public boolean takesLate() {
    return inner.takesLate();
  }

  @Override
  public void begin(FlatVector x) {
    inner.begin(x);
  }

  @Override
  public boolean averagesOnce() {
    return inner.averagesOnce();
  }

  @Override
  public boolean alike() {
    return inner.alike();
  }

  @Override
  public boolean conflatable() {
    return inner.conflatable();
  }

  @Override
  public List<FlatVector> moments() {
    return inner.moments();
  }

  @Override
  public FlatVector trainingPoint(FlatVector x) {
    return inner.trainingPoint(x);
  }

  @Override
  public void trained(FlatVector x, FlatVector delta, double rate) {
    inner.trained(x, delta, rate);
  }

  @Override
  public double compose(PeerId to, int part, FlatVector into) {
    return inner.compose(to, part, into);
  }

  @Override
  public long numbers() {
    return inner.numbers();
  }

  @Override
  public void receive(PeerId from, int part, double mass, Lease values) {
    inner.receive(from, part, mass, values);
  }

  @Override
  public boolean average(FlatVector x) {
    return inner.average(x);
  }

  @Override
  public double mass() {
    return inner.mass();
  }

  @Override
  public double spread() {
    return inner.spread();
  }

  @Override
  public Map<String, FlatVector> state() {
    return inner.state();
  }

  @Override
  public void close() {
    inner.close();
  }
}
