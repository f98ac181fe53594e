package org.estafette.fault;

import java.util.Locale;

/**
 * Something that a fault did, or that was done about it.
 *
 * @param id which fault of the run, from 1 on
 * @param fault what it is
 * @param phase where it stands
 * @param text for people
 * @param met how often it has struck so far; 0 where that is not known
 */
public record FaultEvent(long id, Fault fault, Phase phase, String text, long met) {
  /** The phase of a fault. */
  public enum Phase {
    /** It is now active. */
    BEGAN,
    /** It has had an effect. */
    EFFECT,
    /** It is over. */
    ENDED,
    /** This kind of run does not support it; nothing has happened. */
    NOT_CARRIED_OUT;

    /** Its name in records: {@code not-carried-out}. */
    public String word() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /** Receives the events. */
  @FunctionalInterface
  public interface Listener {
    /** Ignores all events. */
    Listener NONE = (at, event) -> {};

    /**
     * Called in the order of the events.
     *
     * @param at seconds since the run began
     */
    void happened(double at, FaultEvent event);
  }
}
