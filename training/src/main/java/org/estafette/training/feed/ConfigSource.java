package org.estafette.training.feed;

import org.estafette.algorithm.data.Dataset;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.Settings;

/** Completes the configuration of a new run, once its data is open. */
@FunctionalInterface
public interface ConfigSource {
  /** For a configuration whose rules are not to be applied again. */
  ConfigSource SAME = (first, _, found) -> first.with(found);

  /**
   * The configuration that the run records. If it asks for other batches than {@code first}, the
   * data is opened again.
   *
   * @param first the configuration with which the data was opened
   * @param found {@code epochs}, {@code data.size}, an estimate of {@code tokens} and what
   *     extensions add, as far as they follow from the data
   */
  RunConfig read(RunConfig first, Dataset data, Settings found);
}
