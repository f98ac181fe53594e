package org.estafette.actor.cli;

/** Thrown if a run ended without finishing; the message says why and what is left of it. */
public final class RunFailedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public RunFailedException(String message) {
    super(message);
  }
}
