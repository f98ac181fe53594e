package org.estafette.training.feed;

import java.io.UncheckedIOException;
import java.util.List;
import org.estafette.actor.config.ConfigException;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.StreamPosition;
import org.estafette.algorithm.data.StreamedText;
import org.estafette.algorithm.server.ServerState;
import org.estafette.format.chat.VisibleText;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.data.stream.StreamedCorpus;
import org.estafette.notice.Notice;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.StreamSection;
import org.jspecify.annotations.Nullable;

/**
 * Opens a streamed text so that each source goes on where a checkpoint has left it. If the samples
 * of the checkpoint would stand for other windows now, the run gets a new {@code data.position},
 * from which nodes and standbys number them alike.
 *
 * @param before the configuration that the run had
 * @param state the checkpoint's, of which no vectors are needed
 * @param place null if an earlier release has written the checkpoint
 */
public record ResumedStream(RunConfig before, ServerState state, @Nullable SavedPlace place)
    implements DataUse {
  private static final String REASON = "each source goes on where it was";

  @Override
  public SettledData read(RunConfig given, Datasets datasets) throws UnreadableDataException {
    // The recorded position lists the former sources in their order, and may have them counted.
    RunConfig config = given.data().paths().equals(before.data().paths()) ? given : atStart(given);
    SettledData data =
        config.epochs().off()
            ? new SettledData(config, datasets.open(config, null, false))
            : SettledData.resumed(before, config, datasets);
    StreamedText text = (StreamedText) data.dataset();
    Feed feed = new Feed(datasets.plan(data.config()), text, null);
    SavedPlace saved = place != null ? place : placeOfEarlierRelease(feed, text, datasets);
    long end = Math.ceilDiv(data.config().tokens(), config.model().context());
    if (saved.numbering().equals(SavedPlace.numbering(feed, text))
        && !text.mixture().needsCount(end)) {
      return data;
    }
    StreamPosition position =
        text.mixture()
            .goingOnFrom(
                StreamPosition.parse(saved.position()),
                SavedPlace.sampleAfter(feed, state.tokens()),
                end);
    if (position.equals(text.mixture().start())) {
      return data;
    }
    List<String> paths = config.data().paths();
    for (int i = 0; i < paths.size(); i++) {
      if (before.data().paths().contains(paths.get(i))
          && !position.hasBegun(i)
          && position.sources().size() > paths.size()) {
        datasets.notices().accept(beginsAnew(text.corpus().sources().get(i).name()));
      }
    }
    StreamedCorpus.close(text);
    RunConfig placed = data.config().withDerived(StreamSection.POSITION, position.encode(), REASON);
    return new SettledData(placed, datasets.open(placed, null, false));
  }

  private static Notice beginsAnew(String source) {
    return Notice.caution(
        VisibleText.of(source)
            + " has other files or blocks than at the checkpoint, so it begins anew and some text"
            + " may be repeated; further files are best given as another --data");
  }

  private static RunConfig atStart(RunConfig config) {
    return config.withDerived(StreamSection.POSITION, "", REASON);
  }

  /** Such a checkpoint has only the numbers of samples, which the former settings explain. */
  private SavedPlace placeOfEarlierRelease(Feed now, StreamedText text, Datasets datasets) {
    if (text.mixture().start().equals(StreamPosition.START) && sameMixture(now.config())) {
      return SavedPlace.of(now, text, state);
    }
    StreamPosition recorded =
        StreamPosition.parse(before.source().getString("estafette." + StreamSection.POSITION));
    if (recorded.sample() > 0) {
      // A resume has changed the settings already, and has recorded what was used until then.
      return new SavedPlace("", recorded.encode());
    }
    RunConfig former = atStart(before);
    try {
      Dataset read = datasets.quiet().open(former, null, false);
      try {
        return SavedPlace.of(
            new Feed(datasets.plan(former), read, null), (StreamedText) read, state);
      } finally {
        StreamedCorpus.close(read);
      }
    } catch (UnreadableDataException | UncheckedIOException | ConfigException e) {
      datasets
          .notices()
          .accept(
              Notice.caution(
                  "some text may be repeated: the checkpoint is of release 0.7.0, so only the"
                      + " former data can tell what it has used, and "
                      + e.getMessage()));
      return SavedPlace.of(now, text, state);
    }
  }

  private boolean sameMixture(RunConfig config) {
    return config.data().equals(before.data())
        && StreamSection.of(config).equals(StreamSection.of(before))
        && ResumedEpochs.changeOfSteps(before, config).isEmpty();
  }
}
