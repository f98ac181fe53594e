package org.estafette.actor.cluster;

import org.estafette.training.invitation.Invitation;
import org.jspecify.annotations.Nullable;

/** Ends a member whose tensors do not arrive, and says how it can come back. */
final class RouteChange extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient @Nullable Invitation invitation;

  /**
   * @param reason continues a sentence after "because"
   * @param invitation with which to come back as a guest; null to come back as a member, with new
   *     connections and a new packet size
   */
  RouteChange(String reason, @Nullable Invitation invitation) {
    super(reason, null, false, false);
    this.invitation = invitation;
  }

  @Nullable Invitation invitation() {
    return invitation;
  }
}
