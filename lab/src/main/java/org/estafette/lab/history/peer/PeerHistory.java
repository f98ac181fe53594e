package org.estafette.lab.history.peer;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.DoubleFunction;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Ending;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.ExchangeTag;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.NeighbourModel;
import org.estafette.algorithm.NeighbourShare;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Update;
import org.estafette.algorithm.peer.PeerMethod;
import org.estafette.history.HistoryListener;
import org.estafette.history.VectorDigest;
import org.estafette.memory.FlatVector;
import org.jspecify.annotations.Nullable;

/**
 * Records a run without a server, including all vectors, so it suits small models only. Events must
 * be reported in order, and each worker's method wrapped with {@link #recording}.
 */
public final class PeerHistory implements HistoryListener {
  private final List<PeerHistoryEvent> events = new ArrayList<>();
  private final Map<PeerId, Integer> incarnations = new HashMap<>();
  private final Map<WorkerIncarnation, FlatVector> lastParameters = new HashMap<>();
  private final Set<WorkerIncarnation> recorded = new HashSet<>();
  private double now;

  /** Wraps a method so that its inputs and results are recorded. */
  public PeerMethod recording(PeerId who, int incarnation, PeerMethod method) {
    WorkerIncarnation self = new WorkerIncarnation(who, incarnation);
    recorded.add(self);
    return new RecordingPeerMethod(method, self, this);
  }

  void write(DoubleFunction<PeerHistoryEvent> event) {
    events.add(event.apply(now));
  }

  static FlatVector copy(FlatVector v) {
    FlatVector copy = v.precision().zeros(v.length());
    copy.copyFrom(v);
    return copy;
  }

  private WorkerIncarnation self(PeerId who) {
    return new WorkerIncarnation(who, incarnations.getOrDefault(who, 0));
  }

  @Override
  public void sent(double at, PeerId to, Update message) {
    Header h = message.header();
    events.add(
        new PeerHistoryEvent.Sent(
            at,
            MessageId.of(h, to),
            h,
            tag(message),
            message instanceof Update.Conflatable,
            copy(vector(message))));
  }

  @Override
  public void duplicated(double at, PeerId to, Update message) {
    events.add(new PeerHistoryEvent.Duplicated(at, MessageId.of(message.header(), to)));
  }

  @Override
  public void lost(double at, PeerId to, Update message, String why) {
    events.add(new PeerHistoryEvent.Lost(at, MessageId.of(message.header(), to), why));
  }

  @Override
  public void received(double at, PeerId by, int incarnation, Update message) {
    events.add(
        new PeerHistoryEvent.Received(
            at,
            MessageId.of(message.header(), by),
            new WorkerIncarnation(by, incarnation),
            VectorDigest.of(vector(message))));
  }

  @Override
  public void ended(double at, PeerId by, Header message, Ending ending) {
    events.add(new PeerHistoryEvent.Ended(at, MessageId.of(message, by), self(by), ending));
  }

  @Override
  public void decided(double at, PeerId who, Decision decision) {
    if (decision instanceof Decision.Refused r) {
      events.add(
          new PeerHistoryEvent.Refused(at, MessageId.of(r.header(), who), self(who), r.reason()));
    } else if (decision instanceof Decision.Joined && !recorded.contains(self(who))) {
      events.add(new PeerHistoryEvent.Joined(at, self(who)));
    }
  }

  @Override
  public void beforeEvent(double at, PeerId who, int incarnation, Event event) {
    now = at;
    incarnations.put(who, incarnation);
    WorkerIncarnation self = new WorkerIncarnation(who, incarnation);
    if (event instanceof Event.RoundTrained t && !recorded.contains(self)) {
      events.add(new PeerHistoryEvent.Stepped(at, self, copy(t.delta().vector())));
    }
  }

  @Override
  public void afterEvent(double at, PeerId who, int incarnation, FlatVector x) {
    WorkerIncarnation self = new WorkerIncarnation(who, incarnation);
    if (recorded.contains(self)) {
      return;
    }
    FlatVector before = lastParameters.get(self);
    if (before == null || VectorDigest.of(before) != VectorDigest.of(x)) {
      FlatVector copy = copy(x);
      lastParameters.put(self, copy);
      events.add(new PeerHistoryEvent.ParametersChanged(at, self, copy));
    }
  }

  @Override
  public void died(double at, PeerId who, int incarnation) {
    events.add(new PeerHistoryEvent.Gone(at, new WorkerIncarnation(who, incarnation)));
  }

  private static FlatVector vector(Update message) {
    return switch (message) {
      case NeighbourModel m -> m.parameters().vector();
      case NeighbourShare s -> s.values().vector();
      default -> throw notBetweenWorkers(message);
    };
  }

  private static ExchangeTag tag(Update message) {
    return switch (message) {
      case NeighbourModel m -> m.tag();
      case NeighbourShare s -> s.tag();
      default -> throw notBetweenWorkers(message);
    };
  }

  private static IllegalArgumentException notBetweenWorkers(@Nullable Update message) {
    return new IllegalArgumentException(message + " (expected a message between workers)");
  }

  /** What happened, in order. */
  public List<PeerHistoryEvent> events() {
    return List.copyOf(events);
  }
}
