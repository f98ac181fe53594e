package org.estafette.lab.history.peer;

import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.peer.ForwardingPeerMethod;
import org.estafette.algorithm.peer.Neighbourhood;
import org.estafette.algorithm.peer.PeerMethod;
import org.estafette.history.VectorDigest;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;

/** Records what a method receives and computes. Its messages are recorded when they are sent. */
final class RecordingPeerMethod extends ForwardingPeerMethod {
  private final WorkerIncarnation self;
  private final PeerHistory history;

  RecordingPeerMethod(PeerMethod inner, WorkerIncarnation self, PeerHistory history) {
    super(inner);
    this.self = self;
    this.history = history;
  }

  @Override
  public void rewire(Neighbourhood around, long generation) {
    history.write(at -> new PeerHistoryEvent.Wired(at, self, generation, around));
    inner.rewire(around, generation);
  }

  @Override
  public void begin(FlatVector x) {
    FlatVector copy = PeerHistory.copy(x);
    history.write(at -> new PeerHistoryEvent.Began(at, self, copy));
    inner.begin(x);
  }

  @Override
  public void trained(FlatVector x, FlatVector delta, double rate) {
    FlatVector before = PeerHistory.copy(x);
    FlatVector step = PeerHistory.copy(delta);
    history.write(at -> new PeerHistoryEvent.Trained(at, self, before, step, rate));
    inner.trained(x, delta, rate);
  }

  @Override
  public void receive(PeerId from, int part, double mass, Lease values) {
    long digest = VectorDigest.of(values.vector());
    history.write(at -> new PeerHistoryEvent.Taken(at, self, from, part, mass, digest));
    inner.receive(from, part, mass, values);
  }

  @Override
  public boolean average(FlatVector x) {
    boolean more = inner.average(x);
    FlatVector copy = PeerHistory.copy(x);
    history.write(at -> new PeerHistoryEvent.Averaged(at, self, copy, inner.mass(), more));
    return more;
  }
}
