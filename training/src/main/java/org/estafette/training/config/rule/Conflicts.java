package org.estafette.training.config.rule;

import java.util.List;
import org.estafette.training.config.reference.ChosenMethods;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Setting;
import org.estafette.training.config.setting.Settings;

/**
 * Refuses an option that belongs to a method other than the one that tuning chose. Such a key must
 * neither change the method silently nor be ignored.
 */
public final class Conflicts {
  /** The {@code keys} apply only if the key {@code method} has the value {@code having}. */
  private record Options(List<String> keys, String method, String having) {}

  private static final List<Options> ALL =
      List.of(
          new Options(
              List.of("outer.momentum", "outer.period", "outer.spread"),
              "outer.rule",
              "delayed-nesterov"),
          new Options(
              List.of("local-steps.least", "local-steps.dynamic"), TuningRules.SCHEDULE, "auto"),
          new Options(List.of("relay.mix"), "relay.form", "mix"));

  private Conflicts() {}

  /** Checks the settings of a new run. */
  public static void check(Settings run) {
    for (Options options : ALL) {
      Setting method = run.get(options.method());
      if (method.isTuned() && !method.value().unwrapped().equals(options.having())) {
        for (String key : options.keys()) {
          if (run.isSet(key) || run.isSet(ChosenMethods.asOption(key))) {
            throw ConfigException.formatted(
                "%s is set, but the recipe adaptive has %s = %s, which has no such option"
                    + " (expected %s = %s as well, or another recipe)",
                key,
                options.method(),
                method.value().unwrapped(),
                options.method(),
                options.having());
          }
        }
      }
    }
  }
}
