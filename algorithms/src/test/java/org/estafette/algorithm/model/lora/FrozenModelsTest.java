package org.estafette.algorithm.model.lora;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.ref.Reference;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.model.DecoderConfig;
import org.estafette.algorithm.model.FrozenBase;
import org.estafette.algorithm.model.GptConfig;
import org.estafette.algorithm.model.GradientCheck;
import org.estafette.algorithm.model.LanguageModel;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.model.Sampling;
import org.estafette.algorithm.model.TextLimits;
import org.estafette.algorithm.model.llama.LlamaConfig;
import org.estafette.algorithm.model.llama.LlamaVariant;
import org.estafette.algorithm.model.llama.Rotary;
import org.estafette.device.ComputePrecision;
import org.estafette.device.Device;
import org.estafette.device.DeviceArena;
import org.estafette.device.DeviceVector;
import org.estafette.device.Devices;
import org.estafette.kernel.WeightFormat;
import org.estafette.kernel.WeightKernels;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.StoredMatrix;
import org.estafette.memory.StoredWeights;
import org.estafette.memory.TensorSpec;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Holds adapters beside stored weights against adapters that are merged into widened ones. */
class FrozenModelsTest {
  private static final Device DEVICE = Devices.open("cpu");
  private static final int VOCABULARY = 13;
  private static final TextLimits LIMITS = new TextLimits(3, 2, 9, false);
  private static final LlamaConfig LLAMA = llama(LlamaVariant.PLAIN, false, true);
  private static final GptConfig GPT = new GptConfig(VOCABULARY, 9, 3, 2, 32, 64, true);

  /** With all that a block can have. */
  private static final LlamaConfig FULL =
      llama(
          new LlamaVariant(
              LlamaVariant.Norms.BOTH,
              true,
              false,
              LlamaVariant.Gate.GELU,
              false,
              1,
              new LlamaVariant.Scales(2, 1, 0.7, 0.5)),
          true,
          false);

  record Case(DecoderConfig config, LoraLayout layout) {}

  private record Result(double loss, float[] gradient) {}

  private static LlamaConfig llama(LlamaVariant variant, boolean extras, boolean tied) {
    return new LlamaConfig(
        VOCABULARY,
        32,
        64,
        new LlamaConfig.Attention(4, 1, 8, extras, extras, extras),
        List.of(LlamaConfig.ALL, 4, LlamaConfig.ALL),
        Collections.nCopies(3, Rotary.standard()),
        1e-5,
        extras,
        tied,
        variant);
  }

  private static LoraLayout adapters(DecoderConfig config, String... targets) {
    LoraConfig lora = new LoraConfig(3, 6, List.of(targets));
    return new LoraLayout(lora, config.layout(), config instanceof GptConfig);
  }

  private static Named<Case> of(
      String name, DecoderConfig config, List<LowRank> lowRank, String... inFull) {
    return Named.of(
        name,
        new Case(config, new LoraLayout(config.layout(), lowRank, List.of(inFull), List.of())));
  }

  private static LowRank linear(String part, int rank, double scale) {
    return new LowRank("model.layers." + part + ".weight", LowRank.Kind.LINEAR, rank, scale);
  }

  private static LowRank table(String name) {
    return new LowRank(name, LowRank.Kind.EMBEDDING, 2, 1.5);
  }

  private static Named<Case> rows(String name, DecoderConfig config, String... matrices) {
    List<TokenRows> rows =
        Stream.of(matrices).map(matrix -> new TokenRows(matrix, List.of(12, 1, 4, 5))).toList();
    return Named.of(
        name, new Case(config, new LoraLayout(config.layout(), List.of(), List.of(), rows)));
  }

  static Stream<Named<Case>> cases() {
    return Stream.of(
        rows("rows of a table that is the output too", LLAMA, "model.embed_tokens.weight"),
        rows("rows of a table and the output", FULL, "model.embed_tokens.weight", "lm_head.weight"),
        rows("rows of a GPT's table", GPT, "wte.weight"),
        of(
            "ranks and scales that differ within one product",
            LLAMA,
            List.of(linear("0.self_attn.q_proj", 2, 3), linear("0.self_attn.v_proj", 5, 0.5))),
        of("only a network in the middle", FULL, List.of(linear("1.mlp.up_proj", 1, 2))),
        of("only the last attention", LLAMA, List.of(linear("2.self_attn.o_proj", 4, 2))),
        of("a table that is the output too", LLAMA, List.of(table("model.embed_tokens.weight"))),
        of(
            "a table and the output",
            FULL,
            List.of(
                table("model.embed_tokens.weight"),
                new LowRank("lm_head.weight", LowRank.Kind.LINEAR, 3, 2))),
        of(
            "some tensors of a product in full",
            FULL,
            List.of(linear("1.self_attn.q_proj", 2, 2)),
            "model.layers.1.self_attn.k_proj.weight",
            "model.layers.1.self_attn.k_proj.bias",
            "model.layers.0.post_feedforward_layernorm.weight",
            "model.layers.2.mlp.gate_proj.weight",
            "lm_head.weight"),
        of("both tables of a GPT", GPT, List.of(table("wte.weight"), table("wpe.weight"))),
        of(
            "a GPT's network in the middle",
            GPT,
            List.of(new LowRank("h.1.mlp.c_proj.weight", LowRank.Kind.TRANSPOSED, 2, 2)),
            "h.2.ln_1.bias"));
  }

