package org.estafette.algorithm;

import org.jspecify.annotations.Nullable;

/**
 * What the server's scheduler asks of a worker's codec for one push.
 *
 * @param level for a codec that can choose; null to leave that to the worker
 * @param turn takes the place of the round's number for a codec that sends the parts of the model
 *     in turn. Workers that share a round get the same one, so that each answer holds all their
 *     updates of the part that they have just sent
 * @param whole whether the push must carry every parameter, because no other may follow it
 */
public record PushFormat(@Nullable Level level, long turn, boolean whole) {
  /** A wish that lets the codec hold parts back. */
  public PushFormat(@Nullable Level level, long turn) {
    this(level, turn, false);
  }

  /** The same wish for a push that carries every parameter, if that is needed. */
  public PushFormat wholeIf(boolean needed) {
    return needed ? new PushFormat(level, turn, true) : this;
  }
}
