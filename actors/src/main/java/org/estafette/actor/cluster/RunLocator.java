package org.estafette.actor.cluster;

import java.util.Optional;
import org.estafette.training.invitation.Invitation;

/** Tells an invited node where its run is, whose coordinator may move to another machine. */
public interface RunLocator {
  /**
   * The invitation for the next attempt. It may block until the run has a coordinator.
   *
   * @param ended whether the last coordinator has said that it ends
   * @return empty if the node is not to join any more
   */
  Optional<Invitation> next(boolean ended) throws InterruptedException;

  /** Whether the last invitation leads nowhere by now. Another thread polls this. */
  boolean hasMoved();
}
