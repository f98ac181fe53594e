package org.estafette.algorithm.tokenizer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;

class ByteTokenizerTest {
  private static final String TEXT = "naïve 日本 😀.";

  private final Tokenizer tokenizer = Tokenizers.of(Map.of());

  @Test
  void withoutFilesEachByteIsAToken() {
    assertThat(tokenizer.encode("aé")).containsExactly('a', 0xC3, 0xA9);
    assertThat(tokenizer.decode(tokenizer.encode(TEXT))).isEqualTo(TEXT);
    assertThat(tokenizer.vocabulary()).isEqualTo(256);
  }

  @Test
  void theEndTokenDecodesToNothing() {
    assertThat(tokenizer.decode('a', tokenizer.end().orElseThrow(), 'b')).isEqualTo("ab");
  }

  @Test
  void aStreamShowsWholeCharactersOnly() {
    TokenStream stream = new TokenStream(tokenizer, tokenizer.encode("é, so "));
    StringBuilder all = new StringBuilder();
    for (int token : tokenizer.encode(TEXT)) {
      String added = stream.next(token);
      assertThat(added).doesNotContain("\uFFFD");
      assertThat(added.codePointCount(0, added.length())).isLessThanOrEqualTo(1);
      all.append(added);
    }
    assertThat(all).hasToString(TEXT);
    assertThat(stream.end()).isEmpty();
  }

  @Test
  void aStreamFlushesAnIncompleteCharacterAtItsEnd() {
    TokenStream stream = new TokenStream(tokenizer);
    assertThat(stream.next(0xC3)).isEmpty();
    assertThat(stream.end()).isEqualTo("\uFFFD");
    assertThat(stream.end()).isEmpty();
  }

  @Test
  void filesOfAnUnknownFormatAreRefusedByName() {
    assertThatThrownBy(() -> Tokenizers.of(Map.of("other.bin", new byte[0])))
        .hasMessageContaining("other.bin")
        .hasMessageContaining("bytes");
  }
}
