package org.estafette.algorithm.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.ref.Reference;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.model.llama.LlamaConfig;
import org.estafette.algorithm.model.llama.LlamaVariant;
import org.estafette.algorithm.model.llama.Rotary;
import org.estafette.algorithm.model.llama.Rotation;
import org.estafette.algorithm.model.lora.FrozenModels;
import org.estafette.algorithm.model.lora.LoraConfig;
import org.estafette.algorithm.model.lora.LoraLayout;
import org.estafette.algorithm.model.lora.LowRank;
import org.estafette.algorithm.model.lora.TokenRows;
import org.estafette.device.Device;
import org.estafette.device.DeviceArena;
import org.estafette.device.DeviceVector;
import org.estafette.device.Devices;
import org.estafette.kernel.WeightFormat;
import org.estafette.kernel.WeightKernels;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.HiddenWeights;
import org.estafette.memory.Layout;
import org.estafette.memory.StoredMatrix;
import org.estafette.memory.StoredWeights;
import org.estafette.memory.TensorSpec;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Holds chains of stages against the whole model. */
class DecoderStagesTest {
  private static final Device DEVICE = Devices.open("cpu");
  private static final int VOCABULARY = 13;
  private static final int LAYERS = 4;
  private static final int WIDTH = 32;
  private static final int LENGTH = 24;
  private static final int SEQUENCES = 5;
  private static final String TABLE = "model.embed_tokens.weight";

  private static final LlamaConfig LLAMA = llama(LlamaVariant.PLAIN, false, true);
  private static final LlamaConfig FULL = llama(variant(LlamaVariant.Norms.BOTH), true, false);
  private static final LlamaConfig AFTER = llama(variant(LlamaVariant.Norms.AFTER), true, true);
  private static final GptConfig GPT = new GptConfig(VOCABULARY, LENGTH, LAYERS, 2, WIDTH, true);

  private final List<AutoCloseable> open = new ArrayList<>();

  /**
   * @param adapters null for full training
   */
  record Case(DecoderConfig config, @Nullable LoraLayout adapters, WeightFormat format) {}

  private record Result(double loss, float[] gradient) {}

  private static LlamaVariant variant(LlamaVariant.Norms norms) {
    boolean after = norms == LlamaVariant.Norms.AFTER;
    LlamaVariant.Scales scales = new LlamaVariant.Scales(2, 1, 0.7, 0.5);
    return new LlamaVariant(norms, !after, after, LlamaVariant.Gate.GELU, after, 1, scales);
  }

  private static LlamaConfig llama(LlamaVariant variant, boolean extras, boolean tied) {
    return new LlamaConfig(
        VOCABULARY,
        WIDTH,
        64,
        new LlamaConfig.Attention(4, 1, 8, extras, extras, extras),
        List.of(LlamaConfig.ALL, 4, LlamaConfig.ALL, 6),
        extras
            ? List.of(Rotary.standard(), Rotation.NONE, Rotary.standard(), Rotary.standard())
            : Collections.nCopies(LAYERS, Rotary.standard()),
        1e-5,
        extras,
        tied,
        variant);
  }

  private static Case full(DecoderConfig config) {
    return new Case(config, null, WeightFormat.FLOAT32);
  }

  private static Case adapted(DecoderConfig config, WeightFormat format) {
    LoraConfig lora = new LoraConfig(3, 6, List.of(LoraConfig.ALL));
    return new Case(
        config, new LoraLayout(lora, config.layout(), config instanceof GptConfig), format);
  }

  private static Case some(DecoderConfig config, List<LowRank> lowRank, String... inFull) {
    return new Case(
        config,
        new LoraLayout(config.layout(), lowRank, List.of(inFull), List.of()),
        WeightFormat.BFLOAT16);
  }

  private static Case rows(DecoderConfig config, String... matrices) {
    List<TokenRows> rows = Stream.of(matrices).map(m -> new TokenRows(m, List.of(5, 1))).toList();
    return new Case(
        config, new LoraLayout(config.layout(), List.of(), List.of(), rows), WeightFormat.BFLOAT16);
  }

  private static LowRank linear(String part) {
    return new LowRank("model.layers." + part + ".weight", LowRank.Kind.LINEAR, 2, 2);
  }

  private static LowRank table(String name) {
    return new LowRank(name, LowRank.Kind.EMBEDDING, 2, 1.5);
  }

