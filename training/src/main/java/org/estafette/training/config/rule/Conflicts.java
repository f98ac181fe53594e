package org.estafette.training.config.rule;

import java.util.List;
import java.util.Locale;
import org.estafette.training.config.reference.ChosenMethods;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Setting;
import org.estafette.training.config.setting.Settings;

/**
 * Refuses an option that only another method than tuning's has. Such a key must neither replace the
 * method nor be lost.
 */
public final class Conflicts {
  /**
   * @param lacking the method that tuning chooses for {@code method}
   * @param having one that has the options
   */
  private record Options(List<String> keys, String method, String lacking, String having) {}

  private static final List<Options> ALL =
      List.of(
          new Options(
              List.of("outer.momentum", "outer.period", "outer.spread"),
              "outer.rule",
              "sgd",
              "delayed-nesterov"),
          new Options(
              List.of("local-steps.least", "local-steps.dynamic"),
              TuningRules.SCHEDULE,
              "by-cost",
              "auto"));

  private Conflicts() {}

  /** Checks the settings of a new run. */
  public static void check(Settings run) {
    for (Options options : ALL) {
      Setting method = run.get(options.method());
      if (method.isTuned() && method.value().unwrapped().equals(options.lacking())) {
        options.keys().stream()
            .filter(key -> run.isSet(key) || run.isSet(ChosenMethods.asOption(key)))
            .findFirst()
            .ifPresent(key -> {
              throw new ConfigException(
                  String.format(
                      Locale.ROOT,
                      "%s is set, but the recipe adaptive has %s = %s, which has no such option"
                          + " (expected %s = %s as well, or a recipe such as async-local-sgd)",
                      key,
                      options.method(),
                      options.lacking(),
                      options.method(),
                      options.having()));
            });
      }
    }
  }
}
