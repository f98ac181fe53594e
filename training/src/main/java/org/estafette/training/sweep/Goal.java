package org.estafette.training.sweep;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The result by which trials are ranked, measured on the validation data at their end. */
public enum Goal {
  /** Lower is better. */
  LOSS,
  /** Higher is better. */
  ACCURACY;

  /** A trial's result; null if it has none. */
  public @Nullable Double score(Trial trial) {
    return this == LOSS ? trial.validationLoss() : trial.validationAccuracy();
  }

  /** Turns a score into a number to minimize, and back. */
  double signed(double value) {
    return this == LOSS ? value : -value;
  }

  /** Such as "validation loss". */
  public String label() {
    return "validation " + this;
  }

  @JsonValue
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
