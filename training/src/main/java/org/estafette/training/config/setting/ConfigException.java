package org.estafette.training.config.setting;

import com.google.errorprone.annotations.FormatMethod;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * Thrown for a configuration that cannot be used. The message says which key is wrong, what was
 * seen and what to do.
 */
public final class ConfigException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public ConfigException(String message) {
    super(message);
  }

  public ConfigException(String message, Throwable cause) {
    super(message, cause);
  }

  /** One whose message is formatted as by {@link Texts#format}. */
  @FormatMethod
  public static ConfigException formatted(String format, @Nullable Object... values) {
    return new ConfigException(Texts.format(format, values));
  }
}
