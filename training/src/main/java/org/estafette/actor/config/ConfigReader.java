package org.estafette.actor.config;

import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Kept for commands that were copied from the released example {@code ParametersCommand}.
 *
 * @deprecated use {@link org.estafette.training.config.ConfigReader}
 */
@Deprecated
public final class ConfigReader {
  private ConfigReader() {}

  /** Reads a configuration for {@code RunFactory}. */
  public static RunConfig read(@Nullable Path file, Map<String, String> settings) {
    return new RunConfig(org.estafette.training.config.ConfigReader.read(file, settings));
  }
}
