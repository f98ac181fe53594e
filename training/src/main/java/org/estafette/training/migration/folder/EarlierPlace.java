package org.estafette.training.migration.folder;

import java.io.UncheckedIOException;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.StreamPosition;
import org.estafette.algorithm.data.StreamedText;
import org.estafette.algorithm.server.ServerState;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.data.stream.StreamedCorpus;
import org.estafette.notice.Notice;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.StreamSection;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.feed.Datasets;
import org.estafette.training.feed.Feed;
import org.estafette.training.feed.ResumedEpochs;
import org.estafette.training.feed.ResumedStream;
import org.estafette.training.feed.SavedPlace;

/**
 * The place in a streamed text of a checkpoint of release 0.7.0. That has only the numbers of
 * samples, which the run's settings explain.
 *
 * @param before the configuration that the run had
 * @param state the checkpoint's
 */
public record EarlierPlace(RunConfig before, ServerState state) implements ResumedStream.Place {
  @Override
  public SavedPlace in(Feed now, StreamedText text, Datasets datasets) {
    if (text.mixture().start().equals(StreamPosition.START) && sameMixture(now.config())) {
      return SavedPlace.of(now, text, state);
    }
    StreamPosition recorded = StreamPosition.parse(before.text(StreamSection.POSITION));
    if (recorded.sample() > 0) {
      // A resume has changed the settings already, and has recorded what was used until then.
      return new SavedPlace("", recorded.encode());
    }
    RunConfig former = ResumedStream.atStart(before);
    try {
      Dataset read = datasets.quiet().open(former, null, false);
      try {
        return SavedPlace.of(
            new Feed(datasets.plan(former), read, null), (StreamedText) read, state);
      } finally {
        StreamedCorpus.close(read);
      }
    } catch (UnreadableDataException | UncheckedIOException | ConfigException e) {
      String caution =
          "some text may be repeated: the checkpoint is of release 0.7.0, so only the"
              + " former data can tell what it has used, and ";
      datasets.notices().accept(Notice.caution(caution + e.getMessage()));
      return SavedPlace.of(now, text, state);
    }
  }

  private boolean sameMixture(RunConfig config) {
    return config.data().equals(before.data())
        && StreamSection.of(config).equals(StreamSection.of(before))
        && ResumedEpochs.changeOfSteps(before, config).isEmpty();
  }
}
