package org.estafette.format.tokenizer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.estafette.algorithm.tokenizer.ByteTokenizer;
import org.estafette.algorithm.tokenizer.TokenStream;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.algorithm.tokenizer.Tokenizers;
import org.estafette.format.Reading;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A folder's settings change tokens and text as they do in transformers. */
class TokenizerFolderTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String CLEAN_UP =
      """
      {"clean_up_tokenization_spaces": true,
       "clean_up_tokenization_spaces_for_bpe_even_though_it_will_corrupt_output": ON}
      """;

  @TempDir Path folder;

  static Stream<Named<JsonNode>> settings() throws IOException {
    return JSON.readTree(HuggingFaceTokenizerTest.resources("settings.json").toFile())
        .valueStream()
        .map(one -> Named.of(one.get("name").asText(), one));
  }

  @ParameterizedTest
  @MethodSource("settings")
  void shouldGiveTheTokensOfTransformersAlsoFromItsSavedFiles(JsonNode one) throws IOException {
    copy(one.get("from").asText());
    for (Map.Entry<String, JsonNode> file : one.get("files").properties()) {
      JSON.writeValue(folder.resolve(file.getKey()).toFile(), file.getValue());
    }
    Tokenizer opened = TokenizerFolder.open(folder);
    for (Tokenizer tokenizer : List.of(opened, Tokenizers.of(opened.files()))) {
      int[] text = tokenizer.encode(one.get("text").asText());
      int[] tokens =
          IntStream.concat(IntStream.of(tokenizer.beginning()), IntStream.of(text)).toArray();
      assertThat(tokens).isEqualTo(JSON.convertValue(one.get("ids"), int[].class));
      assertThat(tokenizer.end()).hasValue(one.get("eos").asInt());
      assertThat(HuggingFaceTokenizerTest.streamed(tokenizer, tokens))
          .isEqualTo(one.get("decoded").asText());
    }
  }

  /** Otherwise transformers would choose the class by the model that it is saved with. */
  @Test
  void aBareFileShouldBeSavedWithAClassThatFollowsIt() throws IOException {
    Tokenizer bare =
        TokenizerFolder.open(HuggingFaceTokenizerTest.resources("stories260K/tokenizer.json"));
    assertThat(new String(bare.files().get("tokenizer_config.json"), StandardCharsets.UTF_8))
        .contains("PreTrainedTokenizerFast");
  }

  /** Its published files name Qwen2's class, which transformers replaces by one of its own. */
  @Test
  void qwen35ShouldKeepCombiningMarksInTheirWord() throws IOException {
    // The bytes of "x" and of a combining acute accent, as a byte-level BPE spells them.
    Files.writeString(
        folder.resolve("tokenizer.json"),
        """
        {"added_tokens": [], "pre_tokenizer": {"type": "ByteLevel"}, "model": {"type": "BPE",
         "vocab": {"x": 0, "\u00cc": 1, "\u0123": 2, "x\u00cc": 3}, "merges": [["x", "\u00cc"]]}}\
        """);
    Files.writeString(
        folder.resolve("tokenizer_config.json"), "{\"tokenizer_class\": \"Qwen2Tokenizer\"}");
    assertThat(TokenizerFolder.open(folder).encode("x\u0301")).containsExactly(0, 1, 2);
    Files.writeString(
        folder.resolve("config.json"), "{\"model_type\": \"qwen3_5\", \"limit\": Infinity}");
    Tokenizer opened = TokenizerFolder.open(folder);
    assertThat(opened.encode("x\u0301")).containsExactly(3, 2);
    assertThat(Tokenizers.of(opened.files()).encode("x\u0301")).containsExactly(3, 2);
    assertThat(TokenizerFolder.open(folder, Set.of(Reading.NAMED_TOKENIZER)).encode("x\u0301"))
        .containsExactly(0, 1, 2);
  }

  @Test
  void aSettingThatIsNotFollowedShouldBeRefusedByName() throws IOException {
    assertThatThrownBy(() -> stories("{\"split_special_tokens\": true}"))
        .hasMessageContaining("split_special_tokens");
  }

  @Test
  void theFilesOfAByteModelShouldOpenAsBytesAndGiveBytesInTheLibrary() throws IOException {
    Tokenizer bytes = new ByteTokenizer();
    for (Map.Entry<String, byte[]> file : bytes.files().entrySet()) {
      Files.write(folder.resolve(file.getKey()), file.getValue());
    }
    assertThat(TokenizerFolder.open(folder)).isInstanceOf(ByteTokenizer.class);
    assertThat(TokenizerFolder.open(folder, Set.of(Reading.LITERAL_TOKENIZER)))
        .isInstanceOf(ByteTokenizer.class);
    Tokenizer library = HuggingFaceTokenizer.of(bytes.files());
    String text = new String(IntStream.range(0, 0x900).toArray(), 0, 0x900) + " 😀 <0x00>\0";
    assertThat(library.encode(text)).isEqualTo(bytes.encode(text));
    assertThat(library.decode(bytes.encode(text))).isEqualTo(bytes.decode(bytes.encode(text)));
    assertThat(library.end()).isEqualTo(bytes.end());
    assertThat(library.vocabulary()).isEqualTo(bytes.vocabulary());
  }

  /** Random tokens have runs of valid and invalid bytes, special tokens and lone spaces. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void streamedTextShouldEqualTheDecodedWhole(boolean cleansUp) throws IOException {
    Tokenizer tokenizer = stories(CLEAN_UP.replace("ON", String.valueOf(cleansUp)));
    String[] pieces = {" ", "'", " '", "s", "earch", " n", "'t", " .", "\n", "日", "</s>", " the"};
    for (int seed = 0; seed < 200; seed++) {
      Random random = new Random(seed);
      int[] tokens =
          random
              .ints(12, 0, pieces.length)
              .flatMap(i -> IntStream.of(tokenizer.continued(pieces[i])))
              .filter(token -> random.nextInt(10) > 0)
              .toArray();
      assertThat(HuggingFaceTokenizerTest.streamed(tokenizer, tokens))
          .as("seed " + seed)
          .isEqualTo(tokenizer.decode(tokens));
    }
  }

  @Test
  void aStreamShouldContinueItsPromptAndNotWaitWithoutNeed() throws IOException {
    Tokenizer tokenizer = stories("{}");
    for (String prompt : List.of("日本語 日本語", "a" + "</s>".repeat(9), "a\n")) {
      int[] before = tokenizer.encode(prompt);
      int[] all = tokenizer.encode(prompt + " the the");
      TokenStream stream = new TokenStream(tokenizer, before);
      StringBuilder text = new StringBuilder(tokenizer.decode(before));
      Arrays.stream(all, before.length, all.length).forEach(t -> text.append(stream.next(t)));
      assertThat(text).hasToString(tokenizer.decode(all));
    }
  }

  private Tokenizer stories(String config) throws IOException {
    copy("stories260K");
    Files.writeString(folder.resolve("tokenizer_config.json"), config);
    return TokenizerFolder.open(folder);
  }

  private void copy(String name) throws IOException {
    try (Stream<Path> files = Files.list(HuggingFaceTokenizerTest.resources(name))) {
      for (Path file : files.toList()) {
        Files.copy(file, folder.resolve(file.getFileName().toString()));
      }
    }
  }
}
