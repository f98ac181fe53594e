package org.estafette.history;

import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Ending;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Update;
import org.estafette.algorithm.peer.LedgerEntry;
import org.estafette.algorithm.peer.PeerObserver;
import org.estafette.memory.FlatVector;

/**
 * Observes what happens to updates between participants, and what the participants do. Times are in
 * seconds since the run began.
 */
public interface HistoryListener {
  HistoryListener NONE = new HistoryListener() {};

  default void sent(double at, PeerId to, Update update) {}

  default void duplicated(double at, PeerId to, Update update) {}

  default void lost(double at, PeerId to, Update update, String why) {}

  /** An update reaches a participant's mailbox. */
  default void received(double at, PeerId by, int incarnation, Update update) {}

  /** An update has reached a worker's queue, which has refused or replaced it unread. */
  default void receivedUnread(double at, PeerId by, int incarnation, Header update) {}

  /** A neighbour's update was averaged or superseded. */
  default void ended(double at, PeerId by, Header update, Ending ending) {}

  default void decided(double at, PeerId who, Decision decision) {}

  /** A participant is about to handle an event. */
  default void beforeEvent(double at, PeerId who, int incarnation, Event event) {}

  /** A worker without a server has handled an event and has these parameters now. */
  default void afterEvent(double at, PeerId who, int incarnation, FlatVector parameters) {}

  /** A server accepts pushes from now on, in that generation and from that version. */
  default void serverStarted(double at, long generation, long version) {}

  /** A participant has died, with its unsaved state and the updates in its mailbox. */
  default void died(double at, PeerId who, int incarnation) {}

  /** A worker without a server dies or stops, while so many updates wait in it. */
  default void stopped(double at, PeerId who, int incarnation, int held) {}

  /** The coordinator of a run without a server has changed its count. */
  default void entered(double at, LedgerEntry entry) {}

  /** The observer that a worker without a server must have. */
  default PeerObserver observer(PeerId who) {
    return new PeerObserver() {};
  }

  /** The listener that takes this one's place in a run without a server. */
  default HistoryListener ofPeers() {
    return this;
  }
}
