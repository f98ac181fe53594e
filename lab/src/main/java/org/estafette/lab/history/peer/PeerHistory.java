package org.estafette.lab.history.peer;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Ending;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.ExchangeTag;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.NeighbourModel;
import org.estafette.algorithm.NeighbourShare;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Update;
import org.estafette.algorithm.mailbox.Mailbox.Arrival;
import org.estafette.algorithm.peer.Neighbourhood;
import org.estafette.algorithm.peer.PeerObserver;
import org.estafette.history.HistoryListener;
import org.estafette.history.MessageId;
import org.estafette.history.PeerEvent;
import org.estafette.history.PeerRecorder;
import org.estafette.history.VectorDigest;
import org.estafette.history.WorkerIncarnation;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.jspecify.annotations.Nullable;

/**
 * Records a run without a server, including all vectors, so it suits small models only. Events must
 * be reported in order, and each worker with rounds observed by {@link #recording}.
 */
public final class PeerHistory implements HistoryListener {
  private final List<PeerHistoryEvent> events = new ArrayList<>();
  private final List<PeerEvent> usual = new ArrayList<>();
  private final PeerRecorder recorder = new PeerRecorder(usual::add);
  private final Map<PeerId, Integer> incarnations = new HashMap<>();
  private final Map<WorkerIncarnation, FlatVector> lastParameters = new HashMap<>();
  private final Set<WorkerIncarnation> recorded = new HashSet<>();
  private double now;
  private @Nullable Event handling;

  /** Records the inputs and results of a worker's mailbox. Its messages are recorded when sent. */
  public PeerObserver recording(PeerId who, int incarnation) {
    WorkerIncarnation self = new WorkerIncarnation(who, incarnation);
    recorded.add(self);
    return new PeerObserver() {
      @Override
      public void rewired(Neighbourhood around, long generation) {
        recorder.observer(who).rewired(around, generation);
        events.add(new PeerHistoryEvent.Wired(now, self, generation, around));
      }

      @Override
      public void began(FlatVector x) {
        events.add(new PeerHistoryEvent.Began(now, self, copy(x)));
      }

      @Override
      public void trained(FlatVector x, FlatVector delta, double rate) {
        events.add(new PeerHistoryEvent.Trained(now, self, copy(x), copy(delta)));
      }

      @Override
      public void taken(Arrival m) {
        long digest = VectorDigest.of(m.values());
        events.add(new PeerHistoryEvent.Taken(now, self, m.sender(), m.part(), m.weight(), digest));
      }

      @Override
      public void averaged(FlatVector x, double mass, boolean more) {
        events.add(new PeerHistoryEvent.Averaged(now, self, copy(x), mass));
      }
    };
  }

  private static Event copy(Event event) {
    return switch (event) {
      case Event.RoundTrained t ->
          new Event.RoundTrained(
              t.round(), t.result(), t.seconds(), copy(t.delta()), false, t.at());
      case Event.Received(NeighbourModel m, double at) ->
          new Event.Received(new NeighbourModel(m.header(), m.tag(), copy(m.parameters())), at);
      case Event.Received(NeighbourShare s, double at) ->
          new Event.Received(new NeighbourShare(s.header(), s.tag(), copy(s.values())), at);
      default -> event;
    };
  }

  private static Lease copy(Lease values) {
    return Lease.unpooled(copy(values.vector()));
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
    recorder.sent(at, to, message);
    Header h = message.header();
    events.add(
        new PeerHistoryEvent.Sent(at, MessageId.of(h, to), h, tag(message), copy(vector(message))));
  }

  @Override
  public void duplicated(double at, PeerId to, Update message) {
    recorder.duplicated(at, to, message);
  }

  @Override
  public void lost(double at, PeerId to, Update message, String why) {
    recorder.lost(at, to, message, why);
  }

  @Override
  public void received(double at, PeerId by, int incarnation, Update message) {
    recorder.received(at, by, incarnation, message);
  }

  @Override
  public void ended(double at, PeerId by, Header message, Ending ending) {
    recorder.ended(at, by, message, ending);
    events.add(new PeerHistoryEvent.Ended(at, MessageId.of(message, by), self(by), ending));
  }

  @Override
  public void decided(double at, PeerId who, Decision decision) {
    recorder.decided(at, who, decision);
    if (decision instanceof Decision.Joined && !recorded.contains(self(who))) {
      events.add(new PeerHistoryEvent.Joined(at, self(who)));
    }
  }

  @Override
  public void beforeEvent(double at, PeerId who, int incarnation, Event event) {
    recorder.beforeEvent(at, who, incarnation, event);
    now = at;
    handling = copy(event);
    incarnations.put(who, incarnation);
    WorkerIncarnation self = new WorkerIncarnation(who, incarnation);
    if (event instanceof Event.RoundTrained t && !recorded.contains(self)) {
      events.add(new PeerHistoryEvent.Stepped(at, self, copy(t.delta().vector())));
    }
  }

  @Override
  public void afterEvent(double at, PeerId who, int incarnation, FlatVector x) {
    WorkerIncarnation self = new WorkerIncarnation(who, incarnation);
    events.add(new PeerHistoryEvent.Handled(at, self, Objects.requireNonNull(handling), copy(x)));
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
  public void stopped(double at, PeerId who, int incarnation, int held) {
    recorder.stopped(at, who, incarnation, held);
  }

  static FlatVector vector(Update message) {
    return switch (message) {
      case NeighbourModel m -> m.parameters().vector();
      case NeighbourShare s -> s.values().vector();
      default -> throw notBetweenWorkers(message);
    };
  }

  static ExchangeTag tag(Update message) {
    return switch (message) {
      case NeighbourModel m -> m.tag();
      case NeighbourShare s -> s.tag();
      default -> throw notBetweenWorkers(message);
    };
  }

  private static IllegalArgumentException notBetweenWorkers(Update message) {
    return new IllegalArgumentException(message + " (expected a message between workers)");
  }

  /** What any run would have recorded. */
  public List<PeerEvent> usualEvents() {
    return List.copyOf(usual);
  }

  /** What the workers sent, used and computed, in order. */
  public List<PeerHistoryEvent> events() {
    return List.copyOf(events);
  }
}