  /** Passes all calls on, and tells their names. */
  private static <T> T watched(Class<T> type, T target, Consumer<String> calls) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> {
              calls.accept(method.getName());
              try {
                return method.invoke(target, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            }));
  }

  /** A model that is known only by its interface, as a user's own is. */
  private static LanguageModel foreign(DecoderConfig config) {
    return watched(LanguageModel.class, config.create(DEVICE, LIMITS), _ -> {});
  }

  private static Float32Vector values(long count) {
    Random random = new Random(count);
    Float32Vector values = Float32Vector.allocate(count);
    for (long i = 0; i < count; i++) {
      values.set(i, 0.8 * (random.nextFloat() - 0.5));
    }
    return values;
  }

  private static MemorySegment store(Float32Vector values, WeightFormat format) {
    MemorySegment bytes = Arena.ofAuto().allocate(format.bytes(values.length()));
    WeightKernels.store(format, values.address(), bytes.address(), (int) values.length());
    Reference.reachabilityFence(values);
    return bytes;
  }

  private static WeightFormat formatOf(TensorSpec tensor, WeightFormat matrices) {
    return tensor.shape().size() == 1 ? WeightFormat.BFLOAT16 : matrices;
  }

  private static StoredWeights stored(Layout layout, WeightFormat matrices) {
    Float32Vector all = values(layout.length());
    return new StoredWeights(
        layout,
        t ->
            new StoredMatrix(
                store(all.view(t), formatOf(t, matrices)),
                StoredMatrix.rowsOf(t),
                StoredMatrix.columnsOf(t),
                formatOf(t, matrices)));
  }

  private static Batch.Tokens text() {
    return GradientCheck.tokens(new Random(7), 3, 9, VOCABULARY);
  }

  /** In one pass, only a single row counts. */
  private static Batch.Tokens chats() {
    Batch.Tokens batch = text();
    Arrays.fill(batch.targets(), 0, 4, Batch.Tokens.IGNORED);
    Arrays.fill(batch.targets(), 18, 26, Batch.Tokens.IGNORED);
    return batch;
  }

  private static Result step(Model model, Batch batch) {
    int n = (int) model.layout().length();
    try (DeviceArena x = DEVICE.allocate("parameters", n);
        DeviceArena dx = DEVICE.allocate("a gradient", n)) {
      DEVICE.upload(values(n), x.all());
      // The step before must leave no trace.
      model.lossAndGradient(batch, x.all(), dx.all());
      double loss = model.lossAndGradient(batch, x.all(), dx.all());
      assertThat(model.loss(batch, x.all())).isEqualTo(loss);
      float[] gradient = new float[n];
      DEVICE.download(dx.all(), gradient, n);
      return new Result(loss, gradient);
    }
  }

  private static int[] continuation(LoraModel model) {
    long n = model.layout().length();
    try (DeviceArena x = DEVICE.allocate("parameters", n + 1)) {
      DEVICE.upload(values(n), x.all());
      return model
          .generator(x.all().slice(0, n))
          .generate(new int[] {3, 1, 4}, 30, new Sampling(1, 0, 5), Set.of(), _ -> {});
    }
  }

  /**
   * @param tolerance of each tensor's gradient, relative to its length
   */
  private static void assertMatchesMerged(
      Case c, WeightFormat format, TextLimits limits, double tolerance) {
    try (FrozenBase base = new FrozenBase(DEVICE, stored(c.config.layout(), format));
        LoraModel beside =
            FrozenModels.adapted(DEVICE, c.config.create(DEVICE, limits), c.layout, base);
        LoraModel merged = FrozenModels.adapted(DEVICE, foreign(c.config), c.layout, base)) {
      for (Batch batch : List.of(text(), chats())) {
        Result actual = step(beside, batch);
        Result expected = step(merged, batch);
        assertThat(actual.loss).isCloseTo(expected.loss, within(1e-5 * expected.loss));
        for (TensorSpec t : c.layout.adapters().tensors()) {
          double error = 0;
          double size = 0;
          for (int i = (int) t.offset(); i < t.offset() + t.size(); i++) {
            error = Math.hypot(error, actual.gradient[i] - expected.gradient[i]);
            size = Math.hypot(size, expected.gradient[i]);
          }
          assertThat(error / size).as("%s of %s", t.name(), c.config).isLessThan(tolerance);
        }
      }
      assertThat(continuation(beside)).isEqualTo(continuation(merged));
    }
  }

  @ParameterizedTest
  @EnumSource
  void eachFormatShouldGiveTheResultsOfTheWidenedModel(WeightFormat format) {
    for (DecoderConfig config : List.of(LLAMA, FULL, GPT)) {
      Case c = new Case(config, adapters(config, LoraConfig.ALL));
      // With weights in blocks, what the gradient needs is kept in bfloat16.
      assertMatchesMerged(c, format, LIMITS, format.block() > 1 ? 0.05 : 2e-4);
      assertMatchesMerged(c, format, new TextLimits(3, 2, 9, true), 2e-4);
    }
  }

  @ParameterizedTest
  @MethodSource("cases")
  void anyChoiceOfTrainedTensorsShouldGiveTheResultsOfTheWidenedModel(Case c) {
    assertMatchesMerged(c, WeightFormat.BFLOAT16, LIMITS, 2e-4);
    assertMatchesMerged(c, WeightFormat.Q8_0, LIMITS, 0.05);
    assertMatchesMerged(c, WeightFormat.Q8_0, new TextLimits(3, 1, 9, true), 2e-4);
  }

  @Test
  void productsInBfloat16ShouldKeepSmallerActivationsForNearlyTheSameGradient() {
    Device mixed = Devices.open("cpu", ComputePrecision.BFLOAT16);
    LoraLayout layout = adapters(LLAMA, LoraConfig.ALL);
    Float32Vector weights = values(LLAMA.layout().length());
    try (Model narrow = new LoraModel(mixed, LLAMA.create(mixed, LIMITS), layout, weights);
        Model wide = new LoraModel(DEVICE, LLAMA.create(DEVICE, LIMITS), layout, weights)) {
      boolean rounds = !mixed.description().equals(DEVICE.description());
      assertThat(narrow.memory().elements() < wide.memory().elements()).isEqualTo(rounds);
      float[] expected = step(wide, chats()).gradient;
      float[] actual = step(narrow, chats()).gradient;
      double error = 0;
      double size = 0;
      for (int i = 0; i < expected.length; i++) {
        error = Math.hypot(error, actual[i] - expected[i]);
        size = Math.hypot(size, expected[i]);
      }
      assertThat(error / size).isLessThan(0.05);
    }
  }

  @Test
  void modelsOnSeveralThreadsShouldShareEachMatrix() {
    List<String> calls = new CopyOnWriteArrayList<>();
    Device device =
        watched(
            Device.class,
            DEVICE,
            name -> calls.addAll(name.equals("freeze") ? List.of(name) : List.of()));
    try (FrozenBase base = new FrozenBase(device, stored(LLAMA.layout(), WeightFormat.Q4_0))) {
      LoraLayout layout = adapters(LLAMA, "q_proj");
      List<LoraModel> models =
          Stream.generate(
                  () -> FrozenModels.adapted(device, LLAMA.create(device, LIMITS), layout, base))
              .limit(4)
              .toList();
      assertThat(calls).isEmpty();
      assertThat(models.parallelStream().map(m -> step(m, text()).loss).distinct()).hasSize(1);
      // Four products in each of three blocks, and the table, which is also the output matrix.
      assertThat(calls).hasSize(13);
      models.forEach(LoraModel::close);
    }
  }

  @Test
  void theBackwardPassShouldEndAtTheLowestAdapter() {
    List<Integer> attentions = new ArrayList<>();
    for (String part : List.of("0.self_attn.v_proj", "1.self_attn.v_proj", "1.mlp.up_proj")) {
      List<String> calls = new ArrayList<>();
      Device device = watched(Device.class, DEVICE, calls::add);
      LoraLayout layout =
          new LoraLayout(LLAMA.layout(), List.of(linear(part, 2, 1)), List.of(), List.of());
      LanguageModel llama = LLAMA.create(device, TextLimits.of(3, 9));
      try (Model model = new LoraModel(device, llama, layout, values(llama.layout().length()))) {
        step(model, text());
      }
      attentions.add(Collections.frequency(calls, "attentionBackward") / 2);
    }
    assertThat(attentions).containsExactly(3, 2, 1);
  }

  @Test
  void aModelWithoutAdaptersOrGradientsShouldGiveTheLossOfTheWidenedOne() {
    for (DecoderConfig config : List.of(FULL, GPT)) {
      StoredWeights weights = stored(config.layout(), WeightFormat.Q4_0);
      DeviceVector none = new DeviceVector(0, 0);
      try (FrozenBase base = new FrozenBase(DEVICE, weights);
          Model plain =
              FrozenModels.plain(DEVICE, config.create(DEVICE, LIMITS.withoutGradients()), base);
          Model wide = config.create(DEVICE, LIMITS);
          DeviceArena x = DEVICE.allocate("parameters", wide.layout().length())) {
        DEVICE.upload(weights.widen(), x.all());
        for (Batch batch : List.of(text(), chats())) {
          assertThat(plain.loss(batch, none)).isCloseTo(wide.loss(batch, x.all()), within(1e-4));
        }
        assertThatThrownBy(() -> plain.lossAndGradient(text(), none, none))
            .hasMessageContaining("was made without gradients");
      }
    }
  }

  /** Qwen3-4B, but for these two numbers. */
  private static LlamaConfig qwen(int vocabulary, int layers) {
    LlamaConfig.Attention attention = new LlamaConfig.Attention(32, 8, 128, false, false, true);
    List<Integer> windows = Collections.nCopies(layers, LlamaConfig.ALL);
    return new LlamaConfig(
        vocabulary, 2560, 9728, attention, windows, Rotary.standard(), 1e-6, false, true);
  }

  /** All matrices are in q4_0 and begin at the same address, and so do all vectors. */
  private static StoredWeights aliased(Layout layout, MemorySegment matrices) {
    MemorySegment vectors = store(values(2560), WeightFormat.BFLOAT16);
    return new StoredWeights(
        layout,
        t -> {
          WeightFormat format = formatOf(t, WeightFormat.Q4_0);
          MemorySegment all = format == WeightFormat.Q4_0 ? matrices : vectors;
          return new StoredMatrix(
              all.asSlice(0, format.bytes(t.size())),
              StoredMatrix.rowsOf(t),
              StoredMatrix.columnsOf(t),
              format);
        });
  }

  @Test
  void aModelBeyondTwoBillionWeightsShouldTakeAStep() {
    LlamaConfig config = qwen(VOCABULARY, 22);
    assertThat(config.layout().length()).isGreaterThan(Integer.MAX_VALUE);
    Float32Vector few = values(32 * 608);
    few.scale(0.05f);
    MemorySegment piece = store(few, WeightFormat.Q4_0);
    MemorySegment matrices = Arena.ofAuto().allocate(WeightFormat.Q4_0.bytes(2560 * 9728));
    for (long at = 0; at < matrices.byteSize(); at += piece.byteSize()) {
      MemorySegment.copy(piece, 0, matrices, at, piece.byteSize());
    }
    LoraLayout layout =
        new LoraLayout(
            config.layout(), List.of(linear("21.mlp.down_proj", 2, 1)), List.of(), List.of());
    int n = (int) layout.adapters().length();
    try (FrozenBase base = new FrozenBase(DEVICE, aliased(config.layout(), matrices));
        Model model =
            FrozenModels.adapted(DEVICE, config.create(DEVICE, TextLimits.of(1, 1)), layout, base);
        DeviceArena x = DEVICE.allocate("parameters", n);
        DeviceArena dx = DEVICE.allocate("a gradient", n)) {
      Batch batch = new Batch.Tokens(1, 1, new int[] {3}, new int[] {5});
      Float32Vector initial = Float32Vector.allocate(n);
      model.initialize(initial, 1);
      DEVICE.upload(initial, x.all());
      double before = model.lossAndGradient(batch, x.all(), dx.all());
      DEVICE.axpy((float) (-0.02 / DEVICE.squaredNorm(dx.all())), dx.all(), x.all());
      assertThat(model.loss(batch, x.all())).isCloseTo(before - 0.02, within(0.004));
    }
  }

  @Test
  void activationsOfFourBillionWeightsShouldBeSmallerThanTheirFourBitBase() {
    LlamaConfig config = qwen(151_936, 36);
    // These weights are never read.
    StoredWeights weights = aliased(config.layout(), MemorySegment.NULL.reinterpret(1L << 30));
    LoraLayout layout = adapters(config, LoraConfig.ALL);
    TextLimits limits = TextLimits.of(1, 512);
    try (FrozenBase base = new FrozenBase(DEVICE, weights)) {
      List<Long> megabytes =
          Stream.of(limits, new TextLimits(1, 1, 512, true), limits.withoutGradients())
              .map(l -> FrozenModels.adapted(DEVICE, config.create(DEVICE, l), layout, base))
              .map(model -> model.memory().elements() * Float.BYTES / 1_000_000)
              .toList();
      assertThat(megabytes.get(0)).isLessThan(1650);
      assertThat(megabytes.get(1)).isLessThan(500);
      assertThat(megabytes.get(2)).isLessThan(250);
    }
  }
}
