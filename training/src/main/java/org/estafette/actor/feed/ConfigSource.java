package org.estafette.actor.feed;

import java.util.Map;
import org.estafette.actor.config.ConfigReader;
import org.estafette.actor.config.RunConfig;
import org.estafette.algorithm.data.Dataset;

/**
 * Reads a run's configuration again once its data is open, for the settings that follow from it.
 */
@FunctionalInterface
public interface ConfigSource {
  /** For a configuration in which nothing else follows the data. */
  ConfigSource SAME = (first, data, settled) -> ConfigReader.with(first, settled);

  /**
   * The configuration that the run records. If it asks for other batches than {@code first}, the
   * data is opened again.
   *
   * @param first the configuration with which the data was opened
   * @param settled overrides all else: {@code epochs}, {@code data.size} and an estimate of {@code
   *     tokens}, and a table's columns, as far as they follow from the data
   */
  RunConfig read(RunConfig first, Dataset data, Map<String, String> settled);
}
