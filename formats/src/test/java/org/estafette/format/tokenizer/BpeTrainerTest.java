package org.estafette.format.tokenizer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.algorithm.tokenizer.Tokenizers;
import org.junit.jupiter.api.Test;

class BpeTrainerTest {
  /** The paper's example, with the word boundary marked at the start instead of the end. */
  @Test
  void shouldMergeTheMostFrequentPairFirst() throws IOException {
    WordCounts words = new WordCounts();
    words.add(" low".repeat(5) + " lower".repeat(2) + " newest".repeat(6) + " widest".repeat(3));
    JsonNode json = new ObjectMapper().readTree(BpeTrainer.train(words, 400).get("tokenizer.json"));
    List<String> merges = new ArrayList<>();
    json.path("model").path("merges").forEach(merge -> merges.add(merge.asText()));
    assertThat(merges).startsWith("e s", "es t", "Ġ l", "o w", "Ġl ow", "Ġ n", "e w", "Ġn ew");
    assertThat(merges).doesNotContain("Ġ Ġ");
  }

  @Test
  void shouldTrainALosslessTokenizer() {
    WordCounts words = new WordCounts();
    words.add("Once upon a time, there was a time. ".repeat(20));
    Tokenizer tokenizer = Tokenizers.of(BpeTrainer.train(words, 300));
    assertThat(tokenizer.vocabulary()).isLessThanOrEqualTo(300);
    assertThat(tokenizer.encode(" time")).hasSize(1);
    String other = "naïve 日本 😀\n\n\tÿ";
    assertThat(tokenizer.decode(tokenizer.encode(other))).isEqualTo(other);
    assertThat(tokenizer.end()).hasValue(tokenizer.vocabulary() - 1);
    assertThat(tokenizer.beginning()).isEmpty();
  }

  @Test
  void shouldBeDeterministic() {
    Map<String, byte[]> one = trained("b a", "c b a");
    Map<String, byte[]> other = trained("c b a", "b a");
    assertThat(new String(one.get("tokenizer.json"), UTF_8))
        .isEqualTo(new String(other.get("tokenizer.json"), UTF_8));
  }

  @Test
  void shouldRefuseAVocabularyWithoutRoomForBytes() {
    assertThatThrownBy(() -> BpeTrainer.train(new WordCounts(), 257))
        .hasMessageContaining("size=257 (expected more than 257");
  }

  private static Map<String, byte[]> trained(String... texts) {
    WordCounts words = new WordCounts();
    for (String text : texts) {
      words.add(text.repeat(9));
    }
    return BpeTrainer.train(words, 280);
  }
}
