package org.estafette.training.feed;

import java.util.List;
import org.estafette.algorithm.data.StreamPosition;
import org.estafette.algorithm.data.StreamedText;
import org.estafette.algorithm.server.ServerState;
import org.estafette.format.chat.VisibleText;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.data.stream.StreamedCorpus;
import org.estafette.notice.Notice;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.StreamSection;

/**
 * Opens a streamed text so that each source goes on where a checkpoint has left it. If the samples
 * of the checkpoint would stand for other windows now, the run gets a new {@code data.position},
 * from which nodes and standbys number them alike.
 *
 * @param before the configuration that the run had
 * @param state the checkpoint's, of which no vectors are needed
 * @param place where that checkpoint stands
 */
public record ResumedStream(RunConfig before, ServerState state, Place place) implements DataUse {
  private static final String REASON = "each source goes on where it was";

  /** Finds a checkpoint's place, once the text is open as the run now reads it. */
  @FunctionalInterface
  public interface Place {
    SavedPlace in(Feed feed, StreamedText text, Datasets datasets);
  }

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
    SavedPlace saved = place.in(feed, text, datasets);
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

  /** The configuration without a recorded position. */
  public static RunConfig atStart(RunConfig config) {
    return config.withDerived(StreamSection.POSITION, "", REASON);
  }
}
