package org.estafette.actor.feed;

import java.io.IOException;
import java.io.UncheckedIOException;
import org.estafette.actor.config.Known;
import org.estafette.actor.config.Request;
import org.estafette.actor.config.RunConfig;
import org.estafette.actor.config.Settings;
import org.estafette.actor.model.BaseSettings;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.ExampleDataset;
import org.estafette.format.data.TableColumns;

/** Completes the configuration of a new run, once its data is open. */
@FunctionalInterface
public interface ConfigSource {
  /** For a configuration whose rules are not to be applied again. */
  ConfigSource SAME = (first, _, found) -> first.with(found);

  /** Resolves the request with what is now known. */
  static ConfigSource of(Request request) {
    return (first, data, found) -> {
      boolean preferences = Feed.isPreferences(data);
      long rows = TableSettings.columns(first).map(TableColumns::rows).orElse(0L);
      try {
        return request
            .knowing(new Known.Data(data instanceof ExampleDataset, preferences, rows))
            .withFound(found)
            .withFound(BaseSettings.reference(first, preferences))
            .resolve();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    };
  }

  /**
   * The configuration that the run records. If it asks for other batches than {@code first}, the
   * data is opened again.
   *
   * @param first the configuration with which the data was opened
   * @param found {@code epochs}, {@code data.size}, an estimate of {@code tokens} and a table's
   *     columns, as far as they follow from the data
   */
  RunConfig read(RunConfig first, Dataset data, Settings found);
}
