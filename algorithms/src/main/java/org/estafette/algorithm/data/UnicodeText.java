package org.estafette.algorithm.data;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.text.Normalizer;
import java.util.Arrays;
import org.apiguardian.api.API;

/** Decodes text by its byte-order mark, or else as UTF-8. */
@API(status = API.Status.STABLE)
public final class UnicodeText {
  private static final int PIECE = 1 << 16;

  private UnicodeText() {}

  /**
   * The text of a small file, with line feeds for all line ends.
   *
   * @throws IllegalArgumentException if it is in another encoding, or has a zero character
   */
  public static String of(byte[] content) {
    try {
      return decode(content);
    } catch (IOException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  /** As {@link #of}, for a caller that reports it like any other failure to read the file. */
  public static String decode(byte[] content) throws IOException {
    try (InputStream in =
        new DecodedStream(
            new ByteArrayInputStream(content), StandardCharsets.UTF_8, "save the file as UTF-8")) {
      return new String(lineFeeds(in.readAllBytes()), StandardCharsets.UTF_8);
    }
  }

  /**
   * Normalizes to NFC. macOS and some editors store accents as combining characters, which look the
   * same.
   *
   * @param utf8 returned as is if nothing changes
   */
  public static byte[] composed(byte[] utf8) {
    if (isAscii(utf8)) {
      return utf8;
    }
    String text = new String(utf8, StandardCharsets.UTF_8);
    return Normalizer.isNormalized(text, Normalizer.Form.NFC)
        ? utf8
        : Normalizer.normalize(text, Normalizer.Form.NFC).getBytes(StandardCharsets.UTF_8);
  }

  /** Uses String's intrinsics, which are much faster than a loop; most texts are ASCII. */
  private static boolean isAscii(byte[] content) {
    for (int at = 0; at < content.length; at += PIECE) {
      int length = Math.min(PIECE, content.length - at);
      String piece = new String(content, at, length, StandardCharsets.UTF_8);
      if (piece.length() != length || piece.indexOf('\uFFFD') >= 0) {
        return false;
      }
    }
    return true;
  }

  private static int carriageReturn(byte[] content) {
    for (int at = 0; at < content.length; at += PIECE) {
      int length = Math.min(PIECE, content.length - at);
      int found = new String(content, at, length, StandardCharsets.ISO_8859_1).indexOf('\r');
      if (found >= 0) {
        return at + found;
      }
    }
    return content.length;
  }

  /**
   * The text with line feeds for all line ends, as Python reads text.
   *
   * @param utf8 returned as is if nothing changes
   */
  public static byte[] lineFeeds(byte[] utf8) {
    int to = carriageReturn(utf8);
    if (to == utf8.length) {
      return utf8;
    }
    byte[] text = utf8.clone();
    for (int i = to; i < text.length; i++) {
      if (text[i] != '\r') {
        text[to++] = text[i];
      } else if (i + 1 == text.length || text[i + 1] != '\n') {
        text[to++] = '\n';
      }
    }
    return Arrays.copyOf(text, to);
  }
}
