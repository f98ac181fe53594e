package org.estafette.actor.https;

import java.io.IOException;

/** The gateway has admitted a request, but declines it; the message is its reason. */
public final class RefusedCallException extends IOException {
  private static final long serialVersionUID = 1L;

  RefusedCallException(String reason) {
    super(reason);
  }
}
