package org.estafette.format.tokenizer;

import java.util.Arrays;
import org.estafette.notice.Require;

/** Tries the native library of tokenizers, for the self-test. */
public final class TokenizerCheck {
  // With characters of two, three and four bytes, which must survive the way into the library.
  private static final String TEXT = "für 世界 😀";
  private static final int[] TOKENS = {3, 1, 2};
  private static final String DEFINITION =
      """
      {"pre_tokenizer": {"type": "WhitespaceSplit"},
       "model": {"type": "WordLevel", "unk_token": "?", "vocab": {"?": 0, "世界": 1, "😀": 2, "für": 3}}}
      """;

  private TokenizerCheck() {}

  /**
   * Loads the library, and encodes and decodes a text.
   *
   * @throws IllegalStateException if a result is wrong
   */
  public static void run() {
    NativeTokenizer tokenizer = NativeTokenizer.of(DEFINITION);
    int[] tokens = tokenizer.encode(TEXT, false);
    if (!Arrays.equals(tokens, TOKENS)) {
      throw new IllegalStateException(
          "tokens " + Arrays.toString(tokens) + " (expected " + Arrays.toString(TOKENS) + ")");
    }
    String text = tokenizer.decode(tokens);
    Require.state(text.equals(TEXT), "text %s (expected %s)", text, TEXT);
  }
}
