package org.estafette.format.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.estafette.algorithm.model.TextLimits;
import org.estafette.algorithm.tokenizer.ByteTokenizer;
import org.estafette.cache.UserCache;
import org.estafette.device.Device;
import org.estafette.device.Devices;
import org.estafette.format.gguf.GgufModel;
import org.estafette.format.gguf.GgufType;
import org.estafette.format.gguf.NeedsConverterException;
import org.estafette.kernel.WeightFormat;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.StoredWeights;
import org.estafette.memory.TensorSpec;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A model that the built-in engine cannot compute is described by its stored tensors. */
final class ListedModelTest {
  private static final String STORED = "language_model.model.";
  private static final String LAYERS = STORED + "layers.";
  private static final String MODULES = "model.language_model.layers.";
  private static final String TABLE = STORED + "embed_tokens.weight";

  @TempDir Path dir;
  private Path base;
  private ModelArchitecture form;

  @BeforeEach
  void write() throws IOException {
    System.setProperty(UserCache.VARIABLE, dir.resolve("cache").toString());
    base = TinyFolders.mixture(dir.resolve("base"));
    form = ModelFolder.open(base).form();
  }

  @AfterEach
  void forgetTheCache() {
    System.clearProperty(UserCache.VARIABLE);
  }

  private static List<String> hidden(ModelArchitecture form) {
    return form.layout().hidden().stream().map(h -> h.tensor().name()).toList();
  }

  @Test
  void onlyLinearLayersThatTheTextModelUsesShouldBeAdapted() {
    assertThat(form.whyNotBuiltIn()).hasValue("the built-in engine lacks the family mistral3");
    assertThat(List.of(form.vocabulary(), form.width(), form.layers(), form.positions()))
        .containsExactly(512, 32, 11, 99);
    assertThat(hidden(form))
        .hasSize(11 + 2)
        .startsWith(LAYERS + "0.self_attn.k_proj.weight")
        .contains(LAYERS + "1.self_attn.k_proj.weight")
        .endsWith(LAYERS + "9.self_attn.q_proj.weight", LAYERS + "10.self_attn.q_proj.weight");
    assertThat(form.moduleNames().apply(LAYERS + "0.self_attn.k_proj.lora_A.weight"))
        .isEqualTo(MODULES + "0.self_attn.k_proj.lora_A.weight");
    assertThat(form.layout().tensors())
        .extracting(TensorSpec::name)
        .contains("vision_tower.input_max", "mtp.layers.0.self_attn.q_proj.weight")
        .noneMatch(name -> name.endsWith("inv_freq"));
  }

  @Test
  void itsTextShouldBeAllThatANodeNeeds() {
    ModelArchitecture parsed = ModelArchitecture.parse(form.text());
    assertThat(parsed.layout()).isEqualTo(form.layout());
    assertThat(hidden(parsed)).isEqualTo(hidden(form));
    assertThat(parsed.text()).isEqualTo(form.text());
    assertThat(parsed.content("bfloat16").toString())
        .contains("vision_config", "[0, {__float__=Infinity}]")
        .doesNotContain("q_proj", "float32");
  }

  @Test
  void thousandsOfExpertsShouldTakeOneLine() {
    String config =
        """
        {"model_type":"qwen3_moe","estafette_tensors":{"model.embed_tokens.weight":[151936,2048],\
        "model.layers.{0-2,4,6-47}.mlp.experts.{0-127}.up_proj.weight":[768,2048],\
        "model.layers.{0-47}.self_attn.q_proj.weight":[4096,2048]}}\
        """;
    ModelArchitecture large = ModelArchitecture.parse(config);
    assertThat(large.layout().tensors()).hasSize(1 + 46 * 128 + 48);
    assertThat(large.text()).isEqualTo(config);
    assertThatThrownBy(() -> ModelArchitecture.parse(config.replace("0-127", "127-0")))
        .hasMessageContaining("expected ranges");
  }

