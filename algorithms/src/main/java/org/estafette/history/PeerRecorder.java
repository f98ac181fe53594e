package org.estafette.history;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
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
import org.estafette.algorithm.peer.LedgerEntry;
import org.estafette.algorithm.peer.Neighbourhood;
import org.estafette.algorithm.peer.PeerObserver;
import org.estafette.memory.Lease;
import org.jspecify.annotations.Nullable;

/** Turns what workers without a server and their ledger do into events. Not thread-safe. */
public final class PeerRecorder implements HistoryListener {
  /** Takes the events in order. */
  public interface Sink {
    void add(PeerEvent event);

    /** Takes an event with the message's vector, which is only valid during the call. */
    default void add(PeerEvent.Sent event, Lease values) {
      add(event);
    }
  }

  private final Sink sink;
  private final Map<PeerId, Integer> incarnations = new HashMap<>();

  /** The workers that show their observer each graph, which says more than their decisions do. */
  private final Set<PeerId> inRounds = new HashSet<>();

  private double now;

  public PeerRecorder(Sink sink) {
    this.sink = sink;
  }

  private record Body(ExchangeTag tag, Lease values) {
    /** Null if the update is no message between workers. */
    static @Nullable Body of(Update update) {
      return switch (update) {
        case NeighbourModel m -> new Body(m.tag(), m.parameters());
        case NeighbourShare s -> new Body(s.tag(), s.values());
        default -> null;
      };
    }

    PeerEvent.Content content(Update update) {
      Header h = update.header();
      return new PeerEvent.Content(
          h.generation(),
          h.version(),
          h.round(),
          tag.exchange(),
          tag.part(),
          tag.mass(),
          update instanceof Update.Conflatable,
          VectorDigest.ofSent(values));
    }
  }

  @Override
  public PeerObserver observer(PeerId who) {
    return new PeerObserver() {
      @Override
      public void rewired(Neighbourhood around, long generation) {
        inRounds.add(who);
        sink.add(
            new PeerEvent.Wired(
                now,
                who.slot(),
                incarnation(who),
                generation,
                slots(around.from()),
                slots(around.to()),
                around.partners().stream().map(PeerRecorder::slots).toList(),
                true));
      }
    };
  }

  private static List<Integer> slots(List<PeerId> workers) {
    return workers.stream().map(PeerId::slot).toList();
  }

  private int incarnation(PeerId who) {
    return incarnations.getOrDefault(who, 0);
  }

  @Override
  public void beforeEvent(double at, PeerId who, int incarnation, Event event) {
    now = at;
    incarnations.put(who, incarnation);
  }

  @Override
  public void sent(double at, PeerId to, Update update) {
    if (Body.of(update) instanceof Body body) {
      sink.add(
          new PeerEvent.Sent(at, MessageId.of(update.header(), to), body.content(update)),
          body.values());
    }
  }

  @Override
  public void duplicated(double at, PeerId to, Update update) {
    sink.add(new PeerEvent.Duplicated(at, MessageId.of(update.header(), to)));
  }

  @Override
  public void lost(double at, PeerId to, Update update, String why) {
    sink.add(new PeerEvent.Lost(at, MessageId.of(update.header(), to), why));
  }

  @Override
  public void received(double at, PeerId by, int incarnation, Update update) {
    if (Body.of(update) instanceof Body body) {
      sink.add(
          new PeerEvent.Received(
              at, MessageId.of(update.header(), by), incarnation, body.content(update)));
    }
  }

  @Override
  public void receivedUnread(double at, PeerId by, int incarnation, Header update) {
    sink.add(new PeerEvent.Received(at, MessageId.of(update, by), incarnation, null));
  }

  @Override
  public void ended(double at, PeerId by, Header update, Ending ending) {
    sink.add(new PeerEvent.Ended(at, MessageId.of(update, by), incarnation(by), ending));
  }

  @Override
  public void decided(double at, PeerId who, Decision decision) {
    if (decision instanceof Decision.Refused r) {
      sink.add(
          new PeerEvent.Refused(at, MessageId.of(r.header(), who), incarnation(who), r.reason()));
    } else if (decision instanceof Decision.Rewired r && !inRounds.contains(who)) {
      List<Integer> around = slots(r.neighbours());
      sink.add(
          new PeerEvent.Wired(
              at, who.slot(), incarnation(who), r.generation(), around, around, List.of(), false));
    }
  }

  @Override
  public void stopped(double at, PeerId who, int incarnation, int held) {
    sink.add(new PeerEvent.Gone(at, who.slot(), incarnation, held));
  }

  @Override
  public void entered(double at, LedgerEntry entry) {
    sink.add(new PeerEvent.Entered(at, entry));
  }
}
