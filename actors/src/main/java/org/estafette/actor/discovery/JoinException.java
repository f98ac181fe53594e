package org.estafette.actor.discovery;

/** Thrown if a node cannot join its cluster or stay in it; the message says why and what to do. */
public final class JoinException extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private final boolean permanent;

  private JoinException(String message, boolean permanent) {
    super(message);
    this.permanent = permanent;
  }

  /** For a failure that may be temporary. */
  public static JoinException temporary(String message) {
    return new JoinException(message, false);
  }

  /** For a failure that will not go away until somebody changes something. */
  public static JoinException permanent(String message) {
    return new JoinException(message, true);
  }

  /** Whether a retry would fail in the same way. */
  public boolean isPermanent() {
    return permanent;
  }
}
