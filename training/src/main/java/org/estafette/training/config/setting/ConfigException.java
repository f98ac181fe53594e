package org.estafette.training.config.setting;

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
}
