package org.estafette.format.data.corpus;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Reads UTF-8 of any length in pieces that end at line boundaries. */
final class PieceReader {
  private final InputStream in;
  private final byte[] buffer;
  private int filled;

  /**
   * @param size maximum bytes per piece
   */
  PieceReader(InputStream in, int size) {
    this.in = in;
    this.buffer = new byte[size];
  }

  /** Passes the pieces to the reader until it returns false. */
  void forEach(StreamedDocument.Reader reader) throws IOException {
    byte[] piece = next();
    while (piece.length > 0 && reader.accept(piece)) {
      piece = next();
    }
  }

  /** The next piece; empty at the end. */
  private byte[] next() throws IOException {
    int read = in.readNBytes(buffer, filled, buffer.length - filled);
    filled += read;
    int end = filled < buffer.length ? filled : end();
    byte[] piece = Arrays.copyOf(buffer, end);
    System.arraycopy(buffer, end, buffer, 0, filled - end);
    filled -= end;
    return piece;
  }

  /**
   * Where to cut the buffer: after its last line, preferably between two non-blank lines, where
   * every tokenizer splits anyway. Without line breaks, before the last space between two words.
   */
  private int end() {
    int any = 0;
    int space = 0;
    for (int at = buffer.length - 2; at > 0; at--) {
      if (space == 0 && buffer[at] == ' ' && isText(at - 1) && isText(at + 1)) {
        space = at;
      }
      if (buffer[at] == '\n') {
        if (isText(at + 1) && isText(buffer[at - 1] == '\r' ? at - 2 : at - 1)) {
          return at + 1;
        }
        any = Math.max(any, at + 1);
      }
      if (any > 0 && any - at > 1 << 16) {
        break;
      }
    }
    return any > 0 ? any : space > 0 ? space : character();
  }

  private boolean isText(int at) {
    return at >= 0 && (buffer[at] < 0 || buffer[at] > ' ');
  }

  /**
   * For text without lines: a character boundary near the end that keeps combining accents with
   * their base character.
   */
  private int character() {
    // The last character may be incomplete, so we cannot tell whether it is an accent.
    int last = character(buffer.length);
    int at = character(last);
    while (at > 0 && isAccent(at)) {
      at = character(at);
    }
    return at > 0 ? at : last;
  }

  private boolean isAccent(int at) {
    String text = new String(buffer, at, Math.min(4, buffer.length - at), StandardCharsets.UTF_8);
    return !text.isEmpty() && Character.getType(text.codePointAt(0)) == Character.NON_SPACING_MARK;
  }

  /** Start of the character that precedes {@code end}. */
  private int character(int end) {
    int at = end - 1;
    while (at > 0 && at > end - 4 && (buffer[at] & 0xC0) == 0x80) {
      at--;
    }
    return at;
  }
}
