package org.estafette.training.migration;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValue;
import java.util.Objects;
import org.estafette.training.config.key.Extensions;
import org.estafette.training.config.reference.Reference;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Setting;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.config.setting.Source;

/**
 * Opens the settings of a release in a program that lacks some of its extensions. A run's folder
 * records every key, also those of the extensions that the run does without.
 */
public final class AbsentExtensions {
  private static final ConfigObject RECORDED =
      ConfigFactory.parseResources(AbsentExtensions.class, "extension-keys.conf").root();

  private AbsentExtensions() {}

  /**
   * The settings without the keys of absent extensions.
   *
   * @throws ConfigException if a setting asks for such an extension
   */
  public static Settings withoutTheirKeys(Settings given) {
    Settings rest = given;
    for (String section : RECORDED.keySet()) {
      if (Settings.find(Reference.CONFIG, section) == null) {
        Config off = Objects.requireNonNull(RECORDED.get(section)).atPath(Settings.ROOT + section);
        for (Setting setting : given.in(section).toList()) {
          ConfigValue without = Settings.find(off, setting.key());
          if (setting.source() != Source.RULE
              && (without == null
                  ? setting.source() != Source.BEGUN_RUN
                  : !without.equals(setting.value()))) {
            throw Extensions.missing(setting.key());
          }
        }
        rest = Settings.find(rest.tree(), section) == null ? rest : rest.without(section);
      }
    }
    return rest;
  }
}