  static Stream<Named<Case>> cases() {
    return Stream.of(
        Named.of("Llama", full(LLAMA)),
        Named.of("all that a block can have", full(FULL)),
        Named.of("norms after the branches, and fused matrices", full(AFTER)),
        Named.of("GPT", full(GPT)),
        Named.of("untied GPT", full(new GptConfig(VOCABULARY, LENGTH, LAYERS, 2, WIDTH, false))),
        Named.of("adapted Llama", adapted(LLAMA, WeightFormat.BFLOAT16)),
        Named.of("adapted Llama in 4 bits", adapted(LLAMA, WeightFormat.Q4_0)),
        Named.of("adapted full blocks in 8 bits", adapted(FULL, WeightFormat.Q8_0)),
        Named.of("adapted norms after", adapted(AFTER, WeightFormat.FLOAT16)),
        Named.of("adapted GPT", adapted(GPT, WeightFormat.Q8_0)),
        Named.of("only an adapter of a tied table", some(LLAMA, List.of(table(TABLE)))),
        Named.of("only rows of a tied table", rows(LLAMA, TABLE)),
        Named.of("only rows of a table and the output", rows(FULL, TABLE, "lm_head.weight")),
        Named.of("only a tied table in full", some(LLAMA, List.of(), TABLE)),
        Named.of("a GPT's tables", some(GPT, List.of(table("wte.weight"), table("wpe.weight")))),
        Named.of("only the third network", some(FULL, List.of(linear("2.mlp.up_proj")))),
        Named.of("only the first attention", some(FULL, List.of(linear("0.self_attn.o_proj")))),
        Named.of("only the output", some(FULL, List.of(), "lm_head.weight")),
        Named.of("only a GPT's last norm", some(GPT, List.of(), "ln_f.bias")),
        Named.of(
            "some tensors of a product in full",
            some(
                FULL,
                List.of(linear("1.self_attn.q_proj")),
                "model.layers.1.self_attn.k_proj.weight",
                "model.layers.1.self_attn.k_proj.bias",
                "model.layers.3.mlp.gate_proj.weight")));
  }

  @AfterEach
  void closeAll() throws Exception {
    for (AutoCloseable each : open.reversed()) {
      each.close();
    }
  }

  private <T extends AutoCloseable> T opened(T closeable) {
    open.add(closeable);
    return closeable;
  }

  /** With values that show wherever something reads what nobody has written. */
  private DeviceVector vector(long elements) {
    DeviceArena arena = opened(DEVICE.allocate("a test", elements + 1));
    DEVICE.fill(arena.all(), Float.NaN);
    return arena.all().slice(0, elements);
  }

  /** The same in every layout. */
  private static Float32Vector values(TensorSpec tensor, int version) {
    Random random = new Random(tensor.name().hashCode() + version);
    Float32Vector values = Float32Vector.allocate(tensor.size());
    for (long i = 0; i < values.length(); i++) {
      values.set(i, 0.6 * (random.nextFloat() - 0.5));
    }
    return values;
  }

  private DeviceVector parameters(Layout layout, int version) {
    DeviceVector x = vector(layout.length());
    layout.tensors().forEach(t -> DEVICE.upload(values(t, version), x.slice(t)));
    return x;
  }

  private static StoredMatrix stored(TensorSpec tensor, WeightFormat matrices) {
    WeightFormat format = tensor.shape().size() == 1 ? WeightFormat.BFLOAT16 : matrices;
    Float32Vector values = values(tensor, -1);
    MemorySegment bytes = Arena.ofAuto().allocate(format.bytes(tensor.size()));
    WeightKernels.store(format, values.address(), bytes.address(), (int) tensor.size());
    Reference.reachabilityFence(values);
    return new StoredMatrix(
        bytes, StoredMatrix.rowsOf(tensor), StoredMatrix.columnsOf(tensor), format);
  }

  /** A model whose frozen base has only these tensors. */
  private Model model(Case c, boolean recompute, Layout tensors) {
    LanguageModel plain = c.config.create(DEVICE, new TextLimits(SEQUENCES, 2, LENGTH, recompute));
    if (c.adapters == null) {
      return opened(plain);
    }
    StoredWeights weights = new StoredWeights(tensors, t -> stored(t, c.format));
    FrozenBase base = opened(new FrozenBase(DEVICE, weights));
    return opened(FrozenModels.adapted(DEVICE, plain, c.adapters, base));
  }

