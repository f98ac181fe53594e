package org.estafette.algorithm.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.Example;
import org.estafette.algorithm.model.llama.Llama;
import org.estafette.algorithm.model.llama.LlamaConfig;
import org.estafette.algorithm.model.llama.Rotary;
import org.estafette.algorithm.model.lora.LoraConfig;
import org.estafette.algorithm.model.lora.LoraLayout;
import org.estafette.algorithm.model.lora.LoraModel;
import org.estafette.algorithm.model.lora.LowRank;
import org.estafette.device.CpuDevice;
import org.estafette.device.Device;
import org.estafette.device.DeviceArena;
import org.estafette.device.DeviceVector;
import org.estafette.device.Devices;
import org.estafette.kernel.GemmProviders;
import org.estafette.kernel.RowKernels;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.TensorSpec;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Holds packs against texts without marks, which take another way through the models. */
class PackTest {
  private static final Device DEVICE = Devices.open("cpu");
  private static final int VOCABULARY = 13;
  private static final int LENGTH = 80;
  private static final int SIZE = 4;

  private final Random random = new Random(20261226);
  private final List<Example> examples = new ArrayList<>();

  private static Llama llama(int vocabulary, int window, TextLimits limits) {
    LlamaConfig.Attention attention = new LlamaConfig.Attention(4, 2, 8, true, false, true);
    List<Integer> windows = List.of(window, LlamaConfig.ALL);
    LlamaConfig config =
        new LlamaConfig(
            vocabulary, 16, 24, attention, windows, Rotary.standard(), 1e-5, false, false);
    return new Llama(DEVICE, config, limits);
  }

  private static Gpt gpt(TextLimits limits) {
    return new Gpt(DEVICE, new GptConfig(VOCABULARY, LENGTH, 2, 2, 12, true), limits);
  }

  private static Model withAdapters(LanguageModel base) {
    LoraConfig all = new LoraConfig(3, 6, List.of(LoraConfig.ALL));
    LoraLayout layout = new LoraLayout(all, base.layout(), base instanceof Gpt);
    return new LoraModel(DEVICE, base, layout, values(base.layout()));
  }

  private static Model withAdaptedTable(Gpt base) {
    LowRank table = new LowRank("wte.weight", LowRank.Kind.EMBEDDING, 2, 1.5);
    LoraLayout layout =
        new LoraLayout(base.layout(), List.of(table), List.of("wpe.weight"), List.of());
    return new LoraModel(DEVICE, base, layout, values(base.layout()));
  }

  static Stream<Named<Model>> models() {
    TextLimits whole = TextLimits.of(SIZE, LENGTH);
    TextLimits inPasses = new TextLimits(SIZE, 1, LENGTH, false);
    TextLimits recomputed = new TextLimits(SIZE, 2, LENGTH, true);
    return Stream.of(
        Named.of("Llama", llama(VOCABULARY, LlamaConfig.ALL, whole)),
        Named.of("Llama with a window, in passes", llama(VOCABULARY, 5, inPasses)),
        Named.of("Llama with a window, recomputed", llama(VOCABULARY, 5, recomputed)),
        Named.of("GPT", gpt(whole)),
        Named.of("GPT, in passes", gpt(inPasses)),
        Named.of("GPT, recomputed", gpt(recomputed)),
        Named.of("adapters of Llama", withAdapters(llama(VOCABULARY, 5, recomputed))),
        Named.of("adapters of GPT", withAdapters(gpt(inPasses))),
        Named.of("an adapter of the token table", withAdaptedTable(gpt(inPasses))));
  }

  static Float32Vector values(Layout layout) {
    Random random = new Random(layout.length());
    Float32Vector values = Float32Vector.allocate(layout.length());
    for (TensorSpec tensor : layout.tensors()) {
      for (long i = 0; i < tensor.size(); i++) {
        values.set(tensor.offset() + i, 0.6 * (random.nextFloat() - 0.5));
      }
    }
    return values;
  }