  @Test
  void aShortTextShouldNotExpandWithoutBounds() {
    Map.of(
            "'" + "x".repeat(40_000) + "{0-9}': [1]", "40005 characters",
            "'" + "{1}.".repeat(400) + "': [1]", "400 ranges",
            "'" + "x".repeat(1900) + "{0-29999}': [1]", "50 MB of names",
            "'x{0-9}': [" + "1,".repeat(99) + "1]", "at most 8 sizes")
        .forEach((tensor, cause) -> {
          String config = "{'model_type': 'olmo3', 'estafette_tensors': {" + tensor + "}}";
          assertThatThrownBy(() -> ModelArchitecture.parse(config.replace('\'', '"')))
              .hasMessageContaining(cause);
        });
  }

  @Test
  void layersThatTransformersRenamesShouldHaveTheirNewNamesInAdapters() throws IOException {
    Path folder =
        TinyFolders.listed(
            dir.resolve("renamed"),
            "'model_type': 'sarvam_moe'",
            """
            'model.word_embeddings.weight': [512, 8],
            'model.layers.0.attention.dense.weight': [8, 8],
            'model.layers.0.attention.query_key_value.weight': [24, 8]\
            """);
    ModelArchitecture renamed = ModelFolder.open(folder).form();
    assertThat(hidden(renamed).stream().map(renamed.moduleNames()))
        .containsExactly("model.layers.0.self_attn.o_proj.weight");
  }

  @Test
  void aKnownFamilyWithAValueThatWeLackShouldBeListedButNotADamagedOne() throws IOException {
    Path llama = TinyFolders.model(dir.resolve("llama"), "");
    Files.writeString(llama.resolve("config.json"), TinyFolders.config("'hidden_act': 'relu'"));
    assertThat(ModelFolder.open(llama).form().whyNotBuiltIn().orElseThrow())
        .startsWith("the built-in engine lacks llama where hidden_act=\"relu\"");
    Files.writeString(llama.resolve("config.json"), TinyFolders.config("'hidden_size': 'wide'"));
    assertThatThrownBy(() -> ModelFolder.open(llama)).hasMessageContaining("an integer >= 1");
  }

