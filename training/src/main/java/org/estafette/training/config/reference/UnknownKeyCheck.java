package org.estafette.training.config.reference;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import org.estafette.format.chat.VisibleText;
import org.estafette.notice.Texts;
import org.estafette.topology.NameSuggestion;
import org.estafette.training.config.setting.ConfigException;
import org.jspecify.annotations.Nullable;

/** Rejects keys that are not in the reference configuration. */
public final class UnknownKeyCheck {
  private UnknownKeyCheck() {}

  /**
   * Suggests the nearest known key for each unknown one.
   *
   * @param own the configuration as the user wrote it, without defaults
   * @throws ConfigException naming each unknown key, where it was set, and the nearest known one
   */
  public static void check(Config own) {
    check(own, (path, known) -> "did you mean " + nearest(path, known) + "?");
  }

  /**
   * @param advice gives the remedy for an unknown key, from that key and all known ones
   */
  public static void check(Config own, BiFunction<String, Set<String>, String> advice) {
    ConfigObject given = section(own);
    if (given == null) {
      return;
    }

    Set<String> known = new TreeSet<>();
    collect("", Reference.CONFIG.getObject("estafette"), known);
    List<String> problems = new ArrayList<>();
    check("", given, known, advice, problems);
    if (!problems.isEmpty()) {
      throw new ConfigException(String.join("\n", problems.stream().map(VisibleText::of).toList()));
    }
  }

  /** Whether it is a section with keys of its own. In an empty one, users choose the keys. */
  private static boolean hasKeys(ConfigValue reference) {
    return reference instanceof ConfigObject section && !section.isEmpty();
  }

  private static void collect(String prefix, ConfigObject object, Set<String> into) {
    for (Map.Entry<String, ConfigValue> e : object.entrySet()) {
      String path = prefix + e.getKey();
      into.add(path);
      if (e.getValue() instanceof ConfigObject inner) {
        collect(path + ".", inner, into);
      }
    }
  }

  private static void check(
      String prefix,
      ConfigObject given,
      Set<String> known,
      BiFunction<String, Set<String>, String> advice,
      List<String> problems) {
    for (Map.Entry<String, ConfigValue> e : given.entrySet()) {
      String path = prefix + e.getKey();
      ConfigValue value = e.getValue();
      String where = value.origin().description();
      if (!known.contains(path)) {
        problems.add(
            "unknown key estafette." + path + " (" + where + "); " + advice.apply(path, known));
      } else if (hasKeys(Reference.CONFIG.getValue("estafette." + path))) {
        if (value instanceof ConfigObject inner) {
          check(path + ".", inner, known, advice, problems);
        } else {
          problems.add(
              Texts.format(
                  "estafette.%s = %s (%s): this key is a section, not a value",
                  path, value.render(), where));
        }
      }
    }
  }

  public static String nearest(String path, Set<String> known) {
    String best = "";
    int least = Integer.MAX_VALUE;
    for (String k : known) {
      int whole = NameSuggestion.distance(path, k);
      // On a tie, prefer the same section.
      int d = 2 * Math.min(whole, 1 + NameSuggestion.distance(last(path), last(k)));
      d -= section(path).equals(section(k)) ? 1 : 0;
      if (d < least) {
        least = d;
        best = k;
      }
    }
    return best;
  }

  private static String section(String path) {
    return path.substring(0, path.lastIndexOf('.') + 1);
  }

  private static String last(String path) {
    return path.substring(path.lastIndexOf('.') + 1);
  }

  /** The {@code estafette} section; null if there is none. */
  private static @Nullable ConfigObject section(Config own) {
    ConfigValue value = own.root().get("estafette");
    if (value == null || value instanceof ConfigObject) {
      return (ConfigObject) value;
    }
    throw ConfigException.formatted(
        "estafette = %s (%s): this key is a section, not a value",
        value.render(), value.origin().description());
  }
}
