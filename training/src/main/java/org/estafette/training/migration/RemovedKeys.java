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
    List<String> problems = new ArrayList<>();
    RENAMED.forEach((former, now) -> {
      ConfigValue value = Settings.find(own, former);
      if (value != null) {
        problems.add(problem(former, value, "write " + now + " in its place"));
      }
    });
    for (String key : List.of(EarlierReading.RULES, EarlierReading.CHAT_RULES)) {
      ConfigValue value = Settings.find(own, key);
      if (value != null) {
        problems.add(
            problem(
                key,
                value,
                "remove it: a new run reads its data in one way, and a resumed run as it began"));
      }
    }
    ConfigValue bits = Settings.find(own, BITS);
    if (bits != null) {
      problems.add(
          problem(
              BITS,
              bits,
              "write exchange.codec = " + codecOf(bits) + " in its place, unless that is set"));
    }
    if (!problems.isEmpty()) {
      throw new ConfigException(String.join("\n", problems.stream().sorted().toList()));
    }
  }

  private static String problem(String key, ConfigValue value, String advice) {
    return "removed key estafette." + key + " (" + value.origin().description() + "); " + advice;
  }

  static String codecOf(ConfigValue bits) {
    String number = String.valueOf(bits.unwrapped());
    return number.equals("32") ? "none" : number + "-bit";
  }
}