  @Test
  void whatNeedsOurOwnModelShouldSayWhatToDo() {
    try (Device cpu = Devices.open("cpu")) {
      assertThatThrownBy(() -> form.create(cpu, TextLimits.ofOneText(4)))
          .hasMessageContainingAll("lacks the family mistral3", "--engine torch");
    }
    assertThatThrownBy(form::config).isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() ->
            GgufModel.of(ModelFolder.open(base), new ByteTokenizer(), GgufType.F16, false, false))
        .isInstanceOf(NeedsConverterException.class)
        .hasMessageContaining("mistral3");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          'model_type': 'a\\nb', 'architectures': ['BForCausalLM'] | the name of a family
          'model_type': 't5', 'is_encoder_decoder': true | t5 is an encoder-decoder
          'model_type': 'bert', 'architectures': ['BertForMaskedLM'] | names BertForMaskedLM
          'model_type': 'bert', 'architectures': ['BertModel'] | names BertModel
          'model_type': 'gemma3_text', 'use_bidirectional_attention': true | a causal language
          'model_type': 'own', 'auto_map': {'AutoConfig': 'a.B'} | has no trust_remote_code
          'model_type': 'qwen3_5', 'quantization_config': {'quant_method': 'fp8'} | for fp8
          'model_type': 'llama', 'quantization_config': {'load_in_4bit': true} | quantized from
          'model_type': 'qwen3', 'quantization': {'bits': 4} | quantized from
          """)
  void whatNoEngineCanTrainShouldBeRefusedFromItsConfiguration(String config, String cause) {
    String json = ("{" + config + "}").replace('\'', '"');
    assertThatThrownBy(() -> ModelArchitecture.whyNotBuiltIn(ConfigJson.parse(json)))
        .hasMessageContaining(cause);
  }

  @Test
  void codeThatTransformersHasNoNeedOfShouldNotCount() {
    String json = "{\"model_type\": \"nemotron_h\", \"auto_map\": {\"AutoConfig\": \"a.B\"}}";
    assertThat(ModelArchitecture.whyNotBuiltIn(ConfigJson.parse(json))).isPresent();
  }

  @Test
  void expertsShouldBeRoundedButNotRoutersOrSmallTensors() throws IOException {
    Float32Vector values = ModelFolder.open(base).parameters();
    values.set(form.layout().get("vision_tower.input_max").offset(), Float.POSITIVE_INFINITY);
    TinyFolders.write(
        base.resolve("model.safetensors"), form.layout(), values, UnaryOperator.identity());
    StoredWeights weights =
        BaseWeights.unmerged(ModelFolder.open(base)).open(Optional.of(WeightFormat.Q4_0), _ -> {});
    assertThat(
            List.of(
                "0.self_attn.q_proj.weight",
                "0.mlp.experts.2.up_proj.weight",
                "1.mlp.experts.down_proj"))
        .allMatch(name -> weights.get(LAYERS + name).format() == WeightFormat.Q4_0);
    assertThat(
            List.of(
                "0.self_attn.k_proj.weight",
                "0.mlp.gate.weight",
                "0.conv1d.weight",
                "1.mlp.experts.down_proj_bias"))
        .allMatch(name -> weights.get(LAYERS + name).format() == WeightFormat.FLOAT32);
    assertThat(weights.get(TABLE).format()).isEqualTo(WeightFormat.Q8_0);
    Float32Vector bound = Float32Vector.allocate(1);
    weights.get("vision_tower.input_max").widenInto(bound);
    assertThat(bound.get(0)).isInfinite();
  }

  @Test
  void aCopyOfATiedTableShouldBeLeftOutUnlessItDiffers() throws IOException {
    Path folder =
        TinyFolders.listed(
            dir.resolve("tied"),
            "'model_type': 'olmo3', 'tie_word_embeddings': true",
            "'lm_head.weight': [512, 8], 'model.embed_tokens.weight': [512, 8],"
                + " 'model.layers.0.mlp.up_proj.weight': [8, 8]");
    ModelArchitecture own = ModelFolder.open(folder).form();
    assertThat(own.content()).containsEntry("tie_word_embeddings", false);
    Layout layout = own.layout();
    TinyFolders.write(
        folder.resolve("model.safetensors"),
        layout,
        Float32Vector.allocate(layout.length()),
        UnaryOperator.identity());
    assertThat(ModelFolder.open(folder).form().layout().tensors())
        .extracting(TensorSpec::name)
        .containsExactly(TinyFolders.TABLE, "model.layers.0.mlp.up_proj.weight");
  }

  private ModelFolder adapter(String target, String module, int outputs, int inputs)
      throws IOException {
    return ModelFolder.open(
        TinyFolders.adapter(
            dir.resolve("adapter"),
            "'target_modules': ['" + target + "']",
            Map.of(
                module + ".lora_A.weight", new int[] {2, inputs},
                module + ".lora_B.weight", new int[] {outputs, 2})));
  }

  /** What the adapter adds to the last weight of a tensor. */
  private double change(ModelFolder adapter, String tensor, String original) throws IOException {
    TensorSpec merged = adapter.form().layout().get(tensor);
    long last = merged.size() - 1;
    return adapter.parameters().get(merged.offset() + last)
        - ModelFolder.open(base).parameters().get(form.layout().get(original).offset() + last);
  }

  @Test
  void adaptersOfPeftShouldBeMergedWhereverTheyAre() throws IOException {
    double added = 6 / 2.0 * 2 * 0.25 * 0.25;
    String vision = "vision_tower.layers.0.self_attn.q_proj";
    assertThat(
            change(
                adapter("q_proj", "model." + vision, 512, 128),
                vision + ".weight",
                vision + ".weight"))
        .isCloseTo(added, within(1e-6));
    ModelFolder head = adapter("lm_head", "lm_head", 512, 32);
    assertThat(change(head, TinyFolders.HEAD, TABLE)).isCloseTo(added, within(1e-6));
    assertThat(change(head, TABLE, TABLE)).isZero();
    assertThat(head.form().content()).containsEntry("tie_word_embeddings", false);
  }

  @Test
  void anAdapterOfAnExpertShouldNotBeContinued() throws IOException {
    adapter("q_proj", MODULES + "3.self_attn.q_proj", 32, 32).adapters().checkTrainable();
    StoredAdapter expert =
        adapter("up_proj", MODULES + "0.mlp.experts.1.up_proj", 32, 32).adapters();
    assertThatThrownBy(expert::checkTrainable)
        .hasMessageContainingAll("experts.1.up_proj", "checkpoint export");
  }
}
