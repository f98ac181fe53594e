package org.estafette.actor.discovery;

/** Thrown if a node cannot join its cluster or stay in it; the message says why and what to do. */
public final class JoinException extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private final boolean permanent;

  private JoinException(String message, boolean permanent) {
    super(message);
    this.permanent = permanent;
  }

  public static JoinException temporary(String message) {
    return new JoinException(message, false);
  }

  public static JoinException permanent(String message) {
    return new JoinException(message, true);
  }

  public boolean isPermanent() {
    return permanent;
  }
}
