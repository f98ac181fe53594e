package org.estafette.kernel;

/** Thrown if a provider is not available; the message is one sentence that says what to do. */
final class GemmUnavailableException extends Exception {
  GemmUnavailableException(String message) {
    super(message);
  }

  GemmUnavailableException(String message, Throwable cause) {
    super(message, cause);
  }

  /** For a library that did not load. The innermost cause says why. */
  static GemmUnavailableException notLoaded(String library, Throwable e) {
    Throwable root = e;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    return new GemmUnavailableException(
        library + " cannot be loaded (" + root.getMessage() + ").", e);
  }
}
