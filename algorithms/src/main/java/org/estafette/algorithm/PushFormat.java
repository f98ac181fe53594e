package org.estafette.algorithm;

import org.jspecify.annotations.Nullable;

/**
 * What the server's scheduler asks of a worker's codec for one push.
 *
 * @param level the compression for a codec that can choose; null to leave that to the worker
 * @param turn selects the fragment, in place of the round's number, for a codec that sends
 *     fragments in turn. Workers in a common round get the same turn, so that each answer holds all
 *     their updates of the fragment that they have just sent
 * @param whole whether the push must carry every parameter, because no other may follow it
 */
public record PushFormat(@Nullable Level level, long turn, boolean whole) {
  /** A format that lets the codec hold parts of the model back. */
  public PushFormat(@Nullable Level level, long turn) {
    this(level, turn, false);
  }

  public PushFormat wholeIf(boolean needed) {
    return needed ? new PushFormat(level, turn, true) : this;
  }
}
