package org.estafette.format.gguf;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.estafette.format.ModelFileException;
import org.estafette.format.model.ModelFolder;
import org.estafette.format.model.ModelTerms;
import org.estafette.format.tokenizer.BpeTrainer;
import org.estafette.format.tokenizer.WordCounts;
import org.estafette.memory.Float32Vector;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Refusals, cautions, types and the Modelfile. {@link LlamaCppTest} checks what is computed, and
 * acceptance/test_gguf.py what Ollama does.
 */
final class GgufModelTest {
  @TempDir Path dir = Path.of("");

  private GgufModel open() throws IOException {
    return Samples.open(dir, GgufType.F16);
  }

  /** A model whose tokenizer has the special tokens of ChatML. */
  private void chatModel(String template) throws IOException {
    WordCounts words = new WordCounts();
    words.add("Once upon a time, there was a little girl. ".repeat(2));
    Samples.tokenizer(Samples.model(dir, "'vocab_size': 300"), BpeTrainer.train(words, 270));
    Samples.set(
        dir.resolve("tokenizer_config.json"),
        "'additional_special_tokens': ['<|im_start|>', '<|im_end|>']");
    Files.writeString(dir.resolve("chat_template.jinja"), template);
    int end = ModelFolder.open(dir).tokenizer().encode("<|im_end|>")[0];
    Samples.set(dir.resolve("generation_config.json"), "'eos_token_id': [" + end + "]");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          qwen3   | 'head_dim': 16, 'attention_bias': true                    | has no biases
          olmo2   | 'head_dim': 8                                             | has no head_dim=8
          llama   | 'hidden_act': 'gelu_new'                                  | has no GELU activation
          qwen2   | 'rope_scaling': {'type': 'yarn', 'factor': 4, 'beta_fast': 2} | has no RoPE scaling
          smollm3 | 'no_rope_layers': [0, 1]                                  | rotates in block 0
          """)
  void whatLlamaCppWouldComputeOtherwiseShouldBeRefused(String type, String keys, String reason)
      throws IOException {
    Samples.model(dir, "'model_type': '" + type + "', " + keys);
    assertThatThrownBy(this::open)
        .isInstanceOf(ModelFileException.class)
        .hasMessageContainingAll(dir.toString(), type + " " + reason, "export it as a folder");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          'normalizer': {'type': 'Lowercase'}                                                       | normalizer
          'pre_tokenizer': {'type': 'ByteLevel', 'add_prefix_space': true, 'trim_offsets': true}    | pre_tokenizer
          """)
  void aTokenizerThatLlamaCppWouldNotFollowShouldBeRefused(String keys, String stage)
      throws IOException {
    chatModel(Samples.CHATML);
    Samples.set(dir.resolve("tokenizer.json"), keys);
    assertThatThrownBy(this::open).hasMessageContainingAll("has the " + stage, "other tokens");
  }

  @Test
  void aWeightThatTheTypeCannotStoreShouldBeRefused() throws IOException {
    ModelFolder folder = ModelFolder.open(Samples.model(dir, ""));
    Float32Vector values = folder.parameters();
    values.set(0, 1e5);
    Samples.weights(dir, folder.form().layout(), values);
    assertThatThrownBy(() -> Samples.export(dir, GgufType.F16))
        .hasMessageContainingAll("token_embd.weight", "choose bf16 or f32");
    Samples.export(dir, GgufType.BF16);
    values.set(0, Double.NaN);
    Samples.weights(dir, folder.form().layout(), values);
    assertThatThrownBy(() -> Samples.export(dir, GgufType.F32))
        .hasMessageContaining("export an earlier checkpoint");
  }

  @Test
  void aWindowThatLlamaCppIgnoresShouldEndTheContext() throws IOException {
    Samples.model(dir, "'model_type': 'mistral', 'sliding_window': 48");
    assertThat(open().cautions()).anyMatch(line -> line.contains("48 tokens in place of 128"));
    assertThat(GgufFile.read(Samples.export(dir, GgufType.F16)).metadata())
        .containsEntry("llama.context_length", 48);
  }

  @Test
  void eachTensorShouldGetATypeThatSuitsIt() throws IOException {
    Samples.model(dir, "'intermediate_size': 80");
    assertThat(Samples.open(dir, GgufType.Q4_0).cautions())
        .anyMatch(line -> line.contains("blk.0.ffn_down.weight, with 80, is in f16, like 1 more"));
    assertThat(GgufFile.read(Samples.export(dir, GgufType.Q4_0)).types())
        .containsEntry("blk.0.attn_q.weight", GgufType.Q4_0.tensorCode())
        .containsEntry("blk.0.ffn_down.weight", GgufType.F16.tensorCode())
        .containsEntry("output.weight", GgufType.Q8_0.tensorCode())
        .containsEntry("output_norm.weight", GgufType.F32.tensorCode());
  }

  private String modelfile() throws IOException {
    return open().modelfile("a.gguf", ModelTerms.of(dir));
  }

  private static String template(String name) throws IOException {
    String root = System.getProperty("estafette.root");
    return Files.readString(Path.of(root, "formats/src/test/resources/chats", name + ".jinja"));
  }

