package org.estafette.format.data.corpus;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.estafette.algorithm.data.UnicodeText;

/** Reads a text of any length in pieces that end at line boundaries. */
final class PieceReader {
  private final InputStream in;
  private final Charset charset;
  private final boolean converts;

  /** Bytes per code unit of the encoding. */
  private final int unit;

  /** Index of the low byte within a code unit. */
  private final int low;

  private final byte[] buffer;
  private int filled;

  /**
   * @param size maximum bytes per piece
   */
  PieceReader(InputStream in, Charset charset, int size) {
    this(in, charset, size, true);
  }

  /** Cuts a text in UTF-8 without changing it. */
  static PieceReader verbatim(byte[] text, int size) {
    return new PieceReader(new ByteArrayInputStream(text), StandardCharsets.UTF_8, size, false);
  }

  private PieceReader(InputStream in, Charset charset, int size, boolean converts) {
    this.converts = converts;
    this.in = in;
    this.charset = charset;
    this.unit =
        charset.name().startsWith("UTF-16") ? 2 : charset.name().startsWith("UTF-32") ? 4 : 1;
    this.low = charset.name().endsWith("BE") ? unit - 1 : 0;
    this.buffer = new byte[size / 4 * 4];
  }

  /** Passes the pieces to the reader until it returns false. */
  void forEach(StreamedDocument.Reader reader) throws IOException {
    byte[] piece = next();
    while (piece.length > 0 && reader.accept(piece)) {
      piece = next();
    }
  }

  /** The next piece in UTF-8, with line feeds unless it is verbatim; empty at the end. */
  byte[] next() throws IOException {
    int read = in.readNBytes(buffer, filled, buffer.length - filled);
    filled += read;
    int end = filled < buffer.length ? filled : end();
    byte[] raw = Arrays.copyOf(buffer, end);
    byte[] piece = converts ? UnicodeText.utf8(raw, charset) : raw;
    System.arraycopy(buffer, end, buffer, 0, filled - end);
    filled -= end;
    return piece.length == 0 && end > 0 ? next() : piece;
  }

  /**
   * Where to cut the buffer: after its last line, preferably between two non-blank lines, where
   * every tokenizer splits anyway. Without line breaks, before the last space between two words.
   */
  private int end() {
    int any = 0;
    int space = 0;
    for (int at = buffer.length - 2 * unit; at > 0; at -= unit) {
      if (space == 0 && unit == 1 && buffer[at] == ' ' && isText(at - 1) && isText(at + 1)) {
        space = at;
      }
      if (isLineFeed(at)) {
        if (unit > 1 || (isText(at + 1) && isText(buffer[at - 1] == '\r' ? at - 2 : at - 1))) {
          return at + unit;
        }
        any = Math.max(any, at + unit);
      }
      if (any > 0 && any - at > 1 << 16) {
        break;
      }
    }
    return any > 0 ? any : space > 0 ? space : character();
  }

  private boolean isLineFeed(int at) {
    boolean feed = buffer[at + low] == '\n';
    for (int i = 0; i < unit; i++) {
      feed &= i == low || buffer[at + i] == 0;
    }
    return feed;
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
    String text = new String(buffer, at, Math.min(4, buffer.length - at), charset);
    return !text.isEmpty() && Character.getType(text.codePointAt(0)) == Character.NON_SPACING_MARK;
  }

  /** Start of the character that precedes {@code end}. */
  private int character(int end) {
    int at = end - unit;
    if (charset.equals(StandardCharsets.UTF_8)) {
      while (at > 0 && at > end - 4 && (buffer[at] & 0xC0) == 0x80) {
        at--;
      }
    } else if (unit == 2 && at > 0 && (buffer[at + 1 - low] & 0xFC) == 0xDC) {
      at -= unit;
    }
    return at;
  }
}
