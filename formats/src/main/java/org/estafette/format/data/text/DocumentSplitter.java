package org.estafette.format.data.text;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.estafette.format.data.corpus.CorpusStream;
import org.estafette.format.data.corpus.DocumentChunk;
import org.estafette.format.data.corpus.StreamedDocument;
import org.estafette.format.data.corpus.TextCuts;
import org.estafette.format.data.file.TextKey;
import org.estafette.format.data.file.UnreadableDataException;

/**
 * Finds the documents in the texts of files and records. A line that holds only {@code
 * <|endoftext|>} ends a document, and the blank lines around it belong to none. The chunks depend
 * only on a document's text, and not on the form in which it was stored.
 */
public final class DocumentSplitter {
  private static final byte[] SEPARATOR =
      DocumentEncoder.SEPARATOR.getBytes(StandardCharsets.UTF_8);

  /** How far past a chunk's nominal end a good place for the cut is sought. */
  private static final int SEARCH = 1 << 14;

  private final CorpusStream corpus;
  private final DocumentChunk.Sink sink;

  /** The part of the present document that has not been passed on. */
  private byte[] buffer = new byte[1 << 12];

  private int length;
  private long offset;
  private long key;
  private String source = "";
  private boolean hasSeparators;
  private boolean atLineStart;

  private DocumentSplitter(CorpusStream corpus, DocumentChunk.Sink sink) {
    this.corpus = corpus;
    this.sink = sink;
  }

  /** Reads all documents of a corpus. Those that are only white space are left out. */
  public static void read(CorpusStream corpus, DocumentChunk.Sink sink)
      throws UnreadableDataException {
    corpus.read(new DocumentSplitter(corpus, sink)::split);
  }

  private boolean split(StreamedDocument text) throws UnreadableDataException {
    source = text.source();
    hasSeparators = false;
    atLineStart = true;
    text.pieces().read(this::split);
    endDocument();
    return true;
  }

  private boolean split(byte[] piece) throws UnreadableDataException {
    int from = 0;
    for (int at = separator(piece, 0); at >= 0; at = separator(piece, from)) {
      append(piece, from, at);
      hasSeparators = true;
      endDocument();
      from = at + SEPARATOR.length;
    }
    append(piece, from, piece.length);
    atLineStart = piece.length == 0 ? atLineStart : piece[piece.length - 1] == '\n';
    return true;
  }

  /** The next separator that is alone on its line; −1 if there is none. */
  private int separator(byte[] piece, int from) {
    for (int at = from; at + SEPARATOR.length <= piece.length; at++) {
      int after = at + SEPARATOR.length;
      if (piece[at] == SEPARATOR[0]
          && (at == 0 ? atLineStart : piece[at - 1] == '\n')
          && (after == piece.length || piece[after] == '\n' || piece[after] == '\r')
          && Arrays.equals(piece, at, after, SEPARATOR, 0, SEPARATOR.length)) {
        return at;
      }
    }
    return -1;
  }

  private void append(byte[] piece, int from, int to) throws UnreadableDataException {
    if (length + to - from > buffer.length) {
      buffer = Arrays.copyOf(buffer, Math.max(2 * buffer.length, length + to - from));
    }
    System.arraycopy(piece, from, buffer, length, to - from);
    length += to - from;
    // Some text stays behind, so that the last chunk is more than the white space at the end.
    while (length > chunkEnd() + 2 * SEARCH) {
      dropLeadingBlankLines();
      if (length > chunkEnd() + 2 * SEARCH) {
        pass(TextCuts.between(buffer, chunkEnd(), chunkEnd() + SEARCH), false);
      }
    }
  }

  /** Chunks end near multiples of their size, as passages do. */
  private int chunkEnd() {
    return DocumentChunk.BYTES - (int) (offset % DocumentChunk.BYTES);
  }

  private void endDocument() throws UnreadableDataException {
    dropLeadingBlankLines();
    int textEnd = TextCuts.textEnd(buffer, length);
    if (textEnd > 0 || offset > 0) {
      pass(hasSeparators ? textEnd : length, true);
    }
    length = 0;
    offset = 0;
  }

  private void dropLeadingBlankLines() {
    if (hasSeparators && offset == 0) {
      int start = TextCuts.textStart(buffer, length);
      while (start > 0 && buffer[start - 1] != '\n') {
        start--;
      }
      drop(start);
    }
  }

  private void pass(int end, boolean last) throws UnreadableDataException {
    byte[] text = Arrays.copyOf(buffer, end);
    if (offset == 0) {
      int start = TextCuts.textStart(text, end);
      TextKey hash = new TextKey();
      hash.add(Arrays.copyOfRange(text, start, Math.max(start, TextCuts.textEnd(text, end))));
      key = hash.value();
    }
    sink.accept(new DocumentChunk(corpus.currentFile(), source, key, offset, text, last));
    offset += end;
    drop(end);
  }

  private void drop(int bytes) {
    length -= bytes;
    System.arraycopy(buffer, bytes, buffer, 0, length);
  }
}
