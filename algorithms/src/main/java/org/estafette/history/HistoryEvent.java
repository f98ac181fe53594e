package org.estafette.history;

import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.data.StepNumbers;

/**
 * Something that happened to a push or to the server, or else a {@link PeerEvent}. Times are
 * seconds since the run began.
 */
public sealed interface HistoryEvent
    permits HistoryEvent.Sent,
        HistoryEvent.Duplicated,
        HistoryEvent.Lost,
        HistoryEvent.Received,
        HistoryEvent.Applied,
        HistoryEvent.Withdrawn,
        HistoryEvent.Refused,
        HistoryEvent.Serving,
        HistoryEvent.ServerGone,
        PeerEvent {
  double at();

  /**
   * A worker passed the push to the channel; recorded again for each retransmission.
   *
   * @param base version that its round began from
   * @param digest of its vector
   */
  record Sent(double at, PushId name, long base, long digest) implements HistoryEvent {}

  /** The network duplicated the push. */
  record Duplicated(double at, PushId name) implements HistoryEvent {}

  /** The push was lost in transit, or the server died before processing it. */
  record Lost(double at, PushId name, String why) implements HistoryEvent {}

  /** The push reached the server's mailbox. */
  record Received(double at, PushId name, long digest) implements HistoryEvent {}

  /**
   * The server applied the push.
   *
   * @param generation the server generation known to its sender
   * @param version of the model after it
   * @param weight that it was multiplied by
   * @param turn number of the server event; pushes with the same turn were applied in one pass
   * @param steps that it has trained on
   */
  record Applied(
      double at, PushId name, long generation, long version, double weight, long turn, Steps steps)
      implements HistoryEvent {}

  /**
   * Consecutive steps of a run by epochs, each of which stands for certain samples.
   *
   * @param first where they begin; see {@link StepNumbers}
   * @param samples of each step
   * @param batchSize the samples of a whole step. Both are 1 in a history that records only whole
   *     steps
   */
  record Steps(long first, int count, int samples, int batchSize) {
    /** For other runs, and for a history that records no steps. */
    public static final Steps NONE = new Steps(0, 0, 1, 1);
  }

  /**
   * The steps of a worker's pushes with these sequence numbers no longer count, because a part of
   * them has not reached the model. They are assigned again.
   */
  record Withdrawn(double at, int slot, int incarnation, long first, long last)
      implements HistoryEvent {
    public static Withdrawn of(double at, Decision.Withdrawn steps) {
      return new Withdrawn(
          at, steps.worker().slot(), steps.incarnation(), steps.first(), steps.last());
    }

    boolean includes(PushId push) {
      return push.slot() == slot
          && push.incarnation() == incarnation
          && push.sequence() >= first
          && push.sequence() <= last;
    }
  }

  /** The server refused the push. */
  record Refused(double at, PushId name, Refusal reason) implements HistoryEvent {}

  /** A server starts accepting pushes, at that version. */
  record Serving(double at, long generation, long version) implements HistoryEvent {}

  /** The server has died, and its unsaved state is lost. */
  record ServerGone(double at) implements HistoryEvent {}
}
