package org.estafette.training.migration;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValue;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.HoconFile;

/**
 * The format of a run's folder. Its number is the first key of {@code config.conf}, so that one
 * rename replaces both the number and the settings. Releases up to 0.8.0 wrote no number, and their
 * folders have format 1.
 */
public final class FolderFormat {
  private static final String KEY = "format";
  private static final int CURRENT = 2;

  /** Format 1 always has these keys, which nobody sets together by hand. */
  private static final List<String> ALWAYS_WRITTEN =
      List.of("estafette.exchange.bits", "estafette.channel.shm", "estafette.simulation.jitter");

  /** The lines with which a {@code config.conf} begins. */
  public static final String HEAD =
      "# The format of the run's folder.\n" + KEY + " = " + CURRENT + "\n";

  private FolderFormat() {}

  /**
   * The settings of a {@code config.conf} in today's format, without the number.
   *
   * @param written the content of that file
   * @throws ConfigException if a later release has written it
   */
  public static Config settings(Config written, Path file) {
    return isEarlier(written, file) ? EarlierSettings.upgrade(written) : written.withoutPath(KEY);
  }

  /** Whether a file is a run's {@code config.conf} or a copy of one, such as a sweep's best. */
  public static boolean isOfRun(Config written) {
    return written.hasPath(KEY) || ALWAYS_WRITTEN.stream().allMatch(written::hasPath);
  }

  /**
   * The text of a {@code config.conf} in today's format. Text that is not HOCON stays as it is, so
   * that a report can still show it.
   *
   * @throws ConfigException if a later release has written it
   */
  public static String text(String written, Path file) {
    Config parsed;
    try {
      parsed = ConfigFactory.parseString(written).resolve();
    } catch (com.typesafe.config.ConfigException e) {
      return written;
    }
    return isEarlier(parsed, file) ? render(EarlierSettings.upgrade(parsed)) : written;
  }

  private static String render(Config settings) {
    return HEAD
        + settings
            .root()
            .render(ConfigRenderOptions.defaults().setOriginComments(false).setJson(false));
  }

  /**
   * Whether a run's {@code config.conf} exists and needs an upgrade.
   *
   * @throws ConfigException if a later release has written it
   */
  public static boolean isEarlier(Path file) {
    return Files.exists(file) && isEarlier(HoconFile.parse(file, "configuration", ""), file);
  }

  static boolean isEarlier(Config written, Path file) {
    ConfigValue number = written.root().get(KEY);
    if (number == null) {
      return true;
    }
    if (number.unwrapped() instanceof Integer format && format >= CURRENT) {
      if (format == CURRENT) {
        return false;
      }
      throw ConfigException.formatted(
          "%s has format %s (expected at most %s): a later release has written this run;"
              + " upgrade Estafette to open it",
          file, format, CURRENT);
    }
    throw ConfigException.formatted(
        "%s has format = %s (expected %s); put back the number that Estafette wrote",
        file, number.render(ConfigRenderOptions.concise()), CURRENT);
  }
}
