package org.estafette.training.config.reference;

import com.typesafe.config.Config;
import java.util.List;
import org.estafette.algorithm.method.Option;
import org.estafette.training.config.key.MethodKind;
import org.estafette.training.config.setting.Setting;
import org.estafette.training.config.setting.Settings;

/** The options of the methods that a configuration names, before its values are checked. */
public final class ChosenMethods {
  private ChosenMethods() {}

  /**
   * A built-in method also takes its options from the section for users' classes, as in {@code
   * data.options.cache}. This moves those that have a scope of their own to their keys, so that the
   * other spelling cannot evade it.
   *
   * @param methods says which methods are chosen
   */
  public static Settings underOwnNames(Settings given, Config methods) {
    Settings all = given;
    for (MethodKind<?> kind : DeclaredKeys.KINDS) {
      for (Option<?> option : options(kind, methods)) {
        if (option.scope().isPresent()) {
          String last = option.name().substring(option.name().lastIndexOf('.') + 1);
          all = moved(all, kind.ownSection() + "." + last, kind.section() + "." + option.name());
        }
      }
    }
    return namesClass(methods) ? all : moved(all, "data.options.path", "data.path");
  }

  /**
   * The name of a method's option in the section for users' classes, such as {@code
   * data.options.cache} for {@code data.cache}. If both are set, this name wins.
   */
  public static String asOption(String key) {
    return key.replaceFirst("\\.([^.]+)$", ".options.$1");
  }

  private static Settings moved(Settings all, String from, String to) {
    Settings rest = all;
    for (Setting setting : all.in(from).toList()) {
      rest =
          rest.without(from)
              .with(setting.with(to + setting.key().substring(from.length()), setting.value()));
    }
    return rest;
  }

  /** The options of the method of that kind; none for a class of the user's. */
  public static List<Option<?>> options(MethodKind<?> kind, Config config) {
    return kind.optionsOf(Reference.chosen(kind, config));
  }

  /** Whether a class of the user's reads the data. Each node may then have its own data. */
  public static boolean namesClass(Config config) {
    return MethodKind.DATA.methods().find(Reference.chosen(MethodKind.DATA, config)).isEmpty();
  }
}
