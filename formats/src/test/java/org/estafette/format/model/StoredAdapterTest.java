package org.estafette.format.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;
import static org.estafette.format.model.TinyFolders.HEAD;
import static org.estafette.format.model.TinyFolders.TABLE;
import static org.estafette.format.model.TinyFolders.queries;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.estafette.algorithm.model.FrozenBase;
import org.estafette.algorithm.model.Sampling;
import org.estafette.algorithm.model.TextLimits;
import org.estafette.algorithm.model.lora.FrozenModels;
import org.estafette.algorithm.model.lora.LoraLayout;
import org.estafette.algorithm.model.lora.LoraModel;
import org.estafette.device.Device;
import org.estafette.device.DeviceArena;
import org.estafette.device.DeviceVector;
import org.estafette.device.Devices;
import org.estafette.format.ModelFileException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Every part of a PEFT adapter is applied, or refused by name. */
class StoredAdapterTest {
  private static final String QUERIES = "'target_modules': ['q_proj']";

  @TempDir Path dir;

  @BeforeEach
  void writeBase() throws IOException {
    TinyFolders.model(dir.resolve("base"), "'tie_word_embeddings': true");
  }

  private ModelFolder adapter(String config, Map<String, int[]> tensors) throws IOException {
    return ModelFolder.open(TinyFolders.adapter(dir.resolve("adapter"), config, tensors));
  }

  private static double first(ModelFolder model, String tensor) throws IOException {
    return model.parameters().get(model.form().layout().get(tensor).offset());
  }

  private double original(String tensor) throws IOException {
    return first(ModelFolder.open(dir.resolve("base")), tensor);
  }

  private static int[] sample(
      ModelFolder model, BaseWeights weights, @Nullable StoredAdapter beside) throws IOException {
    LoraLayout layout =
        beside == null
            ? new LoraLayout(model.form().layout(), List.of(), List.of(), List.of())
            : beside.layout();
    long length = layout.adapters().length();
    try (Device cpu = Devices.open("cpu");
        FrozenBase base = new FrozenBase(cpu, weights.asStored());
        LoraModel adapted =
            FrozenModels.adapted(
                cpu, model.form().create(cpu, TextLimits.ofOneText(16)), layout, base);
        DeviceArena arena = cpu.allocate("adapters", length)) {
      DeviceVector x = arena.all().slice(0, length);
      if (beside != null) {
        cpu.upload(beside.parameters(layout.adapters()), x);
      }
      return adapted
          .generator(x)
          .generate(new int[] {1, 7}, 8, new Sampling(1, 0, 1), Set.of(), _ -> {});
    }
  }

  /** As {@code generate} uses it, and as a run does that merges it first. */
  private static void assertSameWhenMapped(ModelFolder model) throws IOException {
    BaseWeights merged = BaseWeights.merged(model, model.form().layout(), Set.of());
    assertThat(merged.asStored().widen().segment().mismatch(model.parameters().segment()))
        .isNegative();
    assertThat(sample(model, BaseWeights.unmerged(model), model.adapters()))
        .isEqualTo(sample(model, merged, null));
  }