  @Test
  void theModelfileShouldRepeatTheTemplateAndTheStopTokens() throws IOException {
    chatModel(Samples.CHATML);
    assertThat(open().cautions()).isEmpty();
    assertThat(open().modelfile("my model.gguf", ModelTerms.NONE))
        .startsWith("FROM \"./my model.gguf\"\nTEMPLATE \"\"\"")
        .contains(
            "{{ if $.System }}<|im_start|>system\n{{ $.System }}<|im_end|>\n{{ else }}{{ end }}")
        .contains("{{ if eq $at \"start\" }}<|im_start|>assistant\n{{ .Content }}")
        .contains("<|im_end|>\n<|im_start|>tool\n{{ .Content }}")
        .contains("{{- if ne $at \"answer\" }}", "PARAMETER stop \"<|im_end|>\"\n")
        .doesNotContain(".Tool", ".Thinking");
    assertThatThrownBy(() -> open().modelfile("a\nSYSTEM b.gguf", ModelTerms.NONE))
        .hasMessageContaining("without quotes or line ends");
  }

  @Test
  void theModelfileShouldHaveToolsAndThinking() throws IOException {
    chatModel(template("qwen3"));
    assertThat(open().cautions()).isEmpty();
    assertThat(modelfile())
        .contains("<tools>\n{{ range $n, $tool := $.Tools }}", "{{ if .ToolCalls }}<tool_call>{{")
        .contains("{{ range .Messages }}<think>{{ .Thinking }}</think>{{ end }}")
        .contains("(not $.Think) }}<|im_end|>\n<|im_start|>assistant\n<think>\n\n</think>\n\n{{");
  }

  @Test
  void aSystemMessageInTheLastQuestionShouldStayThere() throws IOException {
    chatModel(
        "{% for m in messages if m.role != 'system' %}{% if m.role == 'user' %}[INST]"
            + "{% if loop.last and messages[0].role == 'system' %}{{ messages[0].content }}: "
            + "{% endif %}{{ m.content }}[/INST]{% else %}{{ m.content }}<|im_end|>{% endif %}"
            + "{% endfor %}");
    assertThat(modelfile())
        .contains("{{ if $last }}{{ if $.System }}<|im_end|>[INST]{{ $.System }}: ");
  }

  @Test
  void aTemplatesTextShouldStayTextInTheModelfile() throws IOException {
    String template = "{{ '\"\"\"\\nSYSTEM {' }}{{ '{ .Prompt \\n' }}" + Samples.CHATML;
    chatModel(template);
    String text = modelfile();
    assertThat(text.split("\"\"\"", -1)).hasSize(3);
    assertThat(text)
        .contains(
            "{{ \"\\u0022\" }}".repeat(3)
                + "\nSYSTEM "
                + "{{ \"\\u007b\" }}".repeat(2)
                + " .Prompt");
    assertThat(GgufFile.read(Samples.export(dir, GgufType.F16)).metadata())
        .containsEntry("tokenizer.chat_template", template);
  }

  @Test
  void whatWillNotWorkInOllamaShouldBeSaid() throws IOException {
    chatModel("{% for m in messages %}{{ loop.index }}. {{ m.content }}<|im_end|>{% endfor %}");
    assertThat(open().whyNotForOllama().orElseThrow()).contains("cannot be translated");
    assertThat(open().cautions()).isEmpty();
    chatModel("{% for tool in tools or [] %}{{ tool.function.name }}{% endfor %}" + Samples.CHATML);
    assertThat(open().whyNotForOllama()).isEmpty();
    assertThat(modelfile()).contains("TEMPLATE");
    assertThat(open().cautions()).singleElement().asString().contains("refuse requests with tools");
  }

  @Test
  void samplingAndTheLicenceShouldReachBothFiles() throws IOException {
    chatModel(Samples.CHATML);
    Samples.set(dir.resolve("generation_config.json"), "'temperature': 0.6, 'top_k': 20");
    Files.writeString(
        dir.resolve("README.md"),
        "---\r\n"
            + "license: other\r\n"
            + "license_name: 'mine'\r\n"
            + "base_model: /home/me/base\r\n"
            + "---\r\n"
            + "license: mit");
    Files.writeString(dir.resolve("LICENSE.txt"), "Share \"\"\"alike\"");
    assertThat(GgufFile.read(Samples.export(dir, GgufType.F16)).metadata())
        .containsEntry("general.sampling.temp", 0.6f)
        .containsEntry("general.sampling.top_k", 20)
        .containsEntry("general.license", "other")
        .containsEntry("general.license.name", "mine")
        .containsEntry("general.name", "my-phi 3")
        .doesNotContainKeys("general.sampling.top_p", "general.base_model.count");
    assertThat(modelfile())
        .contains("PARAMETER temperature 0.6\nPARAMETER top_k 20\nPARAMETER repeat_penalty 1\n")
        .endsWith("LICENSE \"\"\"\nShare '''alike\"\n\"\"\"\n");
    Samples.set(dir.resolve("generation_config.json"), "'do_sample': false");
    assertThat(modelfile()).contains("PARAMETER temperature 0\n");
  }

  @Test
  void anUnknownRuleForWordsShouldBeLeftToTheConverter() throws IOException {
    chatModel(Samples.CHATML);
    Samples.set(
        dir.resolve("tokenizer.json"),
        "'pre_tokenizer': {'type': 'Sequence', 'pretokenizers': [{'type': 'Punctuation',"
            + " 'behavior': 'Contiguous'}, {'type': 'ByteLevel', 'add_prefix_space': false,"
            + " 'trim_offsets': true}]}");
    assertThatThrownBy(this::open).isInstanceOf(NeedsConverterException.class);
  }

  @Test
  void anAddedTokenWithoutARowShouldBeLeftOutWithACaution() throws IOException {
    Samples.tokenizer(Samples.model(dir, "'vocab_size': 512"), Samples.tokenizer("stories260K"));
    Samples.set(
        dir.resolve("tokenizer_config.json"),
        "'added_tokens_decoder': {'512': {'content': '<extra>', 'special': false}}");
    assertThat(open().cautions()).anyMatch(line -> line.contains("no embedding for \"<extra>\""));
  }
}
