package org.estafette.training.migration;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Settings;

/** Keys that earlier releases had. A user who still sets one is told what to write. */
public final class RemovedKeys {
  /** Former names with today's, both without {@code estafette.}. */
  static final Map<String, String> RENAMED =
      Map.of(
          "model.gpt.context", "model.context",
          "workers.patience", "workers.timeout",
          "relay.patience", "relay.timeout",
          "gossip.patience", "gossip.timeout",
          "cluster.patience", "cluster.timeout",
          "simulation.regions.pushes", "regions.pushes",
          "simulation.regions.merge", "regions.merge",
          "simulation.regions.rate", "regions.rate",
          "simulation.regions.momentum", "regions.momentum");

  static final String BITS = "exchange.bits";

  private RemovedKeys() {}

  /**
   * Checks a user's settings, whose references need not be resolved.
   *
   * @throws ConfigException naming each removed key, where it was set, and what replaces it
   */
  public static void refuse(Config own) {
    List<String> removed = new ArrayList<>(RENAMED.keySet());
    removed.addAll(List.of(BITS, EarlierReading.RULES, EarlierReading.CHAT_RULES));
    List<String> problems = new ArrayList<>();
    for (String key : removed) {
      ConfigValue value = Settings.find(own, key);
      if (value != null) {
        String origin = value.origin().description();
        problems.add("removed key estafette." + key + " (" + origin + "); " + advice(key, value));
      }
    }
    if (!problems.isEmpty()) {
      throw new ConfigException(String.join("\n", problems.stream().sorted().toList()));
    }
  }

  private static String advice(String key, ConfigValue value) {
    return switch (key) {
      case BITS -> "write exchange.codec = " + codecOf(value) + " in its place, unless that is set";
      case EarlierReading.RULES, EarlierReading.CHAT_RULES ->
          "remove it: a new run reads its data in one way, and a resumed run as it began";
      default -> "write " + RENAMED.get(key) + " in its place";
    };
  }

  static String codecOf(ConfigValue bits) {
    String number = String.valueOf(bits.unwrapped());
    return number.equals("32") ? "none" : number + "-bit";
  }
}
