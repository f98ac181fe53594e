package org.estafette.cli.client;

/** Thrown if the management does not answer or cannot be trusted; the message says what to do. */
public final class UnreachableException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  UnreachableException(String message) {
    super(message);
  }
}
