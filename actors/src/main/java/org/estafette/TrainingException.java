package org.estafette;

import org.apiguardian.api.API;

/** Thrown if a run ended early without being stopped; the message says why. */
@API(status = API.Status.STABLE)
public final class TrainingException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  TrainingException(String message) {
    super(message);
  }
}
