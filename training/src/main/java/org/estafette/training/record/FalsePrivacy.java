package org.estafette.training.record;

import java.util.List;
import org.estafette.actor.config.ConfigException;
import org.estafette.training.config.ChangedSetting;

/**
 * Recognises runs that earlier releases began with privacy but without a server. Their settings
 * promise what the runs did not do.
 */
final class FalsePrivacy {
  static final String REASON = "its privacy settings had no effect without a server";

  private static final List<String> STRATEGIES = List.of("gossip", "relay");
  private static final List<String> MEASURES =
      List.of("privacy.epsilon", "privacy.secure-aggregation");

  private FalsePrivacy() {}

  /**
   * @param hocon a run's effective configuration
   */
  static boolean in(String hocon) {
    try {
      return in(ChangedSetting.of(hocon));
    } catch (ConfigException e) {
      return false; // No settings are shown either.
    }
  }

  static boolean in(List<ChangedSetting> changed) {
    return changed.stream().anyMatch(s -> MEASURES.contains(s.key()) && !isOff(s.value()))
        && changed.stream()
            .anyMatch(s ->
                s.key().equals("strategy")
                    && STRATEGIES.stream().anyMatch(s.value()::equalsIgnoreCase));
  }

  private static boolean isOff(String value) {
    return value.matches("(?i)off|false|no");
  }
}
