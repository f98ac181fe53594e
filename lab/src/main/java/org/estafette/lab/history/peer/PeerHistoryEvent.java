package org.estafette.lab.history.peer;

import org.estafette.algorithm.Ending;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.ExchangeTag;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.peer.Neighbourhood;
import org.estafette.history.MessageId;
import org.estafette.history.WorkerIncarnation;
import org.estafette.memory.FlatVector;

/**
 * Something that a worker sent, used or computed, with the vectors that a run does not record.
 * Vectors are snapshots. Times are seconds since the run began.
 */
public sealed interface PeerHistoryEvent {
  double at();

  /** A worker passed the message to the channel. */
  record Sent(double at, MessageId messageId, Header header, ExchangeTag tag, FlatVector vector)
      implements PeerHistoryEvent {
    public WorkerIncarnation who() {
      return new WorkerIncarnation(header.sender(), header.incarnation());
    }
  }

  /** The recipient has finished with a message that was neither refused nor lost. */
  record Ended(double at, MessageId messageId, WorkerIncarnation by, Ending ending)
      implements PeerHistoryEvent {}

  /** The method begins from these parameters. */
  record Began(double at, WorkerIncarnation who, FlatVector x) implements PeerHistoryEvent {}

  record Wired(double at, WorkerIncarnation who, long generation, Neighbourhood around)
      implements PeerHistoryEvent {}

  /**
   * Local steps are done.
   *
   * @param x the method's parameters before them
   */
  record Trained(double at, WorkerIncarnation who, FlatVector x, FlatVector delta)
      implements PeerHistoryEvent {}

  /** The method takes the message of the {@link Ended} before it. */
  record Taken(double at, WorkerIncarnation who, PeerId from, int part, double mass, long digest)
      implements PeerHistoryEvent {}

  /**
   * The method has averaged.
   *
   * @param mass the total weight in its average
   */
  record Averaged(double at, WorkerIncarnation who, FlatVector x, double mass)
      implements PeerHistoryEvent {}

  /** An event has changed the parameters of a worker without rounds. */
  record ParametersChanged(double at, WorkerIncarnation who, FlatVector x)
      implements PeerHistoryEvent {}

  /** A worker without rounds took local steps. */
  record Stepped(double at, WorkerIncarnation who, FlatVector delta) implements PeerHistoryEvent {}

  /** A worker without rounds took over another's parameters. */
  record Joined(double at, WorkerIncarnation who) implements PeerHistoryEvent {}

  /**
   * A worker has handled an event, and has sent the messages that precede this.
   *
   * @param x its parameters afterwards
   */
  record Handled(double at, WorkerIncarnation who, Event event, FlatVector x)
      implements PeerHistoryEvent {}
}
