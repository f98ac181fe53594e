package org.estafette.history;

import java.util.List;
import org.estafette.algorithm.Ending;
import org.estafette.algorithm.ExchangeTag;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.peer.LedgerEntry;
import org.estafette.algorithm.peer.Neighbourhood;
import org.jspecify.annotations.Nullable;

/**
 * Something that happened in a run without a server. Histories store the names of these components,
 * so they must not change.
 */
public sealed interface PeerEvent extends HistoryEvent {
  /**
   * What a message between workers says; see {@link Header} and {@link ExchangeTag}.
   *
   * @param model whether a newer one may supersede it
   * @param digest of its vector
   */
  record Content(
      long generation,
      long version,
      long round,
      int exchange,
      int part,
      double mass,
      boolean model,
      long digest) {
    boolean answersRequest() {
      return part == ExchangeTag.PARAMETERS_PART;
    }
  }

  /** An event of one incarnation of a worker, all of whose events are recorded in order. */
  sealed interface OfWorker extends PeerEvent {
    WorkerIncarnation worker();
  }

  /** What an incarnation of its receiver did with a message. */
  sealed interface OfReceiver extends OfWorker {
    MessageId message();

    int incarnation();

    @Override
    default WorkerIncarnation worker() {
      return WorkerIncarnation.of(message().to(), incarnation());
    }
  }

  /** A worker passed the message to the channel. */
  record Sent(double at, MessageId message, Content content) implements OfWorker {
    @Override
    public WorkerIncarnation worker() {
      return message.sender();
    }
  }

  /** The network duplicated the message. */
  record Duplicated(double at, MessageId message) implements PeerEvent {}

  /** The message was lost on its way. */
  record Lost(double at, MessageId message, String why) implements PeerEvent {}

  /**
   * The message reached a worker.
   *
   * @param content null if the worker's queue dropped the message unread
   */
  record Received(double at, MessageId message, int incarnation, @Nullable Content content)
      implements OfReceiver {}

  /** The worker refused the message. */
  record Refused(double at, MessageId message, int incarnation, Refusal reason)
      implements OfReceiver {}

  /** The worker has finished with a message that it did not refuse. */
  record Ended(double at, MessageId message, int incarnation, Ending ending)
      implements OfReceiver {}

  /**
   * A worker's neighbours, by slot; see {@link Neighbourhood}.
   *
   * @param inRounds whether the worker exchanges in rounds, which a new generation begins anew.
   *     Other workers, such as pairs, complete an exchange that they have begun in an earlier graph
   */
  record Wired(
      double at,
      int slot,
      int incarnation,
      long generation,
      List<Integer> from,
      List<Integer> to,
      List<List<Integer>> partners,
      boolean inRounds)
      implements OfWorker {
    @Override
    public WorkerIncarnation worker() {
      return WorkerIncarnation.of(slot, incarnation);
    }
  }

  /**
   * A worker has died or stopped.
   *
   * @param held the number of messages that still waited in it, which are lost
   */
  record Gone(double at, int slot, int incarnation, int held) implements OfWorker {
    @Override
    public WorkerIncarnation worker() {
      return WorkerIncarnation.of(slot, incarnation);
    }
  }

  /** The coordinator's count has changed. */
  record Entered(double at, LedgerEntry entry) implements PeerEvent {}
}
