package org.estafette.format.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.Example;
import org.estafette.algorithm.model.Completion;
import org.estafette.algorithm.model.Generator;
import org.estafette.algorithm.model.KeyValueCache;
import org.estafette.algorithm.model.LanguageModel;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.model.Sampler.Draw;
import org.estafette.algorithm.model.Sampling;
import org.estafette.algorithm.model.TextLimits;
import org.estafette.algorithm.model.lora.LoraConfig;
import org.estafette.algorithm.model.lora.LoraLayout;
import org.estafette.algorithm.model.lora.LoraModel;
import org.estafette.algorithm.model.lora.LowRank;
import org.estafette.device.ComputePrecision;
import org.estafette.device.Device;
import org.estafette.device.DeviceArena;
import org.estafette.device.DeviceVector;
import org.estafette.device.Devices;
import org.estafette.format.safetensors.SafetensorsFile;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.TensorSpec;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Holds each family against what transformers computed; see {@code families/record.py}. */
class FamiliesTest {
  private static final Path FOLDERS = PretrainedModelsTest.folder("families");
  private static final int[] TEXT = {3, 7, 1, 9, 9, 4, 11, 2, 6, 10, 5, 8, 3};
  private static final int LENGTH = TEXT.length - 1;
  private static final int VOCABULARY = 12;
  private static final TextLimits LIMITS = TextLimits.of(1, 24);
  private static final Device CPU = Devices.open("cpu");

  private final List<AutoCloseable> opened = new ArrayList<>();

  /** A loss and its gradient. */
  private record Result(double loss, Float32Vector gradient) {}

