package org.estafette.format.data.file;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.estafette.algorithm.data.DecodedStream;
import org.estafette.algorithm.data.UnicodeText;

/** Decodes data by its byte-order mark, or else by {@code data.encoding}, or else as UTF-8. */
public final class TextDecoder {
  /** The value of {@code data.encoding} that names no encoding. */
  public static final String AUTO = "auto";

  /** What to do about a file that cannot be decoded. */
  public static final String REMEDY =
      "save the file as UTF-8, or set data.encoding, as in --set data.encoding=windows-1252";

  private TextDecoder() {}

  /**
   * The encoding of files without a mark.
   *
   * @throws IllegalArgumentException if there is no such charset
   */
  public static Charset charset(String encoding) {
    try {
      return encoding.equalsIgnoreCase(AUTO) ? StandardCharsets.UTF_8 : Charset.forName(encoding);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "data.encoding = " + encoding + " (expected auto, or an encoding such as windows-1252)");
    }
  }

  /** The text as UTF-8, with its line ends as they are. */
  public static DecodedStream open(InputStream bytes, Charset unmarked) throws IOException {
    return new DecodedStream(bytes, unmarked, REMEDY);
  }

  /** A whole text as UTF-8, with line feeds. */
  public static byte[] utf8(byte[] content, Charset unmarked) throws IOException {
    try (InputStream in = open(new ByteArrayInputStream(content), unmarked)) {
      return UnicodeText.lineFeeds(in.readAllBytes());
    }
  }

  /** As {@link TextDetector#binaryAt}, but the zeros of UTF-16 and UTF-32 are text, too. */
  public static int binaryAt(byte[] content, Charset unmarked) {
    int at = TextDetector.binaryAt(content);
    if (at < 0) {
      return at;
    }
    byte[] head = Arrays.copyOf(content, Math.min(content.length, at + TextDetector.SAMPLE));
    String text = DecodedStream.lenient(head, unmarked);
    return TextDetector.binaryAt(text.getBytes(StandardCharsets.UTF_8)) < 0 ? -1 : at;
  }
}