  private DecoderStages stages(Case c, boolean recompute, Layout tensors) {
    return FrozenModels.decoder(model(c, recompute, tensors)).map(DecoderStages::new).orElseThrow();
  }

  private DecoderStages withoutWeights(Case c, boolean recompute) {
    return stages(c, recompute, Layout.builder().build());
  }

  private StageModel stage(Case c, boolean recompute, LayerRange range, int slots) {
    Layout tensors = withoutWeights(c, recompute).baseTensors(range);
    return opened(stages(c, recompute, tensors).create(range, 2, slots));
  }

  private static Batch.Tokens text() {
    Random random = new Random(7);
    Batch.Tokens batch = Batch.Tokens.of(SEQUENCES, LENGTH);
    for (int i = 0; i < SEQUENCES * LENGTH; i++) {
      batch.inputs()[i] = random.nextInt(VOCABULARY);
      batch.targets()[i] = random.nextInt(VOCABULARY);
    }
    return batch;
  }

  /** Two chats in a sequence, which begin alike; the third sequence has no marks. */
  private static Batch.Tokens chats() {
    Batch.Tokens batch = text();
    for (int s : new int[] {0, 1, 3, 4}) {
      int at = s * LENGTH;
      System.arraycopy(batch.inputs(), 0, batch.inputs(), at, 8);
      System.arraycopy(batch.inputs(), 0, batch.inputs(), at + 11, 8 + s % 2);
      Arrays.fill(batch.targets(), at, at + 5 + s, Batch.Tokens.IGNORED);
      batch.targets()[at + 10] = Batch.Tokens.END;
      Arrays.fill(batch.targets(), at + 11, at + 20, Batch.Tokens.IGNORED);
      Arrays.fill(batch.targets(), at + 22 + s % 2, at + LENGTH, Batch.Tokens.PADDING);
    }
    return batch;
  }

  /** Of two, two and one sequences. */
  private static List<Batch.Tokens> microBatches(Batch.Tokens batch) {
    List<Batch.Tokens> all = new ArrayList<>();
    for (int s = 0; s < batch.size(); s += 2) {
      int size = Math.min(2, batch.size() - s);
      int from = s * LENGTH;
      int to = from + size * LENGTH;
      all.add(
          new Batch.Tokens(
              size,
              LENGTH,
              Arrays.copyOfRange(batch.inputs(), from, to),
              Arrays.copyOfRange(batch.targets(), from, to)));
    }
    return all;
  }

  private static float[] download(DeviceVector vector) {
    float[] values = new float[(int) vector.length()];
    DEVICE.download(vector, values, values.length);
    return values;
  }

  /** Sums over micro-batches, each with its own version of the parameters if they are stashed. */
  private Result ofWhole(Model model, Batch.Tokens batch, boolean stashed) {
    float[] sum = new float[(int) model.layout().length()];
    double loss = 0;
    List<Batch.Tokens> parts = stashed ? microBatches(batch) : List.of(batch);
    for (int m = 0; m < parts.size(); m++) {
      DeviceVector dx = vector(sum.length);
      float share = (float) parts.get(m).counted() / batch.counted();
      loss += share * model.lossAndGradient(parts.get(m), parameters(model.layout(), m), dx);
      float[] gradient = download(dx);
      for (int i = 0; i < sum.length; i++) {
        sum[i] += share * gradient[i];
      }
    }
    return new Result(loss, sum);
  }

