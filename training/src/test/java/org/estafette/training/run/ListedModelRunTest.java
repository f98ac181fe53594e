package org.estafette.training.run;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigUtil;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import org.estafette.algorithm.data.Dataset;
import org.estafette.cache.UserCache;
import org.estafette.device.Device;
import org.estafette.device.Devices;
import org.estafette.format.model.AdapterConfig;
import org.estafette.format.model.ModelFolder;
import org.estafette.format.model.TinyFolders;
import org.estafette.kernel.WeightFormat;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Footprint.Place;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.RunConfig;
import org.estafette.training.model.ConfiguredModel;
import org.estafette.training.model.SavedModel;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A run knows all but the arithmetic of a model that the built-in engine cannot compute. */
final class ListedModelRunTest {
  private static final String QUERIES = "language_model.model.layers.0.self_attn.q_proj";

  @TempDir Path dir;
  private final Device cpu = Devices.open("cpu");
  private Path folder;
  private Dataset data;

  @BeforeEach
  void write() throws IOException {
    System.setProperty(UserCache.VARIABLE, dir.resolve("cache").toString());
    folder = TinyFolders.mixture(dir.resolve("base"));
    String tokenizer = ConfigUtil.quoteString(folder.toString());
    try (RunParts parts = TinyRuns.parts(TinyRuns.text(dir), "data.tokenizer", tokenizer)) {
      data = parts.dataset();
    }
  }

  @AfterEach
  void close() {
    System.clearProperty(UserCache.VARIABLE);
    cpu.close();
  }

  private ConfiguredModel model(Map<String, String> more) throws IOException {
    Map<String, String> settings = new LinkedHashMap<>(more);
    settings.put("model.kind", "pretrained");
    settings.put("model.init", ConfigUtil.quoteString(folder.toString()));
    settings.put(
        "model.pretrained.config", ConfigUtil.quoteString(ModelFolder.open(folder).form().text()));
    RunConfig config = ConfigReader.read(null, settings);
    return new ConfiguredModel(config, config.model(), data, cpu, _ -> {});
  }

  @Test
  void adaptersShouldComeFromTheSeedAndHaveTheNamesOfPeft() throws IOException {
    try (ConfiguredModel model = model(Map.of("model.lora.rank", "2", "model.base", "q8_0"))) {
      assertThat(model.spec().whyNotBuiltIn()).isPresent();
      assertThat(model.spec().decoder()).isFalse();
      assertThat(model.describe()).startsWith("mistral3 from ").endsWith("1,408 in adapters");
      Float32Vector initial = model.initialParameters();
      assertThat(initial.get(model.layout().get(QUERIES + ".lora_A.weight").offset())).isNotZero();
      assertThat(initial.get(model.layout().get(QUERIES + ".lora_B.weight").offset())).isZero();

      SavedModel saved = model.saved();
      String module = "model.language_model.layers.0.self_attn.q_proj";
      assertThat(saved.names().apply(QUERIES + ".lora_A.weight"))
          .isEqualTo("base_model.model." + module + ".lora_A.weight");
      assertThat(new String(saved.files().get(AdapterConfig.NAME), StandardCharsets.UTF_8))
          .contains('"' + module + '"');

      assertThat(model.baseFootprint(cpu).bytes(Place.HOST)).isZero();
      assertThat(model.openedBase().get(QUERIES + ".weight").format()).isEqualTo(WeightFormat.Q8_0);
      assertThat(model.openedBase(WeightFormat.Q4_0).bytes())
          .isLessThan(model.openedBase().bytes());
    }
  }

  @Test
  void allWeightsShouldBeSavedAsAWholeModelUnderTheirStoredNames() throws IOException {
    try (ConfiguredModel model = model(Map.of())) {
      assertThat(
              model
                  .initialParameters()
                  .segment()
                  .mismatch(ModelFolder.open(folder).parameters().segment()))
          .isNegative();
      SavedModel saved = model.saved();
      assertThat(saved.names().apply("vision_tower.input_max")).isEqualTo("vision_tower.input_max");
      assertThat(saved.config()).containsKeys("vision_config", "text_config");
      assertThat(new String(saved.files().get("generation_config.json"), StandardCharsets.UTF_8))
          .contains("eos_token_id");
    }
  }
}
