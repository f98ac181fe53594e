package org.estafette.actor.cluster;

import java.nio.file.Path;
import java.util.Optional;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.training.invitation.Invitation;
import org.jspecify.annotations.Nullable;

/**
 * What a node's user has said about its route.
 *
 * @param invitation null for a node that joins by address
 * @param ownRun whether its user has started the run too, so that the run's paths may be opened
 *     here
 * @param paired whether the machine joins runs unasked, and so is a member only if its owner says
 *     so
 * @param keys the folder in which the run's keys would lie if its user could read them
 */
public record RouteRequest(
    Mode mode,
    @Nullable Invitation invitation,
    boolean ownRun,
    boolean paired,
    Optional<Path> keys) {

  /** A node that joins by address, and takes the route that works. */
  public static final RouteRequest DEFAULT = new RouteRequest(Mode.AUTO, null);

  /** For a node that trusts a run by address, and none that has invited it. */
  public RouteRequest(Mode mode, @Nullable Invitation invitation) {
    this(mode, invitation, invitation == null, false, Optional.empty());
  }

  /**
   * Whether the node is a task of a job, which has found the invitation in its own run's folder.
   */
  boolean ofTask() {
    return ownRun && invitation != null;
  }

  /**
   * Why the node has not joined yet. A task's coordinator has most likely died, and advice about
   * firewalls would mislead. If it is alive, the attempt ends with the details.
   */
  Notice waiting(String why) {
    return Notice.of(Label.WAITING, ofTask() ? "the coordinator does not answer" : why);
  }

  /** The routes that a node may take. */
  public enum Mode {
    /** Directly if that works, and otherwise through the gateway. */
    AUTO,
    /** Only as a member of the cluster. */
    DIRECT,
    /** Only as a guest of the gateway. */
    TLS
  }
}
