package org.estafette.actor.discovery;

import java.io.IOException;
import org.estafette.actor.https.NotAdmittedException;
import org.estafette.format.chat.VisibleText;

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

  /** The run's files could not be fetched. */
  public static JoinException cannotFetch(IOException cause) {
    String why = VisibleText.of(String.valueOf(cause.getMessage()));
    return cause instanceof NotAdmittedException
        ? permanent(why)
        : temporary(
            "cannot get the run's files: "
                + why
                + "; the next join goes on where this one stopped");
  }
}
