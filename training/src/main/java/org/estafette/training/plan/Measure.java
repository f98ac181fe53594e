package org.estafette.training.plan;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/** A result on the validation data, by which models are ranked. */
public enum Measure {
  /** Lower is better. */
  LOSS,
  /** Higher is better. */
  ACCURACY,
  /** Of a model's own answers; higher is better. */
  SCORE;

  /** Turns a result into a number to minimize, and back. */
  public double signed(double value) {
    return this == LOSS ? value : 0.0 - value; // A negated 0 would be printed as -0.
  }

  /** False if either is NaN. */
  public boolean isBetter(double value, double than) {
    return signed(value) < signed(than);
  }

  /** Such as "validation loss". */
  public String label() {
    return this == SCORE ? "held-out score" : "validation " + this;
  }

  @JsonValue
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