  private static Batch.Tokens padding(int size) {
    Batch.Tokens batch = Batch.Tokens.of(size, LENGTH);
    Arrays.fill(batch.inputs(), -7); // No token: it must not be read.
    Arrays.fill(batch.targets(), Batch.Tokens.PADDING);
    return batch;
  }

  /**
   * Adds an example to a batch, and returns the index after it.
   *
   * @param answers the start and end of each stretch of counted tokens
   */
  private int put(Batch.Tokens batch, int at, int length, int... answers) {
    return put(batch, at, random.ints(length, 0, VOCABULARY).toArray(), answers);
  }

  private int put(Batch.Tokens batch, int at, int[] tokens, int... answers) {
    BitSet counted = new BitSet();
    for (int i = 0; i < answers.length; i += 2) {
      counted.set(answers[i], answers[i + 1]);
    }
    Example example = new Example(tokens, counted);
    example.copyTo(batch, at);
    examples.add(example);
    return at + tokens.length;
  }

  /** Several turns, an end that does not count, an empty sequence and a full one. */
  private Batch.Tokens packed() {
    Batch.Tokens batch = padding(SIZE);
    int at = put(batch, 0, 30, 8, 12, 20, 27);
    at = put(batch, at, 2, 1, 2);
    at = put(batch, at, 6);
    put(batch, at, 33, 1, 33);
    put(batch, 2 * LENGTH, LENGTH, 60, LENGTH);
    put(batch, put(batch, 3 * LENGTH, 11, 10, 11), 69, 40, 50);
    return batch;
  }

  /** The summed loss of an example's first targets; adds their gradient, with a sign, to a sum. */
  private static double beginning(
      Model model, Example example, int targets, DeviceVector x, int sign, double[] sum) {
    if (targets == 0) {
      return 0;
    }
    Batch text =
        new Batch.Tokens(1, targets, example.tokens(0, targets), example.tokens(1, targets + 1));
    try (DeviceArena gradient = DEVICE.allocate("a gradient", x.length() + 1)) {
      DeviceVector dx = gradient.all().slice(0, x.length());
      double loss = model.lossAndGradient(text, x, dx);
      float[] values = download(dx);
      for (int i = 0; i < sum.length; i++) {
        sum[i] += (double) sign * targets * values[i];
      }
      return sign * targets * loss;
    }
  }

  private static float[] download(DeviceVector vector) {
    float[] values = new float[(int) vector.length()];
    DEVICE.download(vector, values, values.length);
    return values;
  }

  private void assertEqualsSeparateExamples(Model model, Batch.Tokens batch) {
    long n = model.layout().length();
    try (DeviceArena x = DEVICE.allocate("parameters", n);
        DeviceArena dx = DEVICE.allocate("a gradient", n)) {
      DEVICE.upload(values(model.layout()), x.all());
      double loss = 0;
      double[] gradient = new double[(int) n];
      for (Example e : examples) {
        // An answer's loss is that of the text up to its end, less that of the text before it.
        for (int i = 1; i <= e.length(); i++) {
          if (e.counts(i) != e.counts(i - 1)) {
            loss += beginning(model, e, i - 1, x.all(), e.counts(i) ? -1 : 1, gradient);
          }
        }
      }
      int counted = examples.stream().mapToInt(Example::counted).sum();
      assertThat(model.readsExamples()).isTrue();
      assertThat(model.terms(batch)).isEqualTo(counted);
      assertThat(model.loss(batch, x.all())).isCloseTo(loss / counted, within(1e-5));
      assertThat(model.lossAndGradient(batch, x.all(), dx.all()))
          .isCloseTo(loss / counted, within(1e-5));
      float[] actual = download(dx.all());
      double error = 0;
      double size = 0;
      for (int i = 0; i < n; i++) {
        error = Math.max(error, Math.abs(actual[i] - gradient[i] / counted));
        size = Math.max(size, Math.abs(actual[i]));
      }
      assertThat(size).isPositive();
      assertThat(error / size).isLessThan(1e-5);
    }
  }

