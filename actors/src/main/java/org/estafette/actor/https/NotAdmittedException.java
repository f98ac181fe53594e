package org.estafette.actor.https;

import java.io.IOException;

/** The invitation is unknown, expired or revoked, or the gateway is not the one that it names. */
public final class NotAdmittedException extends IOException {
  private static final long serialVersionUID = 1L;

  public NotAdmittedException(String message) {
    super(message);
  }
}
