package org.estafette.format.data.text;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.format.data.corpus.DocumentChunk;
import org.estafette.format.data.corpus.HashSample;
import org.estafette.format.data.corpus.HashSample.Use;
import org.estafette.format.data.corpus.TextCuts;
import org.estafette.format.data.corpus.TextPart;
import org.estafette.format.data.file.UnreadableDataException;

/**
 * Divides a text into training and validation, within a limit. It sees the documents twice: first
 * to count them, and then to say what becomes of each.
 *
 * <p>Documents are chosen whole, by a hash of their text. One that is large beside the held-out
 * text would spoil the share, so it is cut into passages, which are chosen evenly along it. Nothing
 * here depends on the seed, the tokenizer or the files.
 *
 * <p>A document counts as large if it exceeds a quarter of the held-out text, or a megabyte.
 */
final class TextSample {
  private static final long KEY = CounterRandom.key("sample of a text");

  /** The held-out text consists of at least so many passages, unless they would be very short. */
  private static final int PASSAGES = 32;

  /** A document is kept whole if the held-out text has room for so many of its size. */
  private static final int DOCUMENTS = 4;

  private static final int SHORT_PASSAGE = 1 << 10;
  private static final int LONGEST_PASSAGE = 1 << 16;

  /** Even a tiny held-out text should have a few lines that belong together. */
  private static final int FEW_LINES = 1 << 8;

  private static final int SHORTEST_PASSAGE = 8;

  private record Document(long hash, long bytes, boolean oneChunk) {}

  private final double share;
  private final long limit;

  /** Whether a document's place in the corpus enters its hash, which tells equal ones apart. */
  private final boolean byPlace;

  private final HashSample sample = new HashSample();

  /** The documents that are cut unless the corpus turns out to be large. */
  private final List<Document> undecided = new ArrayList<>();

  private long bytes;
  private long documents;

  private TextSample(double share, long limit, boolean byPlace) {
    this.share = share;
    this.limit = limit;
    this.byPlace = byPlace;
  }

  /** Reads all documents, as often as it is called. */
  @FunctionalInterface
  interface Documents {
    void read(DocumentChunk.Sink sink) throws UnreadableDataException;
  }

  /**
   * Counts the documents and chooses among them.
   *
   * @param share for validation, from 0 to 1
   * @param limit of the bytes of text that are kept
   */
  static TextSample of(Documents documents, double share, long limit)
      throws UnreadableDataException {
    TextSample byText = new TextSample(share, limit, false);
    documents.read(byText::count);
    if (byText.choose()) {
      return byText;
    }
    TextSample byPlace = new TextSample(share, limit, true);
    documents.read(byPlace::count);
    byPlace.choose();
    return byPlace;
  }

  long bytes() {
    return bytes;
  }

  private void count(DocumentChunk chunk) {
    if (!chunk.last()) {
      return;
    }
    Document document = document(chunk);
    documents++;
    bytes += document.bytes();
    // More text only makes the passages longer, and beyond the limit it changes nothing.
    if (isWhole(document) || bytes >= limit) {
      add(document);
    } else {
      undecided.add(document);
    }
  }

  private void add(Document document) {
    long step = isWhole(document) ? document.bytes() : passageBytes();
    for (long index = 0; index * step < document.bytes(); index++) {
      sample.add(hash(document, index), Math.min(step, document.bytes() - index * step));
    }
  }

  private boolean choose() {
    undecided.forEach(this::add);
    undecided.clear();
    documents = 0;
    return sample.choose(share, limit);
  }

  /** Passes on what is kept of the next chunk. Neighbouring passages of one use stay together. */
  void divide(DocumentChunk chunk, Consumer<TextPart> parts) {
    Document document = document(chunk);
    documents += chunk.last() ? 1 : 0;
    int length = chunk.text().length;
    if (isWhole(document)) {
      pass(chunk, 0, length, sample.of(document.hash()), parts);
      return;
    }
    int step = passageBytes();
    long index = chunk.offset() / step;
    Use use = sample.of(hash(document, index));
    int from = 0;
    for (index++; index * step - chunk.offset() < length; index++) {
      Use next = sample.of(hash(document, index));
      if (next != use) {
        int wanted = Math.max(2, (int) (index * step - chunk.offset()));
        int cut = TextCuts.between(chunk.text(), wanted, Math.min(length, wanted + step / 2));
        if (cut == length) {
          break;
        }
        pass(chunk, from, cut, use, parts);
        from = cut;
        use = next;
      }
    }
    pass(chunk, from, length, use, parts);
  }

  private static void pass(
      DocumentChunk chunk, int from, int to, Use use, Consumer<TextPart> parts) {
    if (use != Use.NONE) {
      parts.accept(chunk.asPart(from, to, use == Use.TRAINING));
    }
  }

  private Document document(DocumentChunk chunk) {
    long hash = CounterRandom.key(KEY, chunk.key(), byPlace ? documents : -1);
    return new Document(hash, chunk.documentBytes(), chunk.isWholeDocument());
  }

  private static long hash(Document document, long passage) {
    return HashSample.along(document.hash(), passage);
  }

  private boolean isWhole(Document document) {
    return document.oneChunk()
        && document.bytes() <= Math.max(passageBytes(), smallerSide() / DOCUMENTS);
  }

  /** A power of two, so that a little more text does not move all cuts. */
  private int passageBytes() {
    long side = smallerSide();
    long wanted =
        Math.max(
            side / PASSAGES,
            Math.clamp(side / DOCUMENTS, Math.min(side, FEW_LINES), SHORT_PASSAGE));
    return Integer.highestOneBit(Math.clamp(wanted, SHORTEST_PASSAGE, LONGEST_PASSAGE));
  }

  /** The bytes that are held out, or trained on if those are fewer. */
  private long smallerSide() {
    double smaller = share == 0 || share == 1 ? 1.0 / DOCUMENTS : Math.min(share, 1 - share);
    return (long) (smaller * Math.min(bytes, limit));
  }
}
