package org.estafette.format.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.algorithm.tokenizer.Tokenizers;
import org.estafette.format.tokenizer.BpeTrainer;
import org.estafette.format.tokenizer.ChatTokenizer;
import org.estafette.format.tokenizer.PortableTokenizer;
import org.estafette.format.tokenizer.WordCounts;
import org.junit.jupiter.api.Test;

final class TransformersFilesTest {
  private static final String GENERATION = "generation_config.json";
  private static final String SETTINGS = "tokenizer_config.json";
  private static final int END = 269;
  private static final Map<String, Object> SHAPE =
      Map.of("model_type", "llama", "bos_token_id", 1, "eos_token_id", 2);

  /** A byte-level BPE with these further files, whose JSON has single quotes. */
  private static Tokenizer words(String... namesAndTexts) {
    WordCounts words = new WordCounts();
    words.add("In 2024 Bolt found 120 balls in the garden.\n".repeat(9));
    Map<String, byte[]> files = new TreeMap<>(BpeTrainer.train(words, END + 1));
    for (int i = 0; i < namesAndTexts.length; i += 2) {
      files.put(namesAndTexts[i], bytes(namesAndTexts[i + 1]));
    }
    return Tokenizers.of(files);
  }

  private static byte[] bytes(String json) {
    return json.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
  }

  private static JsonNode json(TransformersFiles saved, String file) throws IOException {
    return new ObjectMapper().readTree(saved.files().get(file));
  }

  private static JsonNode json(String text) throws IOException {
    return new ObjectMapper().readTree(bytes(text));
  }

  @Test
  void theNumbersOfAnotherTokenizerShouldBeReplacedAlsoInAStoredCheckpoint() throws IOException {
    Tokenizer stored = words(GENERATION, "{'bos_token_id': 1, 'eos_token_id': 2, 'top_k': 7}");
    TransformersFiles saved = TransformersFiles.of(SHAPE, stored);
    assertThat(saved.config())
        .containsEntry("bos_token_id", END)
        .containsEntry("eos_token_id", END);
    assertThat(json(saved, GENERATION))
        .isEqualTo(json("{'bos_token_id': 269, 'eos_token_id': 269, 'top_k': 7}"));
    assertThat(TransformersFiles.withStops(SHAPE, stored).stops()).containsOnly(END);
  }

  @Test
  void anOrdinaryStopTokenBesideTheEosTokenShouldStay() {
    Tokenizer own = words(GENERATION, "{'eos_token_id': [269, 10]}");
    assertThat(TransformersFiles.of(SHAPE, own).files().get(GENERATION))
        .isEqualTo(own.files().get(GENERATION));
  }

  @Test
  void theEosTokenOfTheTokenizerShouldStopAModelWhoseFilesNameAnother() throws IOException {
    Tokenizer own = words(SETTINGS, "{'eos_token': '<|im_end|>'}");
    byte[] inherited = bytes("{'eos_token_id': 269, 'temperature': 0.6}");
    assertThat(json(TransformersFiles.of(SHAPE, own, inherited, false), GENERATION))
        .isEqualTo(json("{'eos_token_id': [269, 270], 'temperature': 0.6}"));
  }

  @Test
  void noFileShouldNameCodeOrAPathOrAFormerTemplate() throws IOException {
    Map<String, Object> config =
        Map.of(
            "model_type",
            "llama",
            "auto_map",
            Map.of("AutoConfig", "mine.Config"),
            "_name_or_path",
            "/data/private",
            "text_config",
            Map.of("_name_or_path", "/data/private"));
    Tokenizer own =
        words(
            SETTINGS,
            "{'tokenizer_class': 'Mine', 'auto_map': {}, 'name_or_path': '/data/private',"
                + " 'chat_template': 'former'}",
            "chat_template.jinja",
            "{{ messages }}");
    TransformersFiles saved = TransformersFiles.of(config, own);
    assertThat(saved.config()).isEqualTo(Map.of("model_type", "llama", "text_config", Map.of()));
    assertThat(json(saved, SETTINGS))
        .isEqualTo(
            json(
                "{'tokenizer_class': 'PreTrainedTokenizerFast',"
                    + " 'model_input_names': ['input_ids', 'attention_mask']}"));
  }

  @Test
  void aTemplateForToolsThatCannotBeReadShouldFailOnlyChatsWithTools() {
    Tokenizer own =
        words(
            "chat_template.jinja",
            "Hello",
            "additional_chat_templates/tool_use.jinja",
            "{% call %}");
    ChatTokenizer chats = new ChatTokenizer(own, "", LocalDate.EPOCH);
    assertThat(chats.render(List.of(), Map.of()).text()).isEqualTo("Hello");
    assertThatThrownBy(() -> chats.render(List.of(), Map.of("tools", List.of())))
        .hasMessageContaining("tool_use");
    assertThat(TransformersFiles.of(SHAPE, own).files())
        .containsKeys(GENERATION, "additional_chat_templates/tool_use.jinja");
  }

  @Test
  void aTokenizerShouldKeepItsTokensBesideATypeThatFollowsItsFile() {
    Tokenizer plain = words();
    Tokenizer ofQwen = words(SETTINGS, "{'tokenizer_class': 'Qwen2Tokenizer'}");
    assertThat(ofQwen.encode("In 2024")).isNotEqualTo(plain.encode("In 2024"));
    Map<String, byte[]> files =
        TransformersFiles.of(Map.of("model_type", "mistral"), ofQwen).files();
    assertThat(new String(files.get(SETTINGS), StandardCharsets.UTF_8)).doesNotContain("Qwen2");
    assertThat(Tokenizers.of(files).encode("In 2024")).isEqualTo(ofQwen.encode("In 2024"));
    assertThat(List.of("llama", "qwen2"))
        .map(type -> PortableTokenizer.keepsTokensBeside(plain, type))
        .containsExactly(true, false);
  }
}