  /** Each element of B·A is rank/16. */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '"',
      textBlock =
          """
          'target_modules': ['q_proj'], 'alpha_pattern': {'0.self_attn.q_proj': 16}; 2; 1; 0.375
          'target_modules': ['q_proj'], 'rank_pattern': {'proj': 7, '._proj': 4}; 4; 0.375; 0.375
          'target_modules': ['q_proj'], 'r': 4, 'use_rslora': true; 4; 0.75; 0.75
          'target_modules': '.*[.]1[.].*(q|x)_proj'; 2; 0; 0.375
          'target_modules': ['q_proj'], 'layers_to_transform': 0; 2; 0.375; 0
          'target_modules': ['q_proj'], 'layers_to_transform': [1], 'layers_pattern': 'layers'; 2; 0; 0.375
          'target_modules': 'all-linear', 'exclude_modules': '.*[^q]_proj'; 2; 0.375; 0.375
          'target_modules': ['q_proj'], 'new_key': null, 'other': false, 'third': {}; 2; 0.375; 0.375
          """)
  void shouldAddWhatPeftAdds(String config, int rank, double layer0, double layer1)
      throws IOException {
    int[] layers = layer0 == 0 ? new int[] {1} : layer1 == 0 ? new int[] {0} : new int[] {0, 1};
    // Under this key a target without tensors is refused, so the targets must match exactly.
    ModelFolder adapted = adapter(config + ", 'init_lora_weights': false", queries(rank, layers));
    double[] expected = {layer0, layer1};
    for (int layer = 0; layer < 2; layer++) {
      String name = "model.layers." + layer + ".self_attn.q_proj.weight";
      assertThat(first(adapted, name) - original(name)).isCloseTo(expected[layer], within(1e-6));
    }
  }

  @Test
  void anAdaptedHeadShouldLeaveTheTokenTableOfATiedModelAlone() throws IOException {
    ModelFolder adapted =
        adapter(
            "'target_modules': ['lm_head']",
            Map.of(
                "lm_head.lora_A.weight",
                new int[] {2, 8},
                "lm_head.lora_B.weight",
                new int[] {512, 2}));
    assertThat(first(adapted, TABLE)).isEqualTo(original(TABLE));
    assertThat(first(adapted, HEAD) - original(TABLE)).isCloseTo(0.375, within(1e-6));
    assertThat(adapted.form().content()).containsEntry("tie_word_embeddings", false);
    assertSameWhenMapped(adapted);
  }

  @Test
  void trainedRowsShouldReplaceThoseOfTheBaseWhichStaysTied() throws IOException {
    Map<String, int[]> tensors = queries(2, 0, 1);
    tensors.put("model.embed_tokens.token_adapter.trainable_tokens_delta", new int[] {2, 8});
    ModelFolder adapted = adapter(QUERIES + ", 'trainable_token_indices': [7, 0]", tensors);
    assertThat(first(adapted, TABLE)).isEqualTo(0.25);
    assertThat(adapted.form().isTied()).isTrue();
    assertSameWhenMapped(adapted);
  }

  @Test
  void modulesToSaveShouldReplaceThoseOfTheBase() throws IOException {
    Map<String, int[]> tensors = queries(2, 0, 1);
    tensors.put(TABLE, new int[] {512, 8});
    ModelFolder adapted = adapter(QUERIES + ", 'modules_to_save': ['embed_tokens']", tensors);
    assertThat(first(adapted, TABLE)).isEqualTo(0.25);
    assertThat(first(adapted, HEAD)).isEqualTo(original(TABLE));
    assertSameWhenMapped(adapted);
  }

  @Test
  void frozenEmbeddingsWithMoreTokensShouldBeAppliedButNotTrainedOn() throws IOException {
    Map<String, int[]> tensors = queries(2, 0, 1);
    tensors.put(TABLE, new int[] {520, 8});
    tensors.put(HEAD, new int[] {520, 8});
    ModelFolder adapted = adapter(QUERIES, tensors);
    assertThat(adapted.form().vocabulary()).isEqualTo(520);
    assertSameWhenMapped(adapted);
    assertThat(first(adapted, TABLE)).isEqualTo(0.25);
    assertThatThrownBy(Objects.requireNonNull(adapted.adapters())::checkTrainable)
        .hasMessageContaining("the frozen tensor base_model.model.lm_head.weight differs");
  }

  @Test
  void shouldOpenAdaptersThatNameMoreTargetsThanTheyHold() throws IOException {
    ModelFolder adapted = adapter(QUERIES, queries(2, 1));
    String untouched = "model.layers.0.self_attn.q_proj.weight";
    assertThat(first(adapted, untouched)).isEqualTo(original(untouched));
    assertThat(Objects.requireNonNull(adapted.adapters()).config().text())
        .contains("[\"model.layers.1.self_attn.q_proj\"]");
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '"',
      textBlock =
          """
          'lora_bias': true; lora_bias=true
          'use_dora': true; use_dora=true
          'bias': 'all'; bias=
          'trainable_token_indices': [0]; no tensor base_model.model.model.embed_tokens.token_adapter
          'trainable_token_indices': [512]; numbers below 512
          'trainable_token_indices': [3, 3]; distinct numbers
          'trainable_token_indices': {'v_proj': [0]}; only the embeddings and the head
          'trainable_token_indices': [0], 'modules_to_save': ['embed_tokens']; saved in full
          'trainable_token_indices': [0], 'modules_to_save': ['lm_head']; a change to a tied head
          'init_lora_weights': 'pissa_niter_4'; init_lora_weights=
          'layer_replication': [[0, 2]]; layer_replication=
          'a_key_of_next_year': 3; a_key_of_next_year=3
          'task_type': 'SEQ_CLS'; task_type=
          'target_modules': '(q_proj'; a regular expression
          'target_modules': ['query']; at least one of the base model's matrices
          'modules_to_save': ['lm_head'], 'ensure_weight_tying': true; ensure_weight_tying=true
          'modules_to_save': ['norm']; no tensor base_model.model.model.norm.weight
          'layers_to_transform': [0]; no use for base_model.model.model.layers.1.self_attn.q_proj
          'r': 3; shape [2, 8] (expected F32, F16, BF16 or F64 of shape [3, 8])
          """)
  void shouldRefuseTheRestByName(String config, String message) {
    assertThatThrownBy(() -> adapter(QUERIES + ", " + config, queries(2, 0, 1)))
        .isInstanceOf(ModelFileException.class)
        .hasMessageContaining(message);
  }

  @Test
  void shouldRefuseAFolderWithBothAModelAndAnAdapter() throws IOException {
    Path both = TinyFolders.adapter(dir.resolve("base"), QUERIES, queries(2, 0, 1));
    assertThatThrownBy(() -> ModelFolder.open(both))
        .hasMessageContaining("has both a model's weights and adapter_config.json");
  }

  @Test
  void shouldUseTheTokenizerOfItsBaseOrBeRefused() throws IOException {
    ModelFolder adapted = adapter(QUERIES, queries(2, 0, 1));
    assertThat(adapted.tokenizer().vocabulary()).isEqualTo(512);
    Files.delete(dir.resolve("base/tokenizer.json"));
    assertThatThrownBy(adapted::tokenizer).hasMessageContaining("base has no tokenizer");
  }
}
