package org.estafette.training.monitor;

import java.util.Optional;

/**
 * The reason why a run ends whose workers have all diverged. The exit status does not tell this
 * from other failures, so a sweep has to find the reason in what its trial has printed.
 */
public final class Divergence {
  private static final String ADVICE =
      " (NaN, infinite or far too large updates): lower the learning rate (--lr), leave gradient"
          + " clipping on, and start again or go back to a healthy checkpoint";

  private Divergence() {}

  static String reason(int rounds) {
    return "the last " + rounds + " rounds of all workers diverged" + ADVICE;
  }

  /** A message up to where its advice begins; empty if it gives another reason. */
  public static Optional<String> findIn(String message) {
    int advice = message.indexOf(ADVICE);
    return advice < 0 ? Optional.empty() : Optional.of(message.substring(0, advice));
  }
}
