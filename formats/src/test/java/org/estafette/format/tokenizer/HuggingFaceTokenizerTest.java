package org.estafette.format.tokenizer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.estafette.algorithm.tokenizer.TokenStream;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.algorithm.tokenizer.Tokenizers;
import org.estafette.format.Reading;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HuggingFaceTokenizerTest {
  private static final ObjectMapper JSON = new ObjectMapper();

  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"gpt2", "mistral", "stories260K"})
  void shouldAgreeWithPublishedEncodings(String name) throws IOException {
    // They are SentencePiece's, which transformers' own class for Llama departs from.
    Tokenizer tokenizer = TokenizerFolder.open(resources(name), Set.of(Reading.LITERAL_TOKENIZER));
    for (JsonNode example : vectors(name)) {
      String text = example.get("text").asText();
      int[] tokens = JSON.convertValue(example.get("ids"), int[].class);
      int[] own =
          IntStream.concat(
                  IntStream.of(tokenizer.beginning()), IntStream.of(tokenizer.encode(text)))
              .toArray();
      assertThat(own).as(text).isEqualTo(tokens);
      assertThat(tokenizer.decode(tokens)).isEqualTo(text);
      assertThat(streamed(tokenizer, tokens)).isEqualTo(text);
    }
  }

  @Test
  void shouldTidyUpSpacesIfTheFolderAsksForIt() throws IOException {
    Map<String, byte[]> files = new TreeMap<>(open("gpt2").files());
    files.put(
        "tokenizer_config.json",
        bytes(
            "{\"clean_up_tokenization_spaces\": true,"
                + " \"clean_up_tokenization_spaces_for_bpe_even_though_it_will_corrupt_output\":"
                + " true}"));
    Tokenizer tokenizer = Tokenizers.of(files);
    for (JsonNode example : vectors("gpt2")) {
      int[] tokens = JSON.convertValue(example.get("ids"), int[].class);
      assertThat(tokenizer.decode(tokens)).isEqualTo(example.get("decoded").asText());
      assertThat(streamed(tokenizer, tokens)).isEqualTo(example.get("decoded").asText());
    }
  }

  /** It remembers words, so each text is encoded twice. */
  @ParameterizedTest
  @ValueSource(strings = {"gpt2", "mistral", "stories260K"})
  void shouldEncodeLongTextsAsTheLibraryDoes(String name) throws IOException {
    HuggingFaceTokenizer tokenizer = (HuggingFaceTokenizer) open(name);
    assertThat(tokenizer.words()).isNotNull();
    StringBuilder text = new StringBuilder();
    for (JsonNode example : vectors(name)) {
      String part = example.get("text").asText();
      text.append(part).append(" ").append(part).append("</s> \n<|endoftext|>  and ").append(part);
    }
    int[] expected =
        NativeTokenizer.of(new String(TokenizerPipeline.of(tokenizer.files()), UTF_8))
            .encode(text.toString(), false);
    assertThat(tokenizer.encode(text.toString())).isEqualTo(expected);
    assertThat(tokenizer.encode(text.toString())).isEqualTo(expected);
  }

  @Test
  void shouldFindTheBosAndEosTokens() throws IOException {
    Tokenizer llama = open("stories260K");
    assertThat(llama.beginning()).containsExactly(1);
    assertThat(llama.end()).as("although add_eos_token is false").hasValue(2);
    assertThat(llama.stops()).containsExactly(2);
    Tokenizer gpt2 = open("gpt2");
    assertThat(gpt2.beginning()).isEmpty();
    assertThat(gpt2.end()).hasValue(50256);
    assertThat(gpt2.vocabulary()).isEqualTo(50257);
    assertThat(gpt2.encode("a<|endoftext|>")).containsExactly(64, 50256);
  }

  @Test
  void shouldFollowTheFoldersOwnSettings() throws IOException {
    Map<String, byte[]> files = new TreeMap<>(open("stories260K").files());
    files.put("tokenizer_config.json", bytes("{\"eos_token\": {\"content\": \"<unk>\"}}"));
    files.remove("special_tokens_map.json");
    files.put("generation_config.json", bytes("{\"eos_token_id\": [2, 7]}"));
    Tokenizer tokenizer = Tokenizers.of(files);
    assertThat(tokenizer.end()).hasValue(0);
    assertThat(tokenizer.stops()).containsExactlyInAnyOrder(0, 2, 7);
  }

  @Test
  void shouldEncodeAContinuationWithoutAStartMarker() throws IOException {
    Tokenizer tokenizer = open("mistral");
    String text = "grabbed\ngrabbed";
    assertThat(
            IntStream.concat(
                IntStream.of(tokenizer.encode("grabbed\n")),
                IntStream.of(tokenizer.continued("grabbed"))))
        .containsExactly(IntStream.of(tokenizer.encode(text)).boxed().toArray(Integer[]::new));
  }

  @Test
  void shouldTolerateALoneSurrogate() throws IOException {
    Tokenizer tokenizer = open("gpt2");
    assertThat(tokenizer.decode(tokenizer.encode("How \ud83d are 😀"))).isEqualTo("How � are 😀");
  }

  @Test
  void shouldSayWhatToDoWithFilesThatItCannotRead() throws IOException {
    Files.writeString(folder.resolve("tokenizer.model"), "sentencepiece");
    assertThatThrownBy(() -> TokenizerFolder.open(folder))
        .hasMessageContaining("only tokenizer.model")
        .hasMessageContaining("save_pretrained");
    Path json = Files.writeString(folder.resolve("tokenizer.json"), "{\"model\": {\"vocab\": 1");
    assertThatThrownBy(() -> TokenizerFolder.open(json))
        .hasMessageContaining("tokenizer.json is damaged");
    Files.writeString(json, "{\"model\": {\"type\": \"New\", \"vocab\": {\"a\": 0}}}");
    assertThatThrownBy(() -> TokenizerFolder.open(folder))
        .hasMessageContaining("tokenizer.json cannot be used");
    assertThatThrownBy(() -> TokenizerFolder.open(folder.resolve("nowhere")))
        .hasMessageContaining("no such file");
  }

  static String streamed(Tokenizer tokenizer, int[] tokens) {
    TokenStream stream = new TokenStream(tokenizer);
    StringBuilder text = new StringBuilder();
    for (int token : tokens) {
      text.append(stream.next(token));
    }
    return text.append(stream.end()).toString();
  }

  private static Tokenizer open(String name) throws IOException {
    return TokenizerFolder.open(resources(name));
  }

  private static JsonNode vectors(String name) throws IOException {
    JsonNode file = JSON.readTree(resources(name).resolve("vectors.json").toFile());
    return file.has("cases") ? file.get("cases") : file.get("encodings");
  }

  static Path resources(String name) {
    return Path.of(System.getProperty("estafette.root"), "formats/src/test/resources/tokenizers")
        .resolve(name);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }
}
