package org.estafette.format.gguf;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.estafette.algorithm.model.KeyValueCache;
import org.estafette.algorithm.model.LanguageModel;
import org.estafette.algorithm.model.TextLimits;
import org.estafette.algorithm.tokenizer.ChatMessage;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.device.Device;
import org.estafette.device.DeviceArena;
import org.estafette.device.Devices;
import org.estafette.format.model.ModelFolder;
import org.estafette.format.tokenizer.BpeTrainer;
import org.estafette.format.tokenizer.WordCounts;
import org.estafette.memory.Float32Vector;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Holds exported files against llama.cpp, which {@code dev/peers} installs. */
@Tag("acceptance")
class LlamaCppTest {
  private static final List<String> TEXTS =
      List.of(
          "Once upon a time, there was a little girl.",
          "I'M sure it's 1234567.89, WE'LL see: camelCaseWord/path/\n/x",
          "two  spaces,                     many\tand\ttabs \n\n\r\n  indented   ",
          "naïve Āboliņš 日本語 Привет 😀👩‍👩‍👧 ½ ٣٤ हिन्दी \u00a0\u2581\u0001 a\0b",
          "def f(x):\n    return {'a': x**2}  # <b>&amp;</b>");

  private static final String YARN =
      "'rope_scaling': {'rope_type': 'yarn', 'factor': 4, 'original_max_position_embeddings': 32";

