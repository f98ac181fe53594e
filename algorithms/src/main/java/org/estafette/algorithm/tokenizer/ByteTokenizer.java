package org.estafette.algorithm.tokenizer;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;

/**
 * Treats each UTF-8 byte as a token. The zero byte, which does not occur in text, ends a document.
 */
public final class ByteTokenizer implements Tokenizer {
  public static final int VOCABULARY = 256;

  public static final int END = 0;

  @Override
  public int vocabulary() {
    return VOCABULARY;
  }

  @Override
  public int[] encode(String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    int[] tokens = new int[bytes.length];
    for (int i = 0; i < tokens.length; i++) {
      tokens[i] = Byte.toUnsignedInt(bytes[i]);
    }
    return tokens;
  }

  @Override
  public String decode(int... tokens) {
    byte[] bytes = new byte[tokens.length];
    int length = 0;
    for (int token : tokens) {
      if (token != END) {
        bytes[length++] = (byte) token;
      }
    }
    return new String(bytes, 0, length, StandardCharsets.UTF_8);
  }

  @Override
  public int[] beginning() {
    return new int[0];
  }

  @Override
  public OptionalInt end() {
    return OptionalInt.of(END);
  }

  @Override
  public Set<Integer> stops() {
    return Set.of(END);
  }

  @Override
  public Map<String, byte[]> files() {
    return ByteTokenizerFiles.create();
  }

  @Override
  public String toString() {
    return "bytes";
  }
}
