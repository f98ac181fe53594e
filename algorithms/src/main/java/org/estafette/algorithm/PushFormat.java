package org.estafette.algorithm;

/**
 * What the server's scheduler asks of a worker's codec for one push.
 *
 * @param bits for each parameter, if the codec can choose; 0 to leave that to the worker
 * @param turn takes the place of the round's number for a codec that sends the parts of the model
 *     in turn. Workers that share a round get the same one, so that each answer holds all their
 *     updates of the part that they have just sent
 * @param whole whether the push must carry every parameter, because no other may follow it
 */
public record PushFormat(double bits, long turn, boolean whole) {
  /** A wish that lets the codec hold parts back. */
  public PushFormat(double bits, long turn) {
    this(bits, turn, false);
  }

  /** The same wish for a push that carries every parameter, if that is needed. */
  public PushFormat wholeIf(boolean needed) {
    return needed ? new PushFormat(bits > 0 ? Math.max(1, bits) : 0, turn, true) : this;
  }
}
