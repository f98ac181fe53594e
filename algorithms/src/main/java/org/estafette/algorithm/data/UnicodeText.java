package org.estafette.algorithm.data;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.text.Normalizer;
import java.util.Arrays;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/** Decodes text in the encodings that editors and operating systems use. */
@API(status = API.Status.STABLE)
public final class UnicodeText {
  /** The Windows default in Western Europe and America; a superset of Latin-1. */
  public static final Charset WESTERN = Charset.forName("windows-1252");

  private static final int PIECE = 1 << 16;
  private static final Charset UTF_32LE = Charset.forName("UTF-32LE");
  private static final Charset UTF_32BE = Charset.forName("UTF-32BE");

  private UnicodeText() {}

  /** The text of a small file: Unicode in any form, or else Western European. */
  public static String of(byte[] content) {
    Charset encoding = encoding(content);
    return new String(utf8(content, encoding == null ? WESTERN : encoding), StandardCharsets.UTF_8);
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

  /** Detects the Unicode encoding; null if there is none. */
  public static @Nullable Charset encoding(byte[] content) {
    if (begins(content, 0xEF, 0xBB, 0xBF)) {
      return StandardCharsets.UTF_8;
    }
    if (begins(content, 0xFF, 0xFE, 0, 0)) {
      return UTF_32LE;
    }
    if (begins(content, 0, 0, 0xFE, 0xFF)) {
      return UTF_32BE;
    }
    if (begins(content, 0xFF, 0xFE)) {
      return StandardCharsets.UTF_16LE;
    }
    if (begins(content, 0xFE, 0xFF)) {
      return StandardCharsets.UTF_16BE;
    }
    Charset unmarked = unmarkedUtf16(content);
    return unmarked != null ? unmarked : isUtf8(content) ? StandardCharsets.UTF_8 : null;
  }

  private static boolean begins(byte[] content, int... mark) {
    for (int i = 0; i < mark.length; i++) {
      if (i >= content.length || (content[i] & 0xFF) != mark[i]) {
        return false;
      }
    }
    return true;
  }

  /** Text in Latin letters has a zero in every other byte, always on the same side. */
  private static @Nullable Charset unmarkedUtf16(byte[] content) {
    int pairs = Math.min(content.length, 8192) / 2;
    int first = 0;
    int second = 0;
    for (int i = 0; i < pairs; i++) {
      first += content[2 * i] == 0 ? 1 : 0;
      second += content[2 * i + 1] == 0 ? 1 : 0;
    }
    if (first == 0 && second > pairs / 2) {
      return StandardCharsets.UTF_16LE;
    }
    return second == 0 && first > pairs / 2 ? StandardCharsets.UTF_16BE : null;
  }

  /**
   * Whether most non-ASCII sequences are valid UTF-8. A damaged text, or one that ends within a
   * character, still counts as UTF-8.
   */
  private static boolean isUtf8(byte[] content) {
    if (isAscii(content)) {
      return true;
    }
    int characters = 0;
    int others = 0;
    for (int i = 0; i < content.length; i++) {
      if (content[i] < 0) {
        int following = Integer.numberOfLeadingZeros(~(content[i] << 24)) - 1;
        boolean valid = following >= 1 && following <= 3;
        for (int k = 1; valid && k <= following; k++) {
          valid = i + k >= content.length || (content[i + k] & 0xC0) == 0x80;
        }
        characters += valid ? 1 : 0;
        others += valid ? 0 : 1;
        i += valid ? following : 0;
      }
    }
    return characters >= others;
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
   * The text as UTF-8, without a byte-order mark, and with line feeds for all line ends, as Python
   * reads text.
   *
   * @param content returned as is if nothing changes
   */
  public static byte[] utf8(byte[] content, Charset encoding) {
    return lineFeeds(
        encoding.equals(StandardCharsets.UTF_8)
            ? content
            : new String(content, encoding).getBytes(StandardCharsets.UTF_8));
  }

  private static byte[] lineFeeds(byte[] utf8) {
    int from = begins(utf8, 0xEF, 0xBB, 0xBF) ? 3 : 0;
    int first = carriageReturn(utf8);
    if (from == 0 && first == utf8.length) {
      return utf8;
    }
    byte[] text = Arrays.copyOfRange(utf8, from, utf8.length);
    int to = first - from;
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
