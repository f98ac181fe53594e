package org.estafette.training.migration;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValue;
import org.estafette.training.config.setting.Settings;

/**
 * Recognises runs that releases before 0.4.0 began with privacy but without a server. Their
 * settings promise what the runs did not do. The upgrade keeps these settings, so that such a run
 * goes on only when its user has switched privacy off.
 */
public final class FalsePrivacy {
  public static final String REASON = "its privacy settings had no effect without a server";

  private FalsePrivacy() {}

  /**
   * @param hocon a run's effective configuration
   */
  public static boolean in(String hocon) {
    Config run;
    try {
      run = ConfigFactory.parseString(hocon).resolve();
    } catch (ConfigException e) {
      return false; // No settings are shown either.
    }
    return text(run, "strategy").matches("(?i)gossip|relay")
        && (isOn(run, "privacy.epsilon") || isOn(run, "privacy.secure-aggregation"));
  }

  /** Whether the run sets the key, and does not switch it off. */
  public static boolean isOn(Config run, String key) {
    return !text(run, key).matches("(?i)|off|false|no");
  }

  private static String text(Config run, String key) {
    ConfigValue value = Settings.find(run, key);
    return value == null ? "" : String.valueOf(value.unwrapped());
  }
}
