package org.estafette.training.wire;

/**
 * Thrown if an update's head or tensor has a format that this node does not know; the message says
 * what was seen.
 */
public final class UnreadableUpdateException extends Exception {
  private static final long serialVersionUID = 1L;

  UnreadableUpdateException(String message) {
    super(message);
  }
}
