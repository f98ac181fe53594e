package org.estafette.training.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.estafette.training.config.reference.Reference;
import org.estafette.training.config.rule.Tuning;
import org.estafette.training.config.setting.HoconFile;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.config.setting.Source;

/**
 * A setting of a run that differs from the default.
 *
 * @param key relative to {@code estafette}
 * @param value as text; lists and sections in HOCON
 * @param defaultValue the default, in the same form; empty if there is none
 * @param chosen whether {@code estafette.tuning} has chosen it, not the user
 */
public record ChangedSetting(String key, String value, String defaultValue, boolean chosen) {
  private static final String ROOT = "estafette";

  /** The settings of a run's effective HOCON that differ from the defaults, by key. */
  public static List<ChangedSetting> of(String hocon) {
    Config now = HoconFile.parse(hocon, "the configuration");
    Config defaults = Reference.allDefaults(now);
    Settings run = Tuning.recognise(Settings.of(now.withFallback(defaults), Source.BEGUN_RUN));
    List<ChangedSetting> changed = new ArrayList<>();
    for (Map.Entry<String, ConfigValue> e : now.withOnlyPath(ROOT).entrySet()) {
      String path = e.getKey();
      ConfigValue before = defaults.hasPathOrNull(path) ? defaults.getValue(path) : null;
      if (!e.getValue().equals(before) && !path.equals(ROOT + ".tuning")) {
        String key = path.substring(ROOT.length() + 1);
        String usual = before == null ? "" : text(before);
        changed.add(new ChangedSetting(key, text(e.getValue()), usual, run.get(key).isTuned()));
      }
    }
    changed.sort(Comparator.comparing(ChangedSetting::key));
    return changed;
  }

  private static String text(ConfigValue value) {
    return value.unwrapped() instanceof String text
        ? text
        : value.render(ConfigRenderOptions.concise().setJson(false));
  }
}
