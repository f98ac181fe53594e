package org.estafette.algorithm.peer;

import org.estafette.notice.Require;

/**
 * Settings shared by all workers of a run without a server, except graph and method.
 *
 * @param run the run's number; messages of other runs are refused
 * @param steps local steps H per round
 * @param rounds rounds that each worker does; {@link Long#MAX_VALUE} for no limit
 * @param pace when workers wait for messages
 * @param timeout seconds that a worker waits for its neighbours after its local steps before it
 *     continues without the missing ones; infinite if no message is ever lost
 * @param askAgain seconds after which a joining worker asks the next one for parameters
 * @param ordered whether links preserve the order of messages: a message of a later round then
 *     shows that the earlier one is lost, and the worker stops waiting for it
 * @param scheduleStride how far one local step advances the learning-rate schedule
 */
public record PeerPlan(
    long run,
    int steps,
    long rounds,
    Pace pace,
    double timeout,
    double askAgain,
    boolean ordered,
    double scheduleStride) {
  /** When workers wait for messages. */
  public enum Pace {
    /** A round's messages are used in the same round: local steps, exchange, average. */
    SYNCHRONOUS,
    /** A round's messages are used one round later, so that they travel during local steps. */
    OVERLAPPED,
    /** Workers never wait: after its local steps, a worker averages what has arrived. */
    ASYNCHRONOUS
  }

  public PeerPlan {
    Require.argument(steps >= 1, "steps=%s (expected >= 1)", steps);
    Require.argument(rounds >= 0, "rounds=%s (expected >= 0)", rounds);
    Require.argument(timeout > 0, "timeout=%s s (expected > 0)", timeout);
    Require.argument(
        askAgain > 0 && askAgain < Double.POSITIVE_INFINITY,
        "askAgain=%s s (expected > 0, finite)",
        askAgain);
  }

  /** Synchronous rounds over links that lose no messages. */
  public static PeerPlan of(long run, int steps, long rounds) {
    return new PeerPlan(
        run, steps, rounds, Pace.SYNCHRONOUS, Double.POSITIVE_INFINITY, 1, false, 1);
  }

  public PeerPlan withPace(Pace other) {
    return new PeerPlan(run, steps, rounds, other, timeout, askAgain, ordered, scheduleStride);
  }

  public PeerPlan withTimeout(double seconds) {
    return new PeerPlan(run, steps, rounds, pace, seconds, askAgain, ordered, scheduleStride);
  }
}
