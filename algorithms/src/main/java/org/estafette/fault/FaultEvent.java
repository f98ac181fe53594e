package org.estafette.fault;

import java.util.Locale;

/**
 * Reports the start, an effect or the end of a fault.
 *
 * @param id number of the fault within the run, from 1
 * @param met how often it has taken effect so far; 0 if unknown
 */
public record FaultEvent(long id, Fault fault, Phase phase, String text, long met) {
  public enum Phase {
    BEGAN,
    EFFECT,
    ENDED,
    /** This kind of run does not support the fault, so it was not injected. */
    NOT_CARRIED_OUT;

    /** Its name in records: {@code not-carried-out}. */
    public String word() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /** Receives the events. */
  @FunctionalInterface
  public interface Listener {
    Listener NONE = (at, event) -> {};

    /**
     * Called in the order of the events.
     *
     * @param at seconds since the run began
     */
    void happened(double at, FaultEvent event);
  }
}
