package org.estafette.algorithm.data;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.commons.io.ByteOrderMark.UTF_16BE;
import static org.apache.commons.io.ByteOrderMark.UTF_16LE;
import static org.apache.commons.io.ByteOrderMark.UTF_32BE;
import static org.apache.commons.io.ByteOrderMark.UTF_32LE;

import java.io.ByteArrayInputStream;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;
import org.estafette.notice.Texts;

/**
 * A text as UTF-8, without its byte-order mark. The mark decides the encoding, or else the caller.
 * Reading fails at bytes that are not in that encoding and at a zero character, and names the line,
 * which a {@link java.io.Reader} could not.
 */
public final class DecodedStream extends InputStream {
  private static final int BUFFER = 1 << 13;

  private final BOMInputStream in;
  private final CharsetDecoder decoder;
  private final String remedy;
  private final byte[] buffer = new byte[BUFFER];
  private final ByteBuffer raw = ByteBuffer.wrap(buffer, 0, 0);
  private final CharBuffer chars = CharBuffer.allocate(2 * BUFFER);
  private ByteBuffer ready = ByteBuffer.allocate(0);
  private long line = 1;
  private boolean ended;

  /** False while a text for which another encoding is named may still be UTF-8. */
  private boolean settled;

  private boolean beyondAscii;

  /**
   * @param unmarked the encoding if there is no mark
   * @param remedy ends the messages
   */
  public DecodedStream(InputStream bytes, Charset unmarked, String remedy) throws IOException {
    this.in =
        BOMInputStream.builder()
            .setInputStream(bytes)
            .setByteOrderMarks(ByteOrderMark.UTF_8, UTF_16LE, UTF_16BE, UTF_32LE, UTF_32BE)
            .get();
    this.decoder = (in.hasBOM() ? Charset.forName(in.getBOMCharsetName()) : unmarked).newDecoder();
    this.settled = in.hasBOM() || unmarked.equals(UTF_8);
    this.remedy = remedy;
  }

  /** Decodes by the same rule but replaces what fails, for a caller that only looks into a file. */
  public static String lenient(byte[] head, Charset unmarked) {
    try (DecodedStream text = new DecodedStream(new ByteArrayInputStream(head), unmarked, "")) {
      return new String(text.in.readAllBytes(), text.charset());
    } catch (IOException e) {
      throw new UncheckedIOException(e); // Reading from an array cannot fail.
    }
  }

  private Charset charset() {
    return decoder.charset();
  }

  /** The same text for a parser that checks UTF-8 itself, and can go on after a damaged line. */
  public InputStream uncheckedIfUtf8() {
    return charset().equals(UTF_8) ? in : this;
  }

  @Override
  public int read() throws IOException {
    return hasMore() ? ready.get() & 0xFF : -1;
  }

  @Override
  public int read(byte[] into, int at, int length) throws IOException {
    if (length > 0 && !hasMore()) {
      return -1;
    }
    int count = Math.min(length, ready.remaining());
    ready.get(into, at, count);
    return count;
  }

  private boolean hasMore() throws IOException {
    while (!ready.hasRemaining() && !ended) {
      decode();
    }
    return ready.hasRemaining();
  }

  private void decode() throws IOException {
    raw.compact();
    raw.limit(raw.position() + in.readNBytes(buffer, raw.position(), raw.remaining()));
    ended = raw.limit() < BUFFER;
    boolean failed = decoder.decode(raw.rewind(), chars.clear(), ended).isError();
    countLines(chars.array(), chars.position());
    if (failed) {
      throw refusal("is not " + charset());
    }
    ready = charset().equals(UTF_8) ? raw.slice(0, raw.position()) : UTF_8.encode(chars.flip());
    if (!settled) {
      refuseUtf8();
    }
  }

  private void countLines(char[] text, int length) throws IOException {
    for (int i = 0; i < length; i++) {
      if (text[i] == '\n') {
        line++;
      } else if (text[i] == 0) {
        throw refusal("has a zero character");
      }
    }
  }

  private IOException refusal(String fault) {
    return new CharConversionException(Texts.format("line %,d %s: %s", line, fault, remedy));
  }

  /** One encoding is named for many files, and would garble those in UTF-8 without a word. */
  private void refuseUtf8() throws IOException {
    ByteBuffer bytes = raw.slice(0, raw.position());
    // The buffer may begin within a character.
    while (beyondAscii
        && bytes.hasRemaining()
        && (bytes.get(bytes.position()) & 0xC0) == 0x80
        && bytes.position() < 3) {
      bytes.get();
    }
    int start = bytes.position();
    settled = UTF_8.newDecoder().decode(bytes, chars.clear(), ended).isError();
    beyondAscii |= bytes.hasRemaining() || chars.position() < bytes.position() - start;
    if (ended && beyondAscii && !settled) {
      throw new CharConversionException(
          "it is UTF-8 (expected "
              + charset()
              + "): set data.encoding=auto, and save any other files as UTF-8");
    }
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
