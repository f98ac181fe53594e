package org.estafette.format.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import org.estafette.algorithm.model.llama.LlamaConfig;
import org.estafette.algorithm.model.llama.Rotary;
import org.estafette.cache.UserCache;
import org.estafette.format.ModelFileException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ModelFolderTest {
  @Test
  void aFetchedAdapterShouldNotChooseItsBase(@TempDir Path cache) throws IOException {
    Path base = TinyFolders.model(cache.resolve("files/base"), "");
    Path adapter =
        TinyFolders.adapter(
            base.resolveSibling("a"), "'target_modules': ['q_proj']", TinyFolders.queries(2, 0, 1));
    assertThat(ModelFolder.open(adapter).adapters()).isNotNull();
    System.setProperty(UserCache.VARIABLE, cache.toString());
    try {
      assertThatThrownBy(() -> ModelFolder.open(adapter)).hasMessageContaining("--base DIR");
      assertThat(ModelFolder.open(adapter, base).adapters()).isNotNull();
    } finally {
      System.clearProperty(UserCache.VARIABLE);
    }
  }

  @Test
  void shouldRefuseAdaptersThatNameNoBaseModel(@TempDir Path folder) throws IOException {
    Files.writeString(
        folder.resolve(AdapterConfig.NAME),
        "{\"base_model_name_or_path\": null, \"target_modules\": [\"q_proj\"]}");
    assertThatThrownBy(() -> ModelFolder.open(folder))
        .isInstanceOf(ModelFileException.class)
        .hasMessageContaining("base_model_name_or_path=null (expected the folder");
  }

  @Test
  void aHeadWithValuesOfItsOwnShouldNotBeTied(@TempDir Path folder) throws IOException {
    TinyFolders.model(folder, "'tie_word_embeddings': true");
    assertThat(ModelFolder.open(folder).form().isTied()).isTrue();
    TinyFolders.weights(folder, "", UnaryOperator.identity(), 0);
    assertThat(ModelFolder.open(folder).form().content())
        .containsEntry("tie_word_embeddings", false);
  }

  @Test
  void aTiedModelMayKeepItsTableUnderTheNameOfTheHead(@TempDir Path folder) throws IOException {
    String tied = "'tie_word_embeddings': true";
    double usual = ModelFolder.open(TinyFolders.model(folder, tied)).parameters().get(1);
    TinyFolders.weights(folder, tied, name -> name.replace(TinyFolders.TABLE, TinyFolders.HEAD), 0);
    assertThat(ModelFolder.open(folder).parameters().get(1)).isEqualTo(usual);
  }

  @Test
  void ropeScalingShouldReplaceRopeParametersAndMayHoldTheBase() {
    String scaling = "'rope_scaling': {'type': 'linear', 'factor': 3, 'rope_theta': 90}";
    assertThat(
            llama("'rope_theta': 7, 'rope_parameters': {'rope_theta': 500}, " + scaling).rotary())
        .isEqualTo(new Rotary(90, new Rotary.Linear(3)));
  }

  @Test
  void mistralShouldFollowItsLayerTypes() {
    String mistral = "'model_type': 'mistral', 'num_key_value_heads': 2, 'sliding_window': 5";
    assertThat(llama(mistral).windows()).containsExactly(5, 5);
    assertThat(
            llama(mistral + ", 'layer_types': ['full_attention', 'sliding_attention']").windows())
        .containsExactly(LlamaConfig.ALL, 5);
  }

  private static LlamaConfig llama(String more) {
    return LlamaReader.of(new ConfigJson(ConfigJson.parse(TinyFolders.config(more)))).read();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'is_causal': false",
        "'per_layer_config': {'0': {'rms_norm_eps': 1}}",
        "'transformers_weights': 'other.safetensors'",
        "'layer_types': ['chunked_attention', 'full_attention']",
        "'rope_parameters': {'full_attention': {'rope_theta': 5}}",
      })
  void shouldRefuseAKeyThatWouldChangeTheResult(String entry) {
    assertThatThrownBy(() -> ModelArchitecture.parse(TinyFolders.config(entry)))
        .hasMessageContaining(entry.substring(1, entry.indexOf('\'', 1)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"model.safetensors", "config.json", "tokenizer.json", "tokenizer_config.json"})
  void shouldNameAGitLfsPointer(String name, @TempDir Path folder) throws IOException {
    Files.writeString(
        TinyFolders.model(folder, "").resolve(name),
        "version https://git-lfs.github.com/spec/v1\noid sha256:" + "0".repeat(64) + "\nsize 9\n");
    assertThatThrownBy(() -> ModelFolder.open(folder).tokenizer())
        .hasMessageContaining(name + " is a Git LFS pointer");
  }
}