  @TempDir Path dir = Path.of("");

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'model_type': 'gpt2', 'n_inner': 96",
        "'model_type': 'gpt2', 'tie_word_embeddings': false",
        "'attention_bias': true, 'mlp_bias': true, 'head_dim': 8, 'rms_norm_eps': 0.01,"
            + " 'rope_scaling': {'type': 'linear', 'factor': 3}",
        "'tie_word_embeddings': true, 'rope_theta': 500, 'rope_scaling': {'rope_type': 'llama3',"
            + " 'factor': 8, 'low_freq_factor': 1, 'high_freq_factor': 4,"
            + " 'original_max_position_embeddings': 32}",
        YARN + ", 'beta_fast': 2, 'attention_factor': 1.3, 'truncate': false}",
        "'model_type': 'mistral', 'sliding_window': 48",
        "'model_type': 'qwen2', " + YARN + "}",
        "'model_type': 'qwen3', 'head_dim': 32, 'tie_word_embeddings': true",
        "'model_type': 'gemma3_text', 'head_dim': 32, 'query_pre_attn_scalar': 20,"
            + " 'num_hidden_layers': 6, 'sliding_window': 8, 'rope_local_base_freq': 100,"
            + " 'rope_scaling': {'rope_type': 'linear', 'factor': 8}",
        "'model_type': 'gemma3_text', 'head_dim': 16, 'sliding_window': 8,"
            + " 'layer_types': ['sliding_attention', 'full_attention']",
        "'model_type': 'smollm3', 'num_hidden_layers': 4",
        "'model_type': 'phi3', 'partial_rotary_factor': 0.5, 'original_max_position_embeddings':"
            + " 64, 'rope_scaling': {'type': 'longrope', 'short_factor': [1, 2, 3, 4],"
            + " 'long_factor': [5, 6, 7, 8]}",
        "'model_type': 'granite', 'embedding_multiplier': 3, 'residual_multiplier': 0.4,"
            + " 'attention_multiplier': 0.1, 'logits_scaling': 2",
        "'model_type': 'olmo2', 'tie_word_embeddings': true",
      })
  void everyFamilyShouldHaveOurLogProbabilities(String config) throws Exception {
    assertThat(difference(Samples.model(dir, config), GgufType.F16)).isLessThan(0.02);
  }

  /** With these types llama.cpp rounds the activations too, to 8 bits. */
  @ParameterizedTest
  @CsvSource({"F32, 0.01", "BF16, 0.15", "Q8_0, 0.3", "Q4_0, 0.3"})
  void everyTypeShouldLoad(GgufType type, double tolerance) throws Exception {
    assertThat(difference(Samples.model(dir, "'intermediate_size': 80"), type))
        .isLessThan(tolerance);
  }

  @Test
  void bytesShouldBeTokensAndZeroShouldStop() throws Exception {
    try (LlamaServer server = serve(Samples.model(dir, ""))) {
      assertSameTokens(server, "a\0b");
      assertThat(server.stopsAt(0)).isTrue();
      assertThat(server.stopsAt(11)).isFalse();
    }
  }

  @Test
  void aTrainedTokenizerShouldKeepItsTemplateAndStopTokens() throws Exception {
    Samples.tokenizer(Samples.model(dir, withRows(512)), trained());
    Samples.set(
        dir.resolve("tokenizer_config.json"),
        "'additional_special_tokens': ['<|im_start|>', '<|im_end|>', '<halt>']");
    Files.writeString(dir.resolve("chat_template.jinja"), Samples.CHATML);
    int halt = ModelFolder.open(dir).tokenizer().encode("<halt>")[0];
    Samples.set(dir.resolve("generation_config.json"), "'eos_token_id': [" + halt + "]");
    List<ChatMessage> chat =
        List.of(new ChatMessage("system", "Be brief."), new ChatMessage("user", "Why?"));
    String prompt = ModelFolder.open(dir).tokenizer().chat(chat).orElseThrow();
    try (LlamaServer server = serve(dir)) {
      assertThat(server.prompt(chat)).isEqualTo(prompt);
      assertSameTokens(server, prompt, " a <|endoftext|> b<halt>");
      assertThat(server.stopsAt(halt)).isTrue();
    }
  }

  @Test
  void gpt2sTokenizerShouldGiveTheSameTokens() throws Exception {
    Samples.tokenizer(Samples.model(dir, withRows(50_304)), Samples.tokenizer("gpt2"));
    try (LlamaServer server = serve(dir)) {
      assertSameTokens(server, " a <|endoftext|>b");
    }
  }

  /** As in SmolLM2, Llama 3, OLMo 2, Qwen2, Qwen3.5, Mistral Nemo and Phi-4-mini. */
  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '`',
      textBlock =
          """
          false; digits
          true; (?i:'s|'t|'re|'ve|'m|'ll|'d)|[^\\r\\n\\p{L}\\p{N}]?\\p{L}+|\\p{N}{1,3}| ?[^\\s\\p{L}\\p{N}]+[\\r\\n]*|\\s*[\\r\\n]+|\\s+(?!\\S)|\\s+
          false; (?i:'s|'t|'re|'ve|'m|'ll|'d)|[^\\r\\n\\p{L}\\p{N}]?\\p{L}+|\\p{N}{1,3}| ?[^\\s\\p{L}\\p{N}]+[\\r\\n]*|\\s*[\\r\\n]+|\\s+(?!\\S)|\\s+
          false; (?i:'s|'t|'re|'ve|'m|'ll|'d)|[^\\r\\n\\p{L}\\p{N}]?\\p{L}+|\\p{N}| ?[^\\s\\p{L}\\p{N}]+[\\r\\n]*|\\s*[\\r\\n]+|\\s+(?!\\S)|\\s+
          false; (?i:'s|'t|'re|'ve|'m|'ll|'d)|[^\\r\\n\\p{L}\\p{N}]?[\\p{L}\\p{M}]+|\\p{N}| ?[^\\s\\p{L}\\p{M}\\p{N}]+[\\r\\n]*|\\s*[\\r\\n]+|\\s+(?!\\S)|\\s+
          true; [^\\r\\n\\p{L}\\p{N}]?[\\p{Lu}\\p{Lt}\\p{Lm}\\p{Lo}\\p{M}]*[\\p{Ll}\\p{Lm}\\p{Lo}\\p{M}]+|[^\\r\\n\\p{L}\\p{N}]?[\\p{Lu}\\p{Lt}\\p{Lm}\\p{Lo}\\p{M}]+[\\p{Ll}\\p{Lm}\\p{Lo}\\p{M}]*|\\p{N}| ?[^\\s\\p{L}\\p{N}]+[\\r\\n/]*|\\s*[\\r\\n]+|\\s+(?!\\S)|\\s+
          false; [^\\r\\n\\p{L}\\p{N}]?[\\p{Lu}\\p{Lt}\\p{Lm}\\p{Lo}\\p{M}]*[\\p{Ll}\\p{Lm}\\p{Lo}\\p{M}]+(?i:'s|'t|'re|'ve|'m|'ll|'d)?|[^\\r\\n\\p{L}\\p{N}]?[\\p{Lu}\\p{Lt}\\p{Lm}\\p{Lo}\\p{M}]+[\\p{Ll}\\p{Lm}\\p{Lo}\\p{M}]*(?i:'s|'t|'re|'ve|'m|'ll|'d)?|\\p{N}{1,3}| ?[^\\s\\p{L}\\p{N}]+[\\r\\n/]*|\\s*[\\r\\n]+|\\s+(?!\\S)|\\s+
          """)
  void everyRuleForWordsShouldGiveTheSameTokens(boolean ignoreMerges, String pattern)
      throws Exception {
    Samples.tokenizer(Samples.model(dir, withRows(512)), trained());
    boolean digits = pattern.equals("digits");
    ObjectNode first =
        Samples.json(
            digits
                ? "{'type': 'Digits', 'individual_digits': true}"
                : "{'type': 'Split', 'behavior': 'Isolated', 'invert': false}");
    if (!digits) {
      first.putObject("pattern").put("Regex", pattern);
    }
    Samples.edit(
        dir.resolve("tokenizer.json"),
        json -> {
          ObjectNode bytes = json.withObjectProperty("pre_tokenizer").put("use_regex", digits);
          ObjectNode sequence = json.putObject("pre_tokenizer").put("type", "Sequence");
          sequence.putArray("pretokenizers").add(first).add(bytes);
          // A word that no merge makes.
          ObjectNode model = json.withObjectProperty("model").put("ignore_merges", ignoreMerges);
          model.withObjectProperty("vocab").put("Ġunmerged", model.get("vocab").size());
        });
    try (LlamaServer server = serve(dir)) {
      assertSameTokens(server, " an unmerged word<|endoftext|>");
    }
  }

  @Test
  void sentencePieceShouldGiveTheSameTokens() throws Exception {
    Samples.model(dir, withRows(32_000) + ", 'model_type': 'mistral'");
    try (LlamaServer server = serve(Samples.tokenizer(dir, Samples.tokenizer("mistral")))) {
      assertSameTokens(server, " leading", "[INST] a [/INST]b</s>c </s> d");
      assertThat(server.stopsAt(2)).isTrue();
    }
  }

  @Test
  void gemmasKindOfSentencePieceShouldGiveTheSameTokens() throws Exception {
    Samples.tokenizer(Samples.model(dir, withRows(520)), Samples.tokenizer("stories260K"));
    Samples.set(dir.resolve("tokenizer_config.json"), "'tokenizer_class': 'GemmaTokenizer'");
    Samples.set(
        dir.resolve("tokenizer.json"),
        "'normalizer': {'type': 'Replace', 'pattern': {'String': ' '}, 'content': '▁'},"
            + " 'pre_tokenizer': {'type': 'Split', 'pattern': {'String': ' '},"
            + " 'behavior': 'MergedWithPrevious', 'invert': false}");
    Samples.set(
        dir.resolve("tokenizer_config.json"),
        "'added_tokens_decoder': {'512': {'content': '<b>', 'normalized': false},"
            + " '513': {'content': '\\n\\n', 'normalized': false}}");
    try (LlamaServer server = serve(dir)) {
      assertSameTokens(server, " leading", "a</s>b </s> c");
    }
  }

  @Test
  void phisSpecialTokensShouldSwallowTheSpaceAfterThem() throws Exception {
    Samples.tokenizer(Samples.model(dir, withRows(520)), Samples.tokenizer("stories260K"));
    Samples.set(
        dir.resolve("tokenizer_config.json"),
        "'added_tokens_decoder': {'2': {'content': '</s>', 'rstrip': true, 'normalized': false},"
            + " '512': {'content': '<|endoftext|>', 'special': true},"
            + " '513': {'content': '<|user|>', 'special': true, 'rstrip': true}}");
    try (LlamaServer server = serve(dir)) {
      assertSameTokens(server, "<|user|>\nHi<|endoftext|>\nthere");
    }
  }

  private static String withRows(int rows) {
    return "'num_hidden_layers': 1, 'vocab_size': " + rows;
  }

  /** Its merges come from the texts, so that splitting them in another way gives other tokens. */
  private static Map<String, byte[]> trained() {
    WordCounts words = new WordCounts();
    words.add(String.join("\n", TEXTS).repeat(2));
    return BpeTrainer.train(words, 500);
  }

  private static LlamaServer serve(Path folder) throws IOException, InterruptedException {
    return new LlamaServer(Samples.export(folder, GgufType.F16));
  }

  private void assertSameTokens(LlamaServer server, String... more) throws Exception {
    Tokenizer ours = ModelFolder.open(dir).tokenizer();
    for (List<String> texts : List.of(TEXTS, List.of(more))) {
      for (String text : texts) {
        IntStream expected =
            IntStream.concat(IntStream.of(ours.beginning()), IntStream.of(ours.encode(text)));
        assertThat(server.tokens(text)).as(text).containsExactly(expected.toArray());
      }
    }
  }

  /** The largest difference in any token's log-probability, after a short and a long text. */
  private static double difference(Path path, GgufType type) throws Exception {
    ModelFolder folder = ModelFolder.open(path);
    double worst = 0;
    try (LlamaServer server = new LlamaServer(Samples.export(path, type))) {
      for (int length : new int[] {3, 40}) {
        int[] tokens = new Random(length).ints(length, 32, 127).toArray();
        double[] ours = logProbabilities(folder, tokens);
        double[] theirs = server.logProbabilities(tokens, ours.length, 'a');
        for (int v = 0; v < ours.length; v++) {
          worst = Math.max(worst, Math.abs(ours[v] - theirs[v]));
        }
      }
    }
    System.out.printf(Locale.ROOT, "%s differs by at most %.4f%n", type, worst);
    return worst;
  }

  private static double[] logProbabilities(ModelFolder folder, int[] tokens) throws IOException {
    Float32Vector parameters = folder.parameters();
    float[] logits = new float[folder.form().vocabulary()];
    try (Device device = Devices.open("cpu");
        LanguageModel model = folder.form().create(device, TextLimits.ofOneText(tokens.length));
        KeyValueCache cache = model.newCache();
        DeviceArena arena = device.allocate("test", parameters.length())) {
      device.upload(parameters, arena.all());
      model.logits(tokens, 0, tokens.length, arena.all(), cache, logits);
    }
    double total =
        Math.log(IntStream.range(0, logits.length).mapToDouble(v -> Math.exp(logits[v])).sum());
    return IntStream.range(0, logits.length).mapToDouble(v -> logits[v] - total).toArray();
  }
}
