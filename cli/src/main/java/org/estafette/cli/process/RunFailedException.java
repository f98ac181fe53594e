package org.estafette.cli.process;

/** Thrown if a run ended without finishing; the message says why and what is left of it. */
public final class RunFailedException extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private static final String EARLY = "the run ended early";

  public RunFailedException(String message) {
    super(message);
  }

  public static RunFailedException endedEarly(String why) {
    return new RunFailedException(EARLY + ": " + why);
  }

  public static RunFailedException endedEarly(long tokens, long budget, String why) {
    return new RunFailedException(EARLY + ", at " + tokens + " of " + budget + " tokens: " + why);
  }

  /** What such a message, which another process has printed, says about when and why. */
  public static String detailsOf(String message) {
    return message.replaceFirst("^" + EARLY + "[:,] ", "");
  }
}
