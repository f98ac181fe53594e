package org.estafette.algorithm.peer;

import org.estafette.algorithm.Participant;
import org.estafette.memory.FlatVector;

/**
 * A worker without a server. It owns its parameters, takes local steps, and exchanges vectors with
 * its neighbours in a graph that depends only on who is live.
 *
 * <p>A driver must send {@code Started} once, with the current view; {@code PeersChanged} with a
 * higher generation after each change of the live set; {@code RoundTrained} after the requested
 * steps; and {@code Received} for each {@link org.estafette.algorithm.NeighbourModel}, {@link
 * org.estafette.algorithm.NeighbourShare} and {@link org.estafette.algorithm.Pull} that its mailbox
 * delivers. All peers in the same generation must see the same live set.
 */
public interface Peer extends Participant {
  /** The parameters after the last finished round, shape (d); read between events only. */
  FlatVector parameters();

  /** Number of finished rounds. */
  long round();

  boolean finished();

  /**
   * Changes the worker's pace from its next round on; call this between events. Workers that do not
   * wait for each other keep theirs.
   *
   * @param reached position in the learning-rate schedule that the run has reached at least
   */
  default void pace(RoundPace pace, double reached) {}

  /** Number of messages queued for later rounds. */
  default int waiting() {
    return 0;
  }
}
