package org.estafette.training.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.estafette.algorithm.model.KeyValueCache;
import org.estafette.algorithm.model.LanguageModel;
import org.estafette.algorithm.model.TextLimits;
import org.estafette.device.Device;
import org.estafette.device.DeviceArena;
import org.estafette.device.Devices;
import org.estafette.format.model.ModelArchitecture;
import org.estafette.format.model.ModelFolder;
import org.estafette.format.model.PretrainedModelsTest;
import org.estafette.format.model.Transformers;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.TensorSpec;
import org.estafette.training.process.Python;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks exported folders with an independent numpy implementation, which must compute the same
 * logits.
 */
@Tag("acceptance")
class SavedFolderTest {
  private static final String LLAMA =
      "'vocab_size': 40, 'hidden_size': 24, 'intermediate_size': 36, 'num_hidden_layers': 3,"
          + " 'num_attention_heads': 4, 'num_key_value_heads': 2, 'max_position_embeddings': 64,"
          + " 'rms_norm_eps': 1e-05, 'rope_theta': 500.0, ";

  private final Device device = Devices.open("cpu");
  @TempDir Path folder;

  @ParameterizedTest(name = "{0} in {1}")
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "gpt2     | F32  | 'n_embd': 24, 'n_layer': 2, 'n_head': 3, 'n_inner': 40, 'n_positions':"
            + " 64, 'vocab_size': 40",
        "llama    | F32  | LLAMA 'tie_word_embeddings': true",
        "llama    | BF16 | LLAMA 'attention_bias': true, 'mlp_bias': true, 'head_dim': 10,"
            + " 'rope_scaling': {'rope_type': 'llama3', 'factor': 8.0, 'low_freq_factor': 1.0,"
            + " 'high_freq_factor': 4.0, 'original_max_position_embeddings': 16}",
        "llama    | F16  | LLAMA 'rope_scaling': {'type': 'linear', 'factor': 2.5}",
        "mistral  | BF16 | LLAMA 'sliding_window': 3",
        "qwen2    | F32  | LLAMA 'use_sliding_window': true, 'sliding_window': 4,"
            + " 'max_window_layers': 1",
        "qwen3    | BF16 | LLAMA 'head_dim': 8, 'rope_parameters': {'rope_type': 'default',"
            + " 'rope_theta': 90.0}",
      })
  void shouldMatchTheLogitsOfNumpy(String type, String dtype, String rest)
      throws IOException, InterruptedException {
    String config =
        ("{'model_type': '" + type + "', " + rest.replace("LLAMA ", LLAMA) + "}")
            .replace('\'', '"');
    ModelArchitecture form = ModelArchitecture.parse(config);
    Path saved = folder.resolve("saved");
    // Files of 10 KB: every folder has several.
    SavedFolders.write(
        saved, form.layout(), weights(form), Transformers.names(), form.content(), dtype, 10_000);
    assertThat(saved.resolve("model.safetensors.index.json")).exists();
    int[] tokens = new int[20];
    Arrays.setAll(tokens, i -> (7 * i * i + 3) % 40);
    float[][] ours = logits(ModelFolder.open(saved), tokens);
    List<String> expected = numpy(saved, tokens);
    assertThat(expected).hasSize(tokens.length);
    for (int p = 0; p < tokens.length; p++) {
      String[] row = expected.get(p).split(" ");
      for (int v = 0; v < row.length; v++) {
        double difference = Math.abs(ours[p][v] - Double.parseDouble(row[v]));
        assertThat(difference).as("position %d, token %d", p, v).isLessThan(1e-4);
      }
    }
  }

  private static Float32Vector weights(ModelArchitecture form) {
    Float32Vector weights = Float32Vector.allocate(form.layout().length());
    double phase = 0;
    for (TensorSpec tensor : form.layout().tensors()) {
      Float32Vector view = weights.view(tensor);
      boolean norm = tensor.name().matches(".*(norm|ln_.)\\.weight");
      phase++;
      for (long i = 0; i < view.length(); i++) {
        view.set(i, (norm ? 1 : 0) + 0.3 * Math.sin(phase + 1.7 * i * i));
      }
    }
    return weights;
  }

  /** Logits of each position: half of them at once, and the others one by one with the cache. */
  private float[][] logits(ModelFolder saved, int[] tokens) throws IOException {
    Float32Vector parameters = saved.parameters();
    float[][] logits = new float[tokens.length][saved.form().vocabulary()];
    try (LanguageModel model = saved.form().create(device, TextLimits.ofOneText(tokens.length));
        KeyValueCache cache = model.newCache();
        DeviceArena arena = device.allocate("test", parameters.length())) {
      device.upload(parameters, arena.all());
      for (int p = 0; p < tokens.length; p++) {
        if (p < tokens.length / 2) {
          cache.clear();
          model.logits(tokens, 0, p + 1, arena.all(), cache, logits[p]);
        } else {
          model.logits(tokens, p, 1, arena.all(), cache, logits[p]);
        }
      }
    }
    return logits;
  }

  private static List<String> numpy(Path saved, int[] tokens)
      throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(
            Python.command("numpy", PretrainedModelsTest.folder("reference_logits.py")));
    command.add(saved.toString());
    Arrays.stream(tokens).mapToObj(String::valueOf).forEach(command::add);
    Process process =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).isZero();
    return said.lines().toList();
  }
}
