package org.estafette.kernel;

/** Thrown if a provider is not available; the message is one sentence that says what to do. */
final class GemmUnavailableException extends Exception {
  GemmUnavailableException(String message) {
    super(message);
  }

  GemmUnavailableException(String message, Throwable cause) {
    super(message, cause);
  }

  /** The message of the innermost cause, which says why loading failed. */
  static String rootMessage(Throwable e) {
    Throwable t = e;
    while (t.getCause() != null) {
      t = t.getCause();
    }
    return String.valueOf(t.getMessage());
  }
}
