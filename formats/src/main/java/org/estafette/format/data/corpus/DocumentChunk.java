package org.estafette.format.data.corpus;

import java.util.Arrays;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.data.folder.DocumentCandidate;

/**
 * A document or, of one that is longer than about {@link #BYTES}, a part.
 *
 * @param file where it was read
 * @param source where it belongs, such as a folder
 * @param key a hash of the text of the document's first chunk
 * @param offset its position in the document, in bytes
 * @param text in UTF-8
 * @param last whether the document ends with it
 */
public record DocumentChunk(
    DocumentCandidate file, String source, long key, long offset, byte[] text, boolean last) {
  public static final int BYTES = 1 << 20;

  @FunctionalInterface
  public interface Sink {
    void accept(DocumentChunk chunk) throws UnreadableDataException;
  }

  public boolean isWholeDocument() {
    return offset == 0 && last;
  }

  public TextPart asPart(int from, int to, boolean training) {
    return new TextPart(
        to - from == text.length ? text : Arrays.copyOfRange(text, from, to),
        training,
        new TextPart.Origin(file, source, key),
        offset + from,
        last && to == text.length);
  }

  /**
   * The bytes of the document up to this chunk's end. White space around a whole document does not
   * count, since a file usually ends with a line break that a record lacks.
   */
  public long documentBytes() {
    return isWholeDocument()
        ? TextCuts.textEnd(text, text.length) - TextCuts.textStart(text, text.length)
        : offset + text.length;
  }
}
