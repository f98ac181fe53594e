package org.estafette.format.data.stream;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.estafette.algorithm.data.DatasetRequest;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.format.chat.VisibleText;
import org.estafette.format.data.corpus.TextRequest;
import org.estafette.format.data.file.RangeFile;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.data.folder.DataSetName;
import org.estafette.format.hub.Hub;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.jspecify.annotations.Nullable;

/**
 * The files of one source, as far as a node can read them itself: a copy on its disk, or those on
 * the Hub. After an outage it looks for them again, at ever longer intervals. Thread-safe.
 */
final class CorpusCopy {
  /** At most so many blocks come from the coordinator between two looks. */
  private static final int LONGEST_INTERVAL = 32;

  private final DatasetRequest request;
  private final Tokenizer tokenizer;
  private final String name;
  private final String path;
  private final CorpusIndex.Copy copy;
  private final boolean served;
  private final Consumer<Notice> notices;
  private @Nullable SourceBlocks blocks;

  /** An interval in blocks; 0 unless the node does without the files because of an outage. */
  private int interval;

  private int untilLook;
  private String location = "";

  /**
   * @param name of the source
   * @param path where the node's settings say that the files are
   * @param served whether the coordinator can stand in for them
   */
  CorpusCopy(
      DatasetRequest request,
      Tokenizer tokenizer,
      String name,
      String path,
      CorpusIndex.Copy copy,
      boolean served)
      throws RangeFile.Outage {
    this.request = request;
    this.tokenizer = tokenizer;
    this.name = name;
    this.path = path;
    this.copy = copy;
    this.served = served;
    this.notices = TextRequest.notices(request);
    try {
      look();
      tell(blocks == null ? "the coordinator" : location);
    } catch (RangeFile.Outage e) {
      if (!served) {
        throw e;
      }
      lost(e);
    }
  }

  /**
   * Whether a path or name means the files of that source. The run's own name needs no request, and
   * another waits only briefly, since it may be a misspelt path.
   *
   * @throws UnreadableDataException if the Hub is out of reach or refuses
   */
  static boolean isNamedBy(
      DatasetRequest request, Tokenizer tokenizer, String given, CorpusIndex.Copy copy)
      throws UnreadableDataException {
    DataSetName name = DataSetName.of(given);
    DataSetName run = DataSetName.of(copy.hub());
    if (name != null
        && run != null
        && run.equals(name.hub().isPinned() ? name : name.at(run.hub().revision()))) {
      return true;
    }
    try {
      return find(request, tokenizer, given, copy, Hub.ofEnvironment().withStandIn()) != null;
    } catch (RangeFile.Outage e) {
      throw name == null || e.isLasting()
          ? e.unreadable()
          : new UnreadableDataException(
              given, 0, "there is no such file or folder, and " + e.reason(), e);
    }
  }

  /**
   * Null unless these are the files of that source.
   *
   * @throws RangeFile.Outage if that cannot be said now
   */
  private static @Nullable CorpusListing find(
      DatasetRequest request, Tokenizer tokenizer, String given, CorpusIndex.Copy copy, Hub hub)
      throws RangeFile.Outage {
    try {
      CorpusListing listing =
          given.isEmpty()
              ? null
              : CorpusListing.of(request, tokenizer, given, OwnCorpus.use(request), hub);
      return listing != null && listing.digest().equals(copy.listing()) ? listing : null;
    } catch (IOException | IllegalArgumentException e) {
      RangeFile.Outage outage = RangeFile.Outage.behind(e);
      if (outage != null) {
        throw outage;
      }
      return null;
    }
  }

  /** As {@link #find}, but the result is also null if this machine may not read the files. */
  private @Nullable CorpusListing findPermitted(String given, Hub hub) throws RangeFile.Outage {
    try {
      return find(request, tokenizer, given, copy, hub);
    } catch (RangeFile.Outage e) {
      if (e.isLasting()) {
        return null;
      }
      throw e;
    }
  }

  private void look() throws RangeFile.Outage {
    Hub hub = served ? Hub.ofEnvironment().withStandIn() : Hub.ofEnvironment();
    CorpusListing found = findPermitted(path, hub);
    if (found == null && !copy.hub().equals(path) && DataSetName.of(copy.hub()) != null) {
      // A coordinator must not choose what is downloaded with the node's token.
      found = findPermitted(copy.hub(), hub.anonymous());
    }
    if (found != null) {
      blocks = OwnCorpus.blocks(request, tokenizer, found, found.validation());
      location = found.location();
    }
  }

  private void tell(String origin) {
    notices.accept(
        Notice.of(Label.FILES, VisibleText.of(name + " comes block by block from " + origin)));
  }

  synchronized boolean isThere() {
    return blocks != null;
  }

  /** Writes a {@link BlockFile}; false if the coordinator has to. */
  boolean write(int block, Path file) throws IOException {
    SourceBlocks now = current();
    if (now == null) {
      return false;
    }
    try {
      OwnCorpus.write(now, block, file, ReadProgress.NONE);
      succeeded();
      return true;
    } catch (IOException e) {
      RangeFile.Outage outage = RangeFile.Outage.behind(e);
      if (outage == null || !served || Thread.currentThread().isInterrupted()) {
        throw e;
      }
      lost(outage);
      return false;
    }
  }

  private synchronized @Nullable SourceBlocks current() {
    if (blocks == null && interval > 0 && --untilLook <= 0) {
      try {
        look();
        lookLater();
      } catch (RangeFile.Outage e) {
        lost(e);
      }
    }
    return blocks;
  }

  private synchronized void succeeded() {
    if (interval > 0 && blocks != null) {
      interval = 0;
      tell(location + " from now on");
    }
  }

  private synchronized void lost(RangeFile.Outage outage) {
    if (interval == 0) {
      String time = outage.isLasting() ? "" : " for now";
      tell("the coordinator" + time + ", because " + outage.getMessage());
    }
    blocks = null;
    lookLater();
    if (outage.isLasting()) {
      untilLook = Integer.MAX_VALUE;
    }
  }

  private void lookLater() {
    interval = Math.clamp(2L * interval, 1, LONGEST_INTERVAL);
    untilLook = interval;
  }
}
