package org.estafette.training.migration;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Takes back what an earlier release has recorded about a run, but has not done.
 *
 * @param subject what the run lacks, as a title
 * @param finding the same in a list of problems
 */
public record Retraction(String subject, String finding, String reason) {
  /**
   * @param hocon a run's effective configuration
   */
  public static Optional<Retraction> of(String hocon) {
    return FalsePrivacy.in(hocon)
        ? Optional.of(new Retraction("Privacy", "not private", FalsePrivacy.REASON))
        : Optional.empty();
  }

  /**
   * The extras of a run without a server. Only a server adds noise, so any ε among them is false.
   */
  public static Map<String, Object> withoutServer(Map<String, Object> extras) {
    Map<String, Object> kept = new LinkedHashMap<>(extras);
    kept.keySet().removeAll(Ledgers.FIELDS);
    return kept;
  }
}
