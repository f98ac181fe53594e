package org.estafette.cli.options;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.estafette.format.data.folder.DataSetName;
import org.estafette.format.hub.HubName;
import org.estafette.platform.Platform;
import org.estafette.training.config.section.DataSection;
import org.estafette.training.config.setting.ConfigException;
import org.jspecify.annotations.Nullable;

/** Checks the values that several commands take, and turns them into those of settings. */
public final class TypedValues {
  private TypedValues() {}

  /** Parses the {@code key=value} pairs of {@code --set}. */
  public static Map<String, String> parse(List<String> pairs) {
    return parse("--set", pairs);
  }

  /** Parses {@code key=value} pairs. Messages name {@code what} as the option before them. */
  public static Map<String, String> parse(String what, List<String> pairs) {
    Map<String, String> settings = new LinkedHashMap<>();
    for (String pair : pairs) {
      int at = pair.indexOf('=');
      if (at < 1) {
        throw new ConfigException(what + " " + pair + " (expected " + what + " key=value)");
      }
      settings.put(pair.substring(0, at).strip(), pair.substring(at + 1).strip());
    }
    return settings;
  }

  /** Rejects an option whose value is below the minimum. */
  public static void atLeast(double min, String option, double value) {
    if (!(value >= min)) {
      String given = value % 1 == 0 ? String.valueOf((long) value) : String.valueOf(value);
      throw new ConfigException(option + " " + given + " (expected >= " + (long) min + ")");
    }
  }

  /** For a {@code --port} that does not become a setting, which would check it. */
  public static void checkPort(int port) {
    if (port < 0 || port > 65535) {
      throw new ConfigException("--port " + port + " (expected 0 … 65535)");
    }
  }

  public static String absolute(Path path) {
    return path.toAbsolutePath().normalize().toString();
  }

  /** A name on the Hub as it is, anything else as an absolute path. */
  public static String nameOrLocation(Path given) {
    return HubName.of(given) == null
        ? absolute(given)
        : Platform.current().fileNames().withSlashes(given);
  }

  /** The value of {@code data.path} for the values of {@code --data}. */
  public static Object dataSetting(List<String> given) {
    return DataSection.setting(given.stream().map(TypedValues::dataLocation).toList());
  }

  /** The name of a data set as it is, anything else as an absolute path. */
  private static String dataLocation(String given) {
    return DataSetName.of(given) != null ? given : absolute(Path.of(given));
  }

  public static Object countOrWord(String given) {
    return given.matches("[0-9]{1,9}") ? Integer.valueOf(given) : given;
  }

  /** A number as it is, anything else as for {@code --data}. */
  public static Object shareOrLocation(String given) {
    boolean number = given.matches("[0-9]*\\.?[0-9]+") && !Files.exists(Path.of(given));
    return number ? Double.valueOf(given) : dataLocation(given);
  }

  /** The values of an option that may be repeated; null if it is not given. */
  public static @Nullable List<String> list(List<String> texts) {
    return texts.isEmpty() ? null : texts.stream().map(String::strip).toList();
  }
}