  static List<String> families() throws IOException {
    try (Stream<Path> all = Files.list(FOLDERS)) {
      return all.filter(ModelFolder::is).map(p -> p.getFileName().toString()).sorted().toList();
    }
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable each : opened.reversed()) {
      each.close();
    }
  }

  private <T extends AutoCloseable> T open(T resource) {
    opened.add(resource);
    return resource;
  }

  private static ModelFolder folder(String family) throws IOException {
    return ModelFolder.open(FOLDERS.resolve(family));
  }

  private static Float32Vector expected(String family, Layout layout) throws IOException {
    Float32Vector values = Float32Vector.allocate(layout.length());
    Path file = FOLDERS.resolve(family).resolve("expected.safetensors");
    try (SafetensorsFile tensors = SafetensorsFile.open(file)) {
      tensors.readInto(layout, values, UnaryOperator.identity());
    }
    return values;
  }

  private static Float32Vector expected(String family, String name, int... shape)
      throws IOException {
    Layout.Builder layout = Layout.builder();
    layout.add(name, shape);
    return expected(family, layout.build());
  }

  /** The first tokens of the text, each with the next as its target. */
  private static Batch text(int length) {
    return new Batch.Tokens(
        1, length, Arrays.copyOf(TEXT, length), Arrays.copyOfRange(TEXT, 1, length + 1));
  }

  private DeviceVector upload(Device device, Float32Vector values) {
    DeviceArena arena = open(device.allocate("a vector", values.length()));
    device.upload(values, arena.all());
    return arena.all();
  }

  private Result compute(Device device, Model model, Batch batch, Float32Vector parameters) {
    Float32Vector gradient = Float32Vector.allocate(parameters.length());
    DeviceVector onDevice = upload(device, gradient);
    double loss = model.lossAndGradient(batch, upload(device, parameters), onDevice);
    device.download(onDevice, gradient);
    return new Result(loss, gradient);
  }

  /** Each tensor must agree, relative to its own norm. */
  private static void assertClose(
      Layout layout, Float32Vector actual, Float32Vector expected, double tolerance) {
    for (TensorSpec t : layout.tensors()) {
      double difference = 0;
      double norm = 0;
      for (long i = t.offset(); i < t.offset() + t.size(); i++) {
        difference += Math.pow(actual.get(i) - expected.get(i), 2);
        norm += Math.pow(expected.get(i), 2);
      }
      assertThat(Math.sqrt(difference / norm)).as(t.name()).isLessThan(tolerance);
    }
  }

  private void assertGradient(String family, Device device, boolean recompute, double tolerance)
      throws IOException {
    ModelFolder folder = folder(family);
    Model model = open(folder.form().create(device, new TextLimits(1, 1, 24, recompute)));
    Result result = compute(device, model, text(LENGTH), folder.parameters());
    assertThat(result.loss).isCloseTo(expected(family, "loss", 1).get(0), within(tolerance));
    assertClose(model.layout(), result.gradient, expected(family, model.layout()), tolerance);
  }

  @ParameterizedTest
  @MethodSource("families")
  void lossAndGradientShouldBeThoseOfTransformers(String family) throws IOException {
    assertThat(folder(family).unusedTensors()).isNull();
    assertGradient(family, CPU, false, 2e-5);
    assertGradient(family, CPU, true, 2e-5);
    assertGradient(family, open(Devices.open("cpu", ComputePrecision.BFLOAT16)), false, 0.1);
  }

  @ParameterizedTest
  @MethodSource("families")
  void bothFormsOfConfigShouldDescribeOneModel(String family) throws IOException {
    assertThat(reader(family, "config-4.json").read())
        .isEqualTo(reader(family, "config.json").read());
  }

  @Test
  void keysBesideGemmasTwoRotationsShouldChangeNothing() {
    String gemma =
        "'model_type': 'gemma3_text', 'num_key_value_heads': 1, 'rope_parameters':"
            + " {'full_attention': {'rope_theta': 7}, 'sliding_attention': {'rope_theta': 5}";
    String stray = ", 'rope_theta': null, 'rope_type': 'default'";
    assertThat(ModelArchitecture.parse(TinyFolders.config(gemma + stray + "}")).config())
        .isEqualTo(ModelArchitecture.parse(TinyFolders.config(gemma + "}")).config());
  }

  private static LlamaReader reader(String family, String file) throws IOException {
    String text = Files.readString(FOLDERS.resolve(family).resolve(file));
    return LlamaReader.of(new ConfigJson(ConfigJson.parse(text)));
  }

  @ParameterizedTest
  @MethodSource("families")
  void logitsWithTheCacheShouldBeThoseOfTransformers(String family) throws IOException {
    LanguageModel model = open(folder(family).form().create(CPU, LIMITS));
    DeviceVector parameters = upload(CPU, folder(family).parameters());
    Float32Vector expected = expected(family, "logits", LENGTH, VOCABULARY);
    KeyValueCache cache = open(model.newCache());
    float[] logits = new float[VOCABULARY];
    for (int end = 2; end <= LENGTH; end++) {
      if (cache.isOutgrown()) {
        cache.clear();
      }
      model.logits(TEXT, cache.tokens(), end - cache.tokens(), parameters, cache, logits);
      for (int v = 0; v < VOCABULARY; v++) {
        assertThat((double) logits[v])
            .as("after %d tokens", end)
            .isCloseTo(expected.get((end - 1L) * VOCABULARY + v), within(2e-5));
      }
    }
  }

  /** Answers that follow the recorded text have an oracle for their next token too. */
  @ParameterizedTest
  @MethodSource("families")
  void drawsShouldHaveTheFrequenciesAndLogProbabilitiesOfTransformers(String family)
      throws IOException {
    LanguageModel model = open(folder(family).form().create(CPU, LIMITS));
    Generator generator = new Generator(model, upload(CPU, folder(family).parameters()));
    Float32Vector logits = expected(family, "logits", LENGTH, VOCABULARY);
    int[] prompt = Arrays.copyOf(TEXT, 5);
    double temperature = 1.5;
    List<Draw> draws = IntStream.range(0, 600).mapToObj(seed -> new Draw(prompt, 2, seed)).toList();
    List<Completion> answers = generator.sample(draws, temperature, Set.of());

    for (int at : new int[] {0, 1}) {
      long row = (prompt.length + at - 1L) * VOCABULARY;
      double[] weights = new double[VOCABULARY];
      Arrays.setAll(weights, v -> Math.exp(logits.get(row + v) / temperature));
      double total = Arrays.stream(weights).sum();
      double[] counts = new double[VOCABULARY];
      assertThat(answers).isNotEmpty();
      for (Completion answer : answers) {
        int token = answer.tokens()[at];
        counts[token]++;
        assertThat((double) answer.logProbabilities()[at])
            .isCloseTo(Math.log(weights[token] / total), within(2e-5));
      }
      for (int v = 0; v < VOCABULARY; v++) {
        double mean = answers.size() * weights[v] / total;
        assertThat(counts[v]).isCloseTo(mean, within(1 + 4 * Math.sqrt(mean)));
      }
      answers = answers.stream().filter(a -> a.tokens()[at] == TEXT[prompt.length + at]).toList();
    }
  }

  @Test
  void generationShouldGoOnPastTheOriginalContextOfLongRope() throws IOException {
    LanguageModel model = open(folder("phi3").form().create(CPU, LIMITS));
    Generator generator = new Generator(model, upload(CPU, folder("phi3").parameters()));
    int[] text = Arrays.copyOf(TEXT, 20);
    for (int end = 5; end < text.length; end++) {
      text[end] =
          generator.generate(Arrays.copyOf(text, end), 1, Sampling.greedy(), Set.of(), _ -> {})[0];
    }
    assertThat(generator.generate(Arrays.copyOf(text, 5), 15, Sampling.greedy(), Set.of(), _ -> {}))
        .isEqualTo(Arrays.copyOfRange(text, 5, 20));
  }

  /** For Phi-3, one example is longer than the original context and the others are not. */
  @ParameterizedTest
  @MethodSource("families")
  void packedExamplesShouldEqualSeparateOnes(String family) throws IOException {
    Model model = open(folder(family).form().create(CPU, LIMITS));
    Float32Vector parameters = folder(family).parameters();
    Batch.Tokens packed = Batch.Tokens.of(1, LIMITS.length());
    Arrays.fill(packed.targets(), Batch.Tokens.PADDING);
    int[] lengths = {3, 13, 7};
    int counted = Arrays.stream(lengths).sum() - lengths.length;
    double loss = 0;
    Float32Vector gradient = Float32Vector.allocate(parameters.length());
    int at = 0;
    for (int length : lengths) {
      BitSet all = new BitSet();
      all.set(1, length);
      new Example(Arrays.copyOf(TEXT, length), all).copyTo(packed, at);
      at += length;
      Result alone = compute(CPU, model, text(length - 1), parameters);
      loss += alone.loss * (length - 1) / counted;
      gradient.axpy((length - 1.0) / counted, alone.gradient);
    }
    Result together = compute(CPU, model, packed, parameters);
    assertThat(together.loss).isCloseTo(loss, within(1e-5));
    assertClose(model.layout(), together.gradient, gradient, 1e-5);
  }

  /** While B is zero, its gradient is scale · dW · Aᵀ. */
  @ParameterizedTest
  @MethodSource("families")
  void adaptersShouldGetTheGradientOfTheirMatrices(String family) throws IOException {
    LanguageModel base = folder(family).form().create(CPU, LIMITS);
    LoraConfig config = new LoraConfig(1, 2, List.of(LoraConfig.ALL));
    LoraLayout lora = new LoraLayout(config, base.layout(), false);
    Model model = open(new LoraModel(CPU, base, lora, folder(family).parameters()));
    Float32Vector adapters = Float32Vector.allocate(model.layout().length());
    model.initialize(adapters, 1);
    Float32Vector gradient = compute(CPU, model, text(LENGTH), adapters).gradient;
    Float32Vector whole = expected(family, base.layout());
    for (LowRank adapter : lora.lowRank()) {
      TensorSpec a = model.layout().get(adapter.a());
      TensorSpec b = model.layout().get(adapter.b());
      long matrix = base.layout().get(adapter.matrix()).offset();
      for (int out = 0; out < b.size(); out++) {
        double sum = 0;
        for (int in = 0; in < a.size(); in++) {
          sum += whole.get(matrix + out * a.size() + in) * adapters.get(a.offset() + in);
        }
        assertThat(gradient.get(b.offset() + out)).as(b.name()).isCloseTo(2 * sum, within(1e-5));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"language_model.model.", "model.language_model."})
  void theTextModelOfAMultimodalOneShouldBeRead(String place, @TempDir Path whole)
      throws IOException {
    String gemma = "'model_type': 'gemma3_text', 'head_dim': 4, 'num_key_value_heads': 1";
    TinyFolders.model(whole, gemma);
    double first = ModelFolder.open(whole).parameters().get(1);
    TinyFolders.weights(
        whole,
        gemma + ", 'num_hidden_layers': 3",
        name -> name.replace("model.layers.2", "vision_tower").replace("model.", place),
        0);
    Files.writeString(
        whole.resolve("config.json"),
        """
        {"model_type": "gemma3", "architectures": ["Gemma3ForConditionalGeneration"],
         "eos_token_id": [1, 106], "text_config": %s}
        """
            .formatted(TinyFolders.config(gemma)));
    ModelFolder folder = ModelFolder.open(whole);
    assertThat(folder.parameters().get(1)).isEqualTo(first);
    assertThat(folder.unusedTensors()).contains("vision_tower").doesNotContain("language_model");
    assertThat(folder.form().content())
        .containsEntry("model_type", "gemma3_text")
        .containsEntry("architectures", List.of("Gemma3ForCausalLM"))
        .containsEntry("eos_token_id", List.of(1, 106));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          gemma3_text | 'final_logit_softcapping': 30                      | final_logit_softcapping
          gemma3_text | 'attn_logit_softcapping': 50                       | attn_logit_softcapping
          gemma3_text | 'use_bidirectional_attention': true                | use_bidirectional
          gemma3_text | 'rope_parameters': {'rope_theta': 5}               | rope_parameters
          gemma3_text | 'hidden_activation': 'relu'                        | hidden_activation
          smollm3     | 'no_rope_layers': [1]                              | no_rope_layers
          phi3        | 'rope_scaling': {'type': 'su', 'short_factor': []} | short_factor
          phi3        | 'partial_rotary_factor': 0.75                      | partial_rotary_factor
          granite     | 'logits_scaling': 0                                | logits_scaling
          olmo2       | 'partial_rotary_factor': 0.5                       | partial_rotary_factor
          olmo2       | 'rope_scaling': {'type': 'dynamic'}                | dynamic
          """)
  void shouldNameWhatIsNotSupported(String type, String entry, String named) {
    String config =
        TinyFolders.config("'num_key_value_heads': 1, 'model_type': '" + type + "', " + entry);
    assertThatThrownBy(() -> ModelArchitecture.parse(config)).hasMessageContaining(named);
  }
}
