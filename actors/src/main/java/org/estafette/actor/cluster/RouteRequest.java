package org.estafette.actor.cluster;

import org.estafette.training.invitation.Invitation;
import org.jspecify.annotations.Nullable;

/**
 * What a node's user has said about its route.
 *
 * @param invitation null for a node that joins by address
 */
public record RouteRequest(Mode mode, @Nullable Invitation invitation) {
  /** A node that joins by address, and takes the route that works. */
  public static final RouteRequest DEFAULT = new RouteRequest(Mode.AUTO, null);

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
