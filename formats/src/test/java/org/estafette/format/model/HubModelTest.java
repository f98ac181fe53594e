package org.estafette.format.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.estafette.format.hub.LocalHub;
import org.estafette.format.tokenizer.TokenizerFolder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which files of a name are fetched, and when none are. */
final class HubModelTest {
  private static final Path NAME = Path.of("org/tiny");

  @TempDir Path dir;
  private LocalHub hub;
  private Path model;

  @BeforeEach
  void start() throws IOException {
    hub = new LocalHub(true);
    hub.use(dir.resolve("home"));
    model = TinyFolders.model(dir.resolve("model"), "");
    Files.writeString(model.resolve("pytorch_model.bin"), "a pickle");
    Files.writeString(model.resolve("consolidated.safetensors"), "another copy");
  }

  @AfterEach
  void stop() {
    hub.close();
  }

  private void shard(String file) throws IOException {
    Files.move(model.resolve("model.safetensors"), model.resolve("part-1.safetensors"));
    Files.writeString(
        model.resolve("model.safetensors.index.json"),
        "{\"weight_map\": {\"" + TinyFolders.TABLE + "\": \"" + file + "\"}}");
  }

  private void assertRefused(String message) throws IOException {
    hub.publish("org/tiny", "main", model);
    assertThatThrownBy(() -> ModelFolder.open(NAME)).hasMessageContaining(message);
    assertThat(hub.downloads()).allMatch(file -> file.endsWith(".json"));
  }

  @Test
  void tokenizerShouldFetchNoWeightsAndAModelOnlyThoseOfItsIndex() throws IOException {
    shard("part-1.safetensors");
    String commit = hub.publish("org/tiny", "main", model);
    assertThat(TokenizerFolder.open(NAME).vocabulary()).isEqualTo(512);
    assertThat(hub.downloads())
        .containsExactly("config.json", "tokenizer_config.json", "tokenizer.json");
    assertThat(ModelFolder.open(NAME).location()).isEqualTo("org/tiny@" + commit);
    assertThat(hub.downloads())
        .containsExactly("model.safetensors.index.json", "part-1.safetensors");
  }

  @Test
  void whatCannotBeReadShouldBeRefusedBeforeAnyWeights() throws IOException {
    shard("../part-1.safetensors");
    assertRefused("../part-1.safetensors (expected a file in the same folder)");
    Files.delete(model.resolve("model.safetensors.index.json"));
    assertRefused("has no model.safetensors, only a pickle");
    TinyFolders.weights(model, "", name -> name, 0);
    Files.writeString(model.resolve("config.json"), TinyFolders.config("'model_type': 'bert'"));
    assertRefused("bert");
    Files.delete(model.resolve("config.json"));
    assertRefused("org/tiny has no config.json");
    Files.writeString(model.resolve("tiny-Q4_K_M.gguf"), "GGUF");
    assertRefused("only GGUF files (expected a model in the format of transformers); take the");
    Files.writeString(
        model.resolve("config.json"),
        TinyFolders.config(
            "'model_type': 'gpt_oss', 'quantization_config': {'quant_method': 'mxfp4'}"));
    assertRefused("take a copy in bfloat16");
  }

  @Test
  void aMultimodalModelOfAnotherFamilyShouldComeWithItsProcessor() throws IOException {
    Path mixture = TinyFolders.mixture(dir.resolve("mixture"));
    Files.writeString(mixture.resolve("processor_config.json"), "{}");
    hub.publish("org/tiny", "main", mixture);
    ModelFolder folder = ModelFolder.open(NAME);
    assertThat(folder.form().whyNotBuiltIn()).isPresent();
    assertThat(ProcessorFiles.in(folder.path())).containsOnlyKeys("processor_config.json");
  }

  @Test
  void adapterShouldGetItsBaseAtItsRevisionUnlessAFolderIsGiven() throws IOException {
    String first = hub.publish("org/tiny", "v1", model);
    TinyFolders.weights(model, "", name -> name, 1);
    hub.publish("org/tiny", "main", model);
    Path adapter = adapter("own", "'org/tiny', 'revision': 'v1'");
    assertThat(ModelFolder.open(adapter, model).tokenizerLocation()).isEqualTo(model.toString());
    assertThat(hub.downloads()).isEmpty();
    hub.publish("org/adapter", "main", adapter);
    assertThat(ModelFolder.open(Path.of("org/adapter")).tokenizerLocation())
        .isEqualTo("org/tiny@" + first);

    hub.publish("org/circle", "main", adapter("circle", "'org/circle', 'revision': null"));
    assertThatThrownBy(() -> ModelFolder.open(Path.of("org/circle")))
        .hasMessageContainingAll("org/circle is an adapter", "--base");
    Path orphan = adapter("orphan", "'org/gone'");
    assertThatThrownBy(() -> ModelFolder.open(orphan))
        .hasMessageContainingAll("org/gone: there is no such folder", "--base");
  }

  private Path adapter(String folder, String base) throws IOException {
    return TinyFolders.adapter(
        dir.resolve(folder),
        "'target_modules': ['q_proj'], 'base_model_name_or_path': " + base,
        TinyFolders.queries(2, 0, 1));
  }
}
