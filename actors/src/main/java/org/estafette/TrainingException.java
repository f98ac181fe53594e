package org.estafette;

/** Thrown if a run ended early without being stopped; the message says why. */
public final class TrainingException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  TrainingException(String message) {
    super(message);
  }
}
