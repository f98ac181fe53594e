package org.estafette.format.data.corpus;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.estafette.algorithm.data.DecodedStream;
import org.estafette.algorithm.data.UnicodeText;
import org.estafette.format.data.file.TextKey;
import org.estafette.format.data.file.UnreadableDataException;

/**
 * A document that need not fit in memory: it is read piece by piece, in UTF-8.
 *
 * @param source where it belongs, such as a folder
 * @param key hash of its content; decides between training and validation
 * @param size in bytes
 * @param pieces reads it from the beginning
 */
public record StreamedDocument(String source, long key, long size, Pieces pieces) {
  /** Maximum bytes per piece. */
  static final int PIECE = 1 << 20;

  @FunctionalInterface
  public interface Pieces {
    void read(Reader reader) throws UnreadableDataException;
  }

  /** Receives pieces. All but the last end at a line boundary, unless a line is too long. */
  @FunctionalInterface
  public interface Reader {
    /** Returns whether more are wanted. */
    boolean accept(byte[] piece) throws UnreadableDataException;
  }

  @FunctionalInterface
  public interface Sink {
    /** Returns whether more are wanted. */
    boolean accept(StreamedDocument document) throws UnreadableDataException;
  }

  /** The text of a record, unchanged. */
  static StreamedDocument of(String source, String text) {
    return of(source, text.getBytes(StandardCharsets.UTF_8));
  }

  static StreamedDocument of(String source, byte[] text) {
    TextKey key = new TextKey();
    key.add(text);
    return new StreamedDocument(source, key.value(), text.length, reader -> pieces(text, reader));
  }

  /** This record in NFC and with line feeds. */
  StreamedDocument rewritten() throws UnreadableDataException {
    ByteBuffer text = ByteBuffer.allocate((int) size);
    pieces.read(piece -> text.put(piece).hasRemaining());
    String whole =
        DecodedStream.lenient(UnicodeText.lineFeeds(text.array()), StandardCharsets.UTF_8);
    return of(source, UnicodeText.composed(whole.getBytes(StandardCharsets.UTF_8)));
  }

  /** Splits long texts too, so that the pieces can be processed in parallel. */
  private static void pieces(byte[] text, Reader reader) throws UnreadableDataException {
    if (text.length <= PIECE) {
      reader.accept(text);
      return;
    }
    PieceReader pieces = new PieceReader(new ByteArrayInputStream(text), PIECE);
    try {
      pieces.forEach(reader);
    } catch (UnreadableDataException e) {
      throw e;
    } catch (IOException e) {
      throw new UncheckedIOException(e); // Reading from an array cannot fail.
    }
  }
}
