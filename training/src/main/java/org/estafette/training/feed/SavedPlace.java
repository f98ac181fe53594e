package org.estafette.training.feed;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.estafette.algorithm.data.StreamPosition;
import org.estafette.algorithm.data.StreamPosition.Span;
import org.estafette.algorithm.data.StreamedText;
import org.estafette.algorithm.ledger.Range;
import org.estafette.algorithm.server.OpenSamples;
import org.estafette.algorithm.server.ServerState;
import org.estafette.format.model.KnownDigests;

/**
 * A checkpoint's place in a streamed text.
 *
 * @param numbering tells what the numbers of samples in the server's state stand for
 * @param position an encoded {@link StreamPosition}, which holds for any numbering
 */
public record SavedPlace(String numbering, String position) {
  /** The place of a state whose samples are numbered as that feed's. */
  public static SavedPlace of(Feed feed, StreamedText text, ServerState state) {
    int units = feed.budget().batch().samples();
    long windows = windowsOfUnit(feed);
    long handedOut =
        feed.budget().batch().samplesIn(state.localSteps(), state.tokens(), state.samples())
            + OpenSamples.count(state.open(), units);
    List<Span> trained = new ArrayList<>();
    long from = 0;
    for (Range open :
        OpenSamples.ranges(state.open(), units).stream()
            .sorted(Comparator.comparingLong(Range::from))
            .toList()) {
      trained.add(new Span(from * windows, open.from() * windows));
      from = open.to();
    }
    trained.add(new Span(from * windows, handedOut * windows));
    return new SavedPlace(numbering(feed, text), text.mixture().positionAfter(trained).encode());
  }

  /** The server counts whole steps if they cannot be divided. */
  private static int windowsOfUnit(Feed feed) {
    return feed.config().model().stepBatch() / feed.budget().batch().samples();
  }

  public static String numbering(Feed feed, StreamedText text) {
    String batch = feed.config().model().stepBatch() + " " + windowsOfUnit(feed);
    return KnownDigests.ofLines(List.of(text.mixture().numbering(), batch)).substring(0, 16);
  }

  /** The sample with which that feed goes on after so many tokens. */
  static long sampleAfter(Feed feed, long tokens) {
    return tokens / feed.config().model().context() / windowsOfUnit(feed) * windowsOfUnit(feed);
  }

  /** A state from another numbering, in that of the feed. */
  public static ServerState renumbered(Feed feed, ServerState state) {
    return state.renumbered(sampleAfter(feed, state.tokens()) / windowsOfUnit(feed));
  }
}