  @ParameterizedTest
  @MethodSource("models")
  void packedExamplesShouldGiveTheLossAndGradientOfSeparateOnes(Model model) {
    assertEqualsSeparateExamples(model, packed());
  }

  static Stream<Named<Model>> modelsOfHalfTheLength() {
    TextLimits half = new TextLimits(SIZE, 1, LENGTH / 2, false);
    return Stream.of(
        Named.of("Llama", llama(VOCABULARY, 5, half)),
        Named.of("GPT", gpt(half)),
        Named.of("adapters", withAdapters(llama(VOCABULARY, LlamaConfig.ALL, half))));
  }

  @ParameterizedTest
  @MethodSource("modelsOfHalfTheLength")
  void onlyPaddingMayLieBeyondTheModelsLength(Model model) {
    Batch.Tokens batch = padding(SIZE);
    put(batch, put(batch, 0, 15, 8, 15), 25, 10, 25);
    put(batch, 3 * LENGTH, LENGTH / 2, 30, LENGTH / 2);
    assertEqualsSeparateExamples(model, batch);

    put(batch, 2 * LENGTH, LENGTH / 2 + 1, 30, 35);
    try (DeviceArena x = DEVICE.allocate("parameters", model.layout().length())) {
      assertThatThrownBy(() -> model.loss(batch, x.all()))
          .hasMessage("batch of 4 sequences of 80 tokens (expected at most 4 of 40)");
    }
  }

  /** Tokens that begin with {@code same} of the latest example. */
  private int[] beginningAlike(int same, int length) {
    int[] tokens = random.ints(length, 0, VOCABULARY).toArray();
    System.arraycopy(examples.getLast().tokens(0, same), 0, tokens, 0, same);
    return tokens;
  }

  /** With counted tokens within what is shared, an example twice, and one that shares nothing. */
  private Batch.Tokens sharing() {
    Batch.Tokens batch = padding(SIZE);
    int at = put(batch, 0, 25, 15, 25);
    at = put(batch, at, beginningAlike(12, 20), 10, 20);
    put(batch, at, beginningAlike(17, 30), 5, 9, 22, 30);
    at = put(batch, LENGTH, beginningAlike(30, 30), 25, 30);
    at = put(batch, at, 20, 12, 20);
    put(batch, at, beginningAlike(9, 14), 9, 14);
    return batch;
  }

  @ParameterizedTest
  @MethodSource("models")
  void examplesThatBeginAlikeShouldGiveTheLossAndGradientOfSeparateOnes(Model model) {
    assertEqualsSeparateExamples(model, sharing());
  }

  @Test
  void onlyTheRowsThatTheLossDependsOnShouldBeComputed() {
    Batch.Tokens batch = padding(SIZE);
    int at = put(batch, 0, 30, 20, 25);
    put(batch, at, beginningAlike(10, 20), 15, 20);
    try (LanguageModel model = gpt(TextLimits.of(SIZE, LENGTH));
        DeviceArena x = DEVICE.allocate("parameters", model.layout().length())) {
      List<Integer> computed = new ArrayList<>();
      model.lossAndProducts(batch, x.all(), (matrices, dOut, in, rows) -> computed.add(rows));
      // Backwards: after the last attention, only the rows of the ten counted targets remain.
      int rows = 24 + 19 - 10;
      assertThat(computed).containsExactly(10, 10, 10, rows, rows, rows, rows, rows);
    }
  }

  /** 118 tokens in under 60 rows, then an example whose targets alone do not fit beside theirs. */
  private Batch.Tokens sharingMost() {
    Batch.Tokens batch = padding(SIZE);
    put(batch, put(batch, 0, 40, 35, 40), beginningAlike(30, 40), 1, 40);
    put(batch, put(batch, LENGTH, beginningAlike(30, 41), 12, 41), beginningAlike(39, 39), 1, 39);
    return batch;
  }

