package org.estafette.algorithm.tokenizer;

import java.nio.charset.StandardCharsets;

/**
 * The alphabet in which byte-level tokenizers write bytes: those that are visible in Latin-1 stand
 * for themselves, the others for the characters from U+0100 on. A space is Ġ.
 */
public final class ByteLevel {
  private static final char[] LETTERS = new char[256];
  private static final byte[] BYTES = new byte[512];

  static {
    int others = 256;
    for (int b = 0; b < 256; b++) {
      boolean visible = (b > ' ' && b < 0x7F) || (b > 0xA0 && b != 0xAD);
      LETTERS[b] = (char) (visible ? b : others++);
      BYTES[LETTERS[b]] = (byte) b;
    }
  }

  private ByteLevel() {}

  public static char letter(int unsigned) {
    return LETTERS[unsigned];
  }

  /** Decodes a token in this alphabet; invalid UTF-8 becomes U+FFFD. */
  public static String text(String token) {
    byte[] bytes = new byte[token.length()];
    for (int i = 0; i < bytes.length; i++) {
      char letter = token.charAt(i);
      bytes[i] = letter < BYTES.length ? BYTES[letter] : (byte) '?';
    }
    return new String(bytes, StandardCharsets.UTF_8);
  }
}
