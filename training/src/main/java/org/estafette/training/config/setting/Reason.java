package org.estafette.training.config.setting;

/** Why a value was chosen. Users see the text after "key = value:". */
public record Reason(Kind kind, String text) {
  /** The kinds of choice, which differ in how they are shown and kept. */
  public enum Kind {
    /** A choice of tuning that the first lines of a run list. */
    TUNING,

    /** A minor choice of tuning. */
    TUNING_DETAIL,

    /** The value follows from the model, the data or the machine, with or without tuning. */
    DERIVED,

    /** The value holds until this process ends. The run's folder and nodes get the former one. */
    TEMPORARY
  }

  boolean isTuning() {
    return kind == Kind.TUNING || kind == Kind.TUNING_DETAIL;
  }
}
