package org.estafette.actor.worker;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.estafette.actor.mailbox.UpdateMessageQueue;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Ending;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Update;
import org.estafette.algorithm.peer.CoordinatedPeer;
import org.estafette.history.HistoryListener;
import org.estafette.training.transport.PortHistory;
import org.jspecify.annotations.Nullable;

/**
 * Records what one incarnation of a worker without a server does, if the run has a history. A
 * message counts as received once the actor has it, so that all events have the order of one
 * thread.
 */
final class PeerHistory {
  private final PortHistory port;
  private final HistoryListener listener;
  private final PeerId self;
  private final int incarnation;
  private final Queue<Header> supersededInQueue = new ConcurrentLinkedQueue<>();

  PeerHistory(
      PortHistory port,
      CoordinatedPeer peer,
      PeerId self,
      int incarnation,
      @Nullable UpdateMessageQueue queue) {
    this.port = port;
    this.listener = port.newPeerListener();
    this.self = self;
    this.incarnation = incarnation;
    peer.observedBy(listener.observer(self));
    if (queue != null) {
      queue.onSuperseded(supersededInQueue::add);
    }
  }

  void beforeEvent(Event event) {
    listener.beforeEvent(port.now(), self, incarnation, event);
    for (Header old = supersededInQueue.poll(); old != null; old = supersededInQueue.poll()) {
      listener.receivedUnread(port.now(), self, incarnation, old);
      ended(old, Ending.SUPERSEDED);
    }
    if (event instanceof Event.Received(Update update, double _)) {
      listener.received(port.now(), self, incarnation, update);
    } else if (event instanceof Event.Rejected e) {
      listener.receivedUnread(port.now(), self, incarnation, e.header());
    }
  }

  void sent(PeerId to, Update update) {
    listener.sent(port.now(), to, update);
  }

  void lost(PeerId to, Update update, String why) {
    listener.lost(port.now(), to, update, why);
  }

  void decided(Decision decision) {
    listener.decided(port.now(), self, decision);
  }

  void ended(Header message, Ending ending) {
    listener.ended(port.now(), self, message, ending);
  }

  void stopped(int held) {
    listener.stopped(port.now(), self, incarnation, held);
  }
}
