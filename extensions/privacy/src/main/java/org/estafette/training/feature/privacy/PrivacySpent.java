package org.estafette.training.feature.privacy;

import java.util.Map;
import java.util.Optional;
import org.estafette.training.record.extra.Extras;

/**
 * The (ε, δ) guarantee of a differentially private run.
 *
 * @param epsilon spent so far
 * @param delta probability that the guarantee fails
 * @param budget the largest epsilon allowed
 * @param rounds that were released, including those that a crash made the run repeat
 */
public record PrivacySpent(double epsilon, double delta, double budget, long rounds) {
  /** The field of metrics and status that holds ε alone. */
  public static final String EPSILON = "epsilon";

  public static final String FIELD = "privacy";

  /** What a summary's extras say; empty unless the run is differentially private. */
  public static Optional<PrivacySpent> in(Map<String, Object> extras) {
    return Extras.get(extras, FIELD, PrivacySpent.class);
  }

  /** The ε among the extras of a point or a status; empty in the same case. */
  public static Optional<Double> epsilonIn(Map<String, Object> extras) {
    return Extras.get(extras, EPSILON, Double.class);
  }
}