  @ParameterizedTest
  @MethodSource("models")
  void aPackWithMoreTokensThanRowsShouldGiveTheLossAndGradientOfSeparateExamples(Model model) {
    assertEqualsSeparateExamples(model, sharingMost());
  }

  @Test
  void sharedRowsShouldLeaveRoomForFurtherExamples() {
    try (LanguageModel model = gpt(new TextLimits(SIZE, 1, LENGTH, false));
        DeviceArena x = DEVICE.allocate("parameters", model.layout().length())) {
      List<Integer> computed = new ArrayList<>();
      model.lossAndProducts(
          sharingMost(), x.all(), (matrices, dOut, in, rows) -> computed.add(rows));
      // Two passes of eight products; the first has the targets of three examples.
      assertThat(computed).hasSize(16).startsWith(5 + 39 + 29);
    }
  }

  @Test
  void stepsShouldAllocateNothing() {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    Batch.Tokens[] batches = {packed(), sharing()};
    // The vector kernels allocate until they are compiled.
    Device scalar = new CpuDevice(GemmProviders.get(), RowKernels.scalar());
    GptConfig config = new GptConfig(VOCABULARY, LENGTH, 1, 1, 4, true);
    try (Model model = new Gpt(scalar, config, new TextLimits(SIZE, 1, LENGTH, false));
        DeviceArena x = DEVICE.allocate("parameters", model.layout().length());
        DeviceArena dx = DEVICE.allocate("a gradient", model.layout().length())) {
      long least = Long.MAX_VALUE;
      for (int step = 0; step < 100_000 && least > 0; step++) {
        long before = threads.getCurrentThreadAllocatedBytes();
        for (Batch.Tokens batch : batches) {
          model.lossAndGradient(batch, x.all(), dx.all());
        }
        least = Math.min(least, threads.getCurrentThreadAllocatedBytes() - before);
      }
      assertThat(least).isZero();
    }
  }

  @Test
  void logitsInChunksShouldGiveTheSameLossAndGradient() {
    // There is room for the logits of 54 rows.
    try (Model model = llama((1 << 18) + 1, LlamaConfig.ALL, TextLimits.of(2, LENGTH))) {
      Batch.Tokens batch = padding(2);
      put(batch, 0, 70, 1, 70);
      put(batch, LENGTH, 66, 3, 66);
      assertEqualsSeparateExamples(model, batch);
    }
  }

  @ParameterizedTest
  @MethodSource("models")
  void aBatchWithoutCountedTargetsShouldHaveNoLossAndNoGradient(Model model) {
    long n = model.layout().length();
    try (DeviceArena x = DEVICE.allocate("parameters", n);
        DeviceArena dx = DEVICE.allocate("a gradient", n)) {
      DEVICE.upload(values(model.layout()), x.all());
      model.lossAndGradient(packed(), x.all(), dx.all());
      Batch.Tokens nothing = padding(SIZE);
      put(nothing, 0, 9);
      assertThat(model.loss(nothing, x.all())).isZero();
      assertThat(model.lossAndGradient(nothing, x.all(), dx.all())).isZero();
      assertThat(DEVICE.squaredNorm(dx.all())).isZero();
    }
  }

  @Test
  void aTargetThatIsNeitherATokenNorAMarkShouldBeRefused() {
    try (Model model = gpt(TextLimits.of(SIZE, LENGTH));
        DeviceArena x = DEVICE.allocate("parameters", model.layout().length())) {
      Batch.Tokens batch = packed();
      batch.targets()[3] = -100;
      assertThatThrownBy(() -> model.loss(batch, x.all()))
          .hasMessage("target -100 at position 3 (expected a token or a mark)");
      batch.targets()[3] = VOCABULARY;
      assertThatThrownBy(() -> model.loss(batch, x.all())).hasMessageContaining("token 13");
    }
  }
}