  /** All forward passes come first, so that every slot is in use. */
  private Result ofChain(List<StageModel> chain, Layout whole, Batch.Tokens batch, boolean stash) {
    List<Batch.Tokens> micro = microBatches(batch);
    int last = chain.size() - 1;
    DeviceVector[][] x = new DeviceVector[chain.size()][micro.size()];
    List<DeviceVector> gradients = new ArrayList<>();
    for (int s = 0; s <= last; s++) {
      StageModel stage = chain.get(s);
      for (int m = 0; m < micro.size(); m++) {
        x[s][m] = parameters(stage.layout(), stash ? m : 0);
      }
      gradients.add(vector(stage.layout().length()));
      stage.beginGradient(gradients.get(s));
    }
    DeviceVector[] flowing = new DeviceVector[micro.size()];
    for (int s = 0; s < last; s++) {
      for (int m = 0; m < micro.size(); m++) {
        DeviceVector out = vector(chain.get(s).boundary(micro.get(m)));
        chain.get(s).forward(m, micro.get(m), x[s][m], flowing[m], out);
        flowing[m] = out;
      }
    }
    double loss = 0;
    for (int m : new int[] {1, 0, 2}) {
      DeviceVector d = vector(flowing[m].length());
      float scale = 1f / batch.counted();
      loss += chain.get(last).lossAndBackward(micro.get(m), x[last][m], flowing[m], scale, d);
      for (int s = last - 1; s >= 0; s--) {
        DeviceVector dIn = vector(d.length());
        chain.get(s).backward(m, x[s][m], d, s == 0 ? null : dIn);
        d = dIn;
      }
    }
    float[] sum = new float[(int) whole.length()];
    for (int s = 0; s <= last; s++) {
      chain.get(s).endGradient();
      float[] own = download(gradients.get(s));
      for (TensorSpec t : chain.get(s).layout().tensors()) {
        for (int i = 0; i < t.size(); i++) {
          sum[(int) whole.get(t.name()).offset() + i] += own[(int) t.offset() + i];
        }
      }
    }
    return new Result(loss / batch.counted(), sum);
  }

  private static void assertClose(Result actual, Result expected, Layout layout, double tolerance) {
    assertThat(actual.loss).isCloseTo(expected.loss, within(1e-6 * expected.loss));
    for (TensorSpec t : layout.tensors()) {
      double error = 0;
      double size = 0;
      for (int i = (int) t.offset(); i < t.offset() + t.size(); i++) {
        error += Math.pow(actual.gradient[i] - expected.gradient[i], 2);
        size += Math.pow(expected.gradient[i], 2);
      }
      assertThat(Math.sqrt(error)).as(t.name()).isLessThan(tolerance * Math.sqrt(size) + 1e-9);
    }
  }

  @ParameterizedTest
  @MethodSource("cases")
  void aChainShouldGiveTheLossAndGradientOfTheWholeModel(Case c) {
    for (boolean recompute : new boolean[] {false, true}) {
      Model whole = model(c, recompute, c.config.layout());
      // With weights in blocks, a last bit may decide how an activation is rounded to bfloat16.
      double tolerance = c.format.block() > 1 && !recompute ? 3e-3 : 1e-4;
      for (int[] ends : new int[][] {{0, 2, 4}, {0, 1, 3, 4}}) {
        List<StageModel> chain = new ArrayList<>();
        for (int s = 1; s < ends.length; s++) {
          chain.add(stage(c, recompute, new LayerRange(ends[s - 1], ends[s]), 3));
        }
        for (Batch.Tokens batch : List.of(text(), chats())) {
          boolean stash = recompute == (ends.length == 3);
          Result actual = ofChain(chain, whole.layout(), batch, stash);
          assertClose(actual, ofWhole(whole, batch, stash), whole.layout(), tolerance);
        }
      }
    }
  }

  @Test
  void aSingleStageShouldGiveTheBitsOfTheWholeModel() {
    Model whole = model(full(LLAMA), false, LLAMA.layout());
    StageModel stage = stage(full(LLAMA), false, new LayerRange(0, LAYERS), 1);
    Batch.Tokens batch = microBatches(chats()).getFirst();
    Result expected = ofWhole(whole, batch, false);
    DeviceVector dx = vector(whole.layout().length());
    stage.beginGradient(dx);
    double loss =
        stage.lossAndBackward(
            batch, parameters(stage.layout(), 0), null, 1f / batch.counted(), null);
    stage.endGradient();
    assertThat(loss / batch.counted()).isEqualTo(expected.loss);
    assertThat(download(dx)).isEqualTo(expected.gradient);

    stage.beginGradient(dx);
    stage.endGradient();
    assertThat(download(dx)).as("without a micro-batch").containsOnly(0);
  }

