package org.estafette.algorithm;

import org.apiguardian.api.API;
import org.estafette.algorithm.train.TrainedRound;
import org.estafette.memory.Lease;

/**
 * An input to a participant. {@code at} is in seconds since the run began: virtual time in the
 * simulator, monotonic time on a node.
 */
@API(status = API.Status.STABLE)
public sealed interface Event {
  /** Seconds since the run began. */
  double at();

  /** The participant starts. */
  record Started(View view, double at) implements Event {}

  /**
   * The local steps of a round are done.
   *
   * @param seconds time that the steps took
   * @param delta the pseudo-gradient; the participant owns it
   * @param overlaps whether the driver has started the next round as an overlapped one, as
   *     requested by {@link Effects#train(long, org.estafette.algorithm.train.TrainOrder,
   *     org.estafette.algorithm.train.TrainOrder)}
   */
  record RoundTrained(
      long round, TrainedRound result, double seconds, Lease delta, boolean overlaps, double at)
      implements Event {

    /** The report on this round, which was trained on {@code shard}. */
    public RoundReport report(int shard) {
      return new RoundReport(
          result.steps(),
          result.tokens(),
          seconds,
          result.meanLoss(),
          shard,
          result.counted(),
          result.coverage(),
          0,
          null);
    }

    /** Whether the loss or the pseudo-gradient is NaN or infinite. */
    public boolean diverged() {
      return result.diverged() || !delta.values().isFinite();
    }
  }

  /**
   * An overlapped round was aborted; its steps are discarded.
   *
   * @param why the reason given to {@link Effects#giveUp}
   */
  record RoundDropped(long round, TrainedRound result, String why, double at) implements Event {}

  /** A message arrived; the participant owns its leases. */
  record Received(Message message, double at) implements Event {}

  /**
   * The mailbox refused a push before it reached the participant; its memory is already released.
   */
  record Rejected(Header header, Refusal reason, double at) implements Event {}

  /** Workers joined or left, or the server's generation changed. */
  record PeersChanged(View view, double at) implements Event {}

  /** A timer set with {@link Effects#setTimer} has expired. */
  record TimerFired(String timer, double at) implements Event {}
}
