package org.estafette.training.config;

import java.util.Optional;

/**
 * What other machines are told in place of an error whose message describes this one, with its
 * paths, versions or the output of a process.
 */
public final class PlainCause extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private PlainCause(String cause) {
    super(cause + "; the details are shown only on that node", null, false, false);
  }

  /** Gives an error its plain cause, and leaves its type, message and causes as they are. */
  public static <T extends RuntimeException> T attach(T error, String cause) {
    error.addSuppressed(new PlainCause(cause));
    return error;
  }

  /** That of an error or of one of its causes; empty if others may read the error itself. */
  public static Optional<String> of(Throwable error) {
    for (Throwable t = error; t != null; t = t.getCause()) {
      for (Throwable attached : t.getSuppressed()) {
        if (attached instanceof PlainCause) {
          return Optional.ofNullable(attached.getMessage());
        }
      }
    }
    return Optional.empty();
  }
}