  @Test
  void aStageShouldNameOnlyItsOwnTensorsAndBothEndsATiedTable() {
    DecoderStages stages = withoutWeights(adapted(LLAMA, WeightFormat.Q8_0), false);
    assertThat(names(stages.baseTensors(new LayerRange(0, 1))))
        .hasSize(10)
        .allMatch(name -> name.equals(TABLE) || name.startsWith("model.layers.0."));
    assertThat(names(stages.baseTensors(new LayerRange(1, 2))))
        .hasSize(9)
        .allMatch(name -> name.startsWith("model.layers.1."));
    assertThat(names(stages.baseTensors(new LayerRange(3, 4))))
        .hasSize(11)
        .contains(TABLE, "model.norm.weight");
    assertThat(names(stages.parameters(new LayerRange(3, 4))))
        .hasSize(14)
        .allMatch(name -> name.contains("layers.3.") && name.contains("lora"));
    Layout gpt = withoutWeights(full(GPT), false).parameters(new LayerRange(1, 2));
    assertThat(gpt.hidden()).map(HiddenWeights::parts).containsExactly(3, 1, 1, 1);
  }

  private static List<String> names(Layout layout) {
    return layout.tensors().stream().map(TensorSpec::name).toList();
  }

  @Test
  void slotsShouldOnlyAddWhatIsKept() {
    LayerRange range = new LayerRange(1, 3);
    long input = 2L * LENGTH * WIDTH;
    for (DecoderConfig config : List.of(LLAMA, GPT)) {
      DecoderStages stages = withoutWeights(full(config), true);
      long slot =
          stages.create(range, 2, 3).memory().elements()
              - stages.create(range, 2, 2).memory().elements();
      assertThat(slot).isBetween(2 * input, 2 * input + input / 4);
    }
  }

  @Test
  void onlyTheLastStageShouldHaveLogits() {
    int vocabulary = 50_000;
    Case large = full(new GptConfig(vocabulary, LENGTH, LAYERS, 2, WIDTH, true));
    DecoderStages stages = withoutWeights(large, false);
    long logits = (long) LENGTH * vocabulary;
    assertThat(stages.create(new LayerRange(0, 3), 1, 2).memory().elements()).isLessThan(logits);
    assertThat(stages.create(new LayerRange(3, 4), 1, 2).memory().elements()).isGreaterThan(logits);
  }

  @Test
  void onlyRowsThatTheLossDependsOnShouldCrossABoundary() {
    StageModel stage = stage(full(LLAMA), false, new LayerRange(0, 2), 1);
    assertThat(stage.boundary(microBatches(text()).getFirst())).isEqualTo(stage.largestBoundary());
    // Chats of 10 and 11 tokens, of which the second shares 8.
    Batch.Tokens chats = microBatches(chats()).getLast();
    assertThat(stage.boundary(chats)).isEqualTo(13 * WIDTH);
    Arrays.fill(chats.targets(), Batch.Tokens.IGNORED);
    assertThat(stage.boundary(chats)).isZero();
  }

  @Test
  void costsShouldCountMultiplyAdds() {
    DecoderStages trained = withoutWeights(full(GPT), false);
    assertThat(trained.blockCost()).isEqualTo(3 * (12 * WIDTH * WIDTH + WIDTH * (LENGTH + 1)));
    assertThat(trained.outputCost()).isEqualTo(3 * VOCABULARY * WIDTH);
    DecoderStages frozen = withoutWeights(adapted(GPT, WeightFormat.Q8_0), false);
    // The matrices have no gradient, but their adapters of rank 3 have.
    assertThat(frozen.blockCost())
        .isEqualTo(trained.blockCost() - 12 * WIDTH * WIDTH + 3 * 3 * 16 * WIDTH);
    assertThat(frozen.outputCost()).isEqualTo(2 * VOCABULARY * WIDTH);
  }

  @Test
  void misuseShouldBeRefused() {
    assertThatThrownBy(() -> withoutWeights(full(GPT), false).create(new LayerRange(2, 5), 1, 1))
        .hasMessage("layers 2-4 (expected some of the model's layers 0-3)");
    StageModel stage = stage(full(GPT), false, new LayerRange(0, 2), 2);
    DeviceVector x = parameters(stage.layout(), 0);
    DeviceVector out = vector(stage.largestBoundary());
    assertThatThrownBy(() -> stage.forward(0, text(), x, null, out))
        .hasMessageContaining("5 sequences of 24 tokens (expected at most 2 of 24)");
    assertThatThrownBy(() -> stage.backward(1, x, out, null)).hasMessageContaining("is empty");
    Batch.Tokens batch = microBatches(text()).getFirst();
    assertThatThrownBy(() -> stage.lossAndBackward(batch, x, null, 1, null))
        .hasMessageContaining("no output layer");
  }
}
