package org.estafette.training.feature.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import java.util.SplittableRandom;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.model.Core;
import org.estafette.algorithm.model.CoreSize;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.model.TextLimits;
import org.estafette.algorithm.train.core.Cores;
import org.estafette.device.Device;
import org.estafette.device.DeviceArena;
import org.estafette.device.Devices;
import org.estafette.format.model.ModelArchitecture;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.TensorSpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The cores of the families of language models. */
class CoreArchitectureTest {
  private static final TextLimits LIMITS = TextLimits.of(1, 8);
  private static final CoreSize SIZE = new CoreSize(0.25, 2);

  private static ModelArchitecture architecture(String type, String more) {
    return ModelArchitecture.parse(
        "{\"model_type\": \""
            + type
            + "\", \"vocab_size\": 32, \"hidden_size\": 16, \"num_hidden_layers\": 3,"
            + " \"num_attention_heads\": 2, \"num_key_value_heads\": 2, \"head_dim\": 8,"
            + " \"intermediate_size\": 40, \"n_inner\": 40, \"max_position_embeddings\": 16"
            + more
            + "}");
  }

  /** Mohtashami et al. define the core as the full model with all other parameters at 0. */
  @ParameterizedTest
  @ValueSource(strings = {"gpt2", "llama", "qwen2", "qwen3", "phi3", "olmo2", "gemma3_text"})
  void aCoreShouldComputeWhatTheMaskedModelDoes(String type) {
    ModelArchitecture form = architecture(type, "");
    SplittableRandom random = new SplittableRandom(1);
    Float32Vector x = Float32Vector.allocate(form.layout().length());
    for (TensorSpec tensor : form.layout().tensors()) {
      for (long i = 0; i < tensor.size(); i++) {
        x.set(tensor.offset() + i, 0.4 * random.nextGaussian());
      }
    }
    try (Device device = Devices.open("cpu");
        Model full = form.create(device, LIMITS);
        Model trained = Cores.of(full, SIZE);
        Model exported = CoreArchitecture.of(form, SIZE).create(device, LIMITS)) {
      Core core = Cores.slices(full, SIZE);
      Float32Vector part = core.cutFrom(x);
      Float32Vector masked = Float32Vector.allocate(x.length());
      core.scatter(part, masked);

      double loss = loss(device, trained, part);

      assertThat(loss).isCloseTo(loss(device, full, masked), within(1e-5));
      assertThat(loss).isNotCloseTo(loss(device, full, x), within(1e-3));
      assertThat(loss(device, exported, part)).isEqualTo(loss);
    }
  }

  private static double loss(Device device, Model model, Float32Vector x) {
    Batch.Tokens batch = Batch.Tokens.of(1, 8);
    for (int i = 0; i < 8; i++) {
      batch.inputs()[i] = 3 * i;
      batch.targets()[i] = 3 * i + 3;
    }
    try (DeviceArena arena = device.allocate("parameters", x.length())) {
      device.upload(x, arena.all());
      return model.loss(batch, arena.all());
    }
  }

  @Test
  void listsWithAnEntryForEachLayerShouldBeShortened() {
    String lists =
        ", \"no_rope_layers\": [1, 0, 1],"
            + " \"layer_types\": [\"full_attention\", \"full_attention\", \"full_attention\"]";

    assertThat(CoreArchitecture.of(architecture("smollm3", lists), SIZE).content())
        .containsEntry("num_hidden_layers", 2)
        .containsEntry("intermediate_size", 10)
        .containsEntry("no_rope_layers", List.of(1, 0))
        .containsEntry("layer_types", List.of("full_attention", "full_attention"));
  }
}
