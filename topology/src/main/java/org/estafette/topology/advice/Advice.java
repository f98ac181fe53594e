package org.estafette.topology.advice;

/** The result of checking a plan before it starts. */
public sealed interface Advice {
  record Ok() implements Advice {
    @Override
    public String toString() {
      return "ok";
    }
  }

  /**
   * The plan runs, but may behave unexpectedly.
   *
   * @param reason what was seen
   * @param remedy what to do
   */
  record Warning(String reason, String remedy) implements Advice {
    @Override
    public String toString() {
      return "warning: " + reason + "; " + remedy;
    }
  }

  /**
   * The plan cannot converge, or cannot run at all.
   *
   * @param reason what was seen, and what was expected
   * @param remedy what to do
   */
  record Refused(String reason, String remedy) implements Advice {
    @Override
    public String toString() {
      return "refused: " + reason + "; " + remedy;
    }
  }
}
