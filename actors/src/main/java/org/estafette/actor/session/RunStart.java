package org.estafette.actor.session;

import java.io.IOException;
import java.nio.file.Path;
import org.apache.commons.io.function.Uncheck;
import org.estafette.algorithm.data.ExampleDataset;
import org.estafette.training.config.Request;
import org.estafette.training.config.rule.Known;
import org.estafette.training.feed.ConfigSource;
import org.estafette.training.feed.Feed;
import org.estafette.training.files.DataCheck;
import org.estafette.training.model.BaseSettings;
import org.estafette.training.model.FoundSettings;
import org.estafette.training.record.RunFolder;
import org.jspecify.annotations.Nullable;

/**
 * A run that is about to begin or to be resumed.
 *
 * @param out the folder of a new run; null for one below {@code runs/}
 * @param resumed null for a new run
 * @param occasion decides whether a run that is resumed may have other data
 */
public record RunStart(
    Request request, @Nullable Path out, @Nullable RunFolder resumed, DataCheck.Occasion occasion) {
  public RunStart(Request request, @Nullable Path out, @Nullable RunFolder resumed) {
    this(request, out, resumed, DataCheck.Occasion.RESUME);
  }

  /** Opens the run without regard to this machine, as a simulation does. */
  public OpenedRun open() throws IOException {
    Request found = FoundSettings.of(request);
    return open(resumed == null ? found.withFound(BaseSettings.digest(found.resolve())) : found);
  }

  OpenedRun open(Request complete) throws IOException {
    return resumed == null
        ? OpenedRun.fresh(complete.resolve(), out, withData(complete))
        : OpenedRun.resumed(resumed, complete::asBegun, complete.resolve(), occasion);
  }

  /** Resolves the request again, once the data is open. */
  private static ConfigSource withData(Request request) {
    return (first, data, found) -> {
      boolean preferences = Feed.isPreferences(data);
      int samples = data instanceof ExampleDataset chats ? chats.examples().training().size() : 0;
      Request known =
          request
              .knowing(new Known.Data(data instanceof ExampleDataset, preferences, samples))
              .withFound(found);
      return known
          .withFound(Uncheck.get(() -> BaseSettings.reference(first, preferences)))
          .resolve();
    };
  }
}
