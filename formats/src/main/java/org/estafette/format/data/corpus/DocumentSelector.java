package org.estafette.format.data.corpus;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.ToIntFunction;
import org.estafette.algorithm.data.Document;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.format.data.file.StreamReader;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.data.folder.DocumentCandidate;
import org.estafette.format.data.folder.SourceNames;
import org.estafette.notice.Notice;

/**
 * Reads candidates until a limit is reached. If not all fit, a hash of their names decides: the
 * selection is the same in every run and a sample of the whole.
 */
final class DocumentSelector {
  private static final long KEY = CounterRandom.key("choice of documents");

  /** The order in which documents are chosen if not all are wanted. */
  static final Comparator<DocumentCandidate> ORDER =
      Comparator.<DocumentCandidate>comparingLong(
              c -> CounterRandom.key(KEY, CounterRandom.key(c.name())))
          .thenComparing(DocumentCandidate::name);

  /** Number of files that are read in parallel at a time. */
  private static final int BATCH = 512;

  /**
   * Once this share of the limit is used, the selection stops looking for smaller documents that
   * would still fit.
   */
  private static final double FULL = 0.99;

  private final ToIntFunction<byte[]> binaryAt;
  private final List<Document> documents = new ArrayList<>();
  private long bytes;
  private int binary;
  private int empty;
  private int tooLarge;
  private int leftOut;
  private long leftOutBytes;

  private DocumentSelector(ToIntFunction<byte[]> binaryAt) {
    this.binaryAt = binaryAt;
  }

  /**
   * Selects and reads the documents.
   *
   * @param binaryAt returns the position at which content proves to be binary; negative for text
   */
  static DocumentSelector of(
      List<DocumentCandidate> candidates,
      SourceNames sources,
      long maxBytes,
      ToIntFunction<byte[]> binaryAt,
      ReadProgress progress)
      throws UnreadableDataException {
    DocumentSelector selection = new DocumentSelector(binaryAt);
    long total = candidates.stream().mapToLong(DocumentCandidate::size).sum();
    List<DocumentCandidate> order = new ArrayList<>(candidates);
    if (total > maxBytes) {
      order.sort(ORDER);
    }
    List<DocumentCandidate> batch = new ArrayList<>(BATCH);
    long planned = 0;
    for (DocumentCandidate candidate : order) {
      if (candidate.size() > StreamReader.MAX_BYTES) {
        selection.tooLarge++;
      } else if (candidate.size() == 0) {
        selection.empty++;
      } else if (selection.bytes + planned >= FULL * maxBytes
          || selection.bytes + planned + candidate.size() > maxBytes) {
        selection.leftOut++;
        selection.leftOutBytes += candidate.size();
      } else {
        batch.add(candidate);
        planned += candidate.size();
        if (batch.size() == BATCH) {
          selection.read(batch, sources);
          batch.clear();
          planned = 0;
          progress.on(selection.bytes, Math.min(total, maxBytes), selection.documents.size());
        }
      }
    }
    selection.read(batch, sources);
    progress.on(selection.bytes, selection.bytes, selection.documents.size());
    selection.documents.sort(Comparator.comparing(Document::source).thenComparing(Document::name));
    return selection;
  }

  List<Document> documents() {
    return documents;
  }

  /** One sentence for each reason why candidates were not used. */
  List<Notice> notices(long maxBytes) {
    List<Notice> notices = new ArrayList<>();
    if (leftOut > 0) {
      notices.add(
          Notice.plain(
              String.format(
                  Locale.ROOT,
                  "read %,d bytes in %,d files, chosen by hash, and skipped %,d bytes in %,d files:"
                      + " the limit is %,d bytes",
                  bytes,
                  documents.size(),
                  leftOutBytes,
                  leftOut,
                  maxBytes)));
    }
    if (binary > 0) {
      notices.add(
          Notice.plain(String.format(Locale.ROOT, "skipped %,d files that are not text", binary)));
    }
    if (tooLarge > 0) {
      notices.add(
          Notice.plain(String.format(Locale.ROOT, "skipped %,d files of 2 GiB or more", tooLarge)));
    }
    return notices;
  }

  /** Counts of unused candidates, for the message that no text was found. */
  String tally() {
    return String.format(
        Locale.ROOT,
        "%,d not text, %,d empty, %,d too large, %,d beyond the limit",
        binary,
        empty,
        tooLarge,
        leftOut);
  }

  private void read(List<DocumentCandidate> batch, SourceNames sources)
      throws UnreadableDataException {
    List<Result> results = batch.parallelStream().map(DocumentSelector::read).toList();
    for (int i = 0; i < results.size(); i++) {
      switch (results.get(i)) {
        case Failed failed -> throw failed.failure();
        case Content content when binaryAt.applyAsInt(content.bytes()) >= 0 -> binary++;
        case Content content -> {
          String name = batch.get(i).name();
          documents.add(new Document(sources.of(name), name, content.bytes()));
          bytes += content.bytes().length;
        }
      }
    }
  }

  private static Result read(DocumentCandidate candidate) {
    try {
      return new Content(candidate.content().read());
    } catch (UnreadableDataException e) {
      return new Failed(e);
    }
  }

  private sealed interface Result {}

  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Content(byte[] bytes) implements Result {}

  private record Failed(UnreadableDataException failure) implements Result {}
}
