package org.estafette.training.machine;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.DoubleSupplier;
import java.util.function.ToDoubleFunction;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.Example;
import org.estafette.algorithm.model.FrozenBase;
import org.estafette.algorithm.model.InitialValues;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.model.TextLimits;
import org.estafette.algorithm.model.lora.FrozenModels;
import org.estafette.algorithm.model.lora.LoraConfig;
import org.estafette.algorithm.model.lora.LoraLayout;
import org.estafette.device.Device;
import org.estafette.device.DeviceArena;
import org.estafette.device.DeviceVector;
import org.estafette.format.model.ModelArchitecture;
import org.estafette.kernel.WeightFormat;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.StoredMatrix;
import org.estafette.memory.StoredWeights;
import org.estafette.memory.TensorSpec;
import org.estafette.notice.Texts;

/**
 * What a device computes for its {@link DeviceProof}: one step of a fine-tune in miniature. It is a
 * Llama with grouped queries, a base in bfloat16 and adapters, on packed examples. All numbers come
 * from a seed, and are the same on every machine.
 *
 * @param base the frozen weights, whose names are also those of transformers
 * @param parameters of the adapters; not to be changed. No matrix is zero, so each has a gradient
 * @param batch packed examples with ignored targets and padding; not to be changed
 * @param cost its sizes, by which its speed is converted to another model's
 * @param timer gives the seconds of a step
 */
public record ProofModel(
    ModelArchitecture architecture,
    StoredWeights base,
    LoraLayout adapters,
    Float32Vector parameters,
    Batch.Tokens batch,
    TokenCost cost,
    ToDoubleFunction<Runnable> timer) {
  /** Change it with anything else here, so that remembered verdicts expire. */
  private static final long SEED = 1;

  private static final String CONFIG =
      """
      {"model_type": "llama", "architectures": ["LlamaForCausalLM"], "vocab_size": 256,
       "hidden_size": %d, "intermediate_size": %d, "num_hidden_layers": 2,
       "num_attention_heads": %d, "num_key_value_heads": 2, "head_dim": %d,
       "max_position_embeddings": 256, "rms_norm_eps": 1e-5, "rope_theta": 10000.0,
       "hidden_act": "silu", "tie_word_embeddings": false, "torch_dtype": "bfloat16"}
      """;

  /** Long enough for the JVM to compile the kernels, and for a GPU to raise its clock. */
  private static final long TIMED_NANOS = 3_000_000_000L;

  /** Its heads are wide enough for the tensor cores, and one example exceeds a tile of theirs. */
  static ProofModel small() {
    return of(
        128, 192, 32, List.of(List.of(71, 25), List.of(9, 30, 18)), ProofModel::fastestInFixedTime);
  }

  /** {@code examples} are the lengths of those in each sequence; the first has no padding. */
  private static ProofModel of(
      int width,
      int inner,
      int head,
      List<List<Integer>> examples,
      ToDoubleFunction<Runnable> timer) {
    ModelArchitecture architecture =
        ModelArchitecture.parse(Texts.format(CONFIG, width, inner, width / head, head));
    Layout layout = architecture.layout();
    LoraLayout adapters =
        new LoraLayout(new LoraConfig(8, 16, List.of(LoraConfig.ALL)), layout, false);
    Float32Vector parameters = random(adapters.adapters(), 0.25, SEED + 1);
    Batch.Tokens batch = packs(architecture.vocabulary(), examples);
    TokenCost cost =
        new TokenCost(
            width,
            head,
            architecture.layers(),
            TokenCost.matricesOf(layout),
            adapters.adapters().parameters(),
            architecture.vocabulary(),
            batch.length());
    return new ProofModel(architecture, frozen(layout), adapters, parameters, batch, cost, timer);
  }

  /** A model of 6 million parameters for timing. A GPU gets a batch that keeps it busy. */
  public static ProofModel forSpeed(boolean gpu) {
    return of(
        512,
        1536,
        64,
        Collections.nCopies(gpu ? 32 : 1, List.of(256)),
        ProofModel::fastestInFixedTime);
  }

  /**
   * One whose blocks resemble those of a run, as far as they stay small, to be timed in its place.
   *
   * @param tokens that the run computes at once
   * @param gpu whether it is for a GPU, whose speed depends on how much it gets at once
   * @param seconds after which its timing begins no further step
   */
  public static ProofModel like(TokenCost run, int tokens, boolean gpu, double seconds) {
    int head = Integer.highestOneBit(Math.clamp(run.head(), 8, 64));
    int width = Math.ceilDiv(Math.min(run.width(), gpu ? 1024 : 512), 2 * head) * 2 * head;
    int length = Math.clamp(run.length(), 8, 256);
    // More tokens make up for narrower blocks, so that an operation is as large as in the run.
    double wider = (double) run.width() / width;
    int all = (int) Math.min(tokens * wider * wider, gpu ? 8192 : 512);
    return of(
        width,
        3 * width,
        head,
        Collections.nCopies(Math.max(1, all / length), List.of(length)),
        step -> SettledTime.of(step, seconds));
  }

  /**
   * The speed of the fastest of some steps; NaN if those of a model {@link #like} a run's do not
   * settle.
   *
   * @param step computes the loss and the gradient of the batch, and waits for the device
   */
  public double tokensPerSecond(Runnable step) {
    return batch.tokens() / timer.applyAsDouble(step);
  }

  private static double fastestInFixedTime(Runnable step) {
    long began = System.nanoTime();
    long fastest = Long.MAX_VALUE;
    for (long now = began; now - began < TIMED_NANOS; ) {
      long before = now;
      step.run();
      now = System.nanoTime();
      fastest = Math.min(fastest, now - before);
    }
    return Math.max(1, fastest) / 1e9;
  }

  /** The mean loss and its gradient, as the built-in engine computes them on that device. */
  double lossAndGradient(Device device, Float32Vector gradient) {
    return compute(device, gradient, DoubleSupplier::getAsDouble);
  }

  /** The speed of the built-in engine on that device. */
  public double tokensPerSecond(Device device) {
    return compute(
        device,
        Float32Vector.allocate(parameters.length()),
        step ->
            tokensPerSecond(() -> {
              double _ = step.getAsDouble();
              device.synchronize();
            }));
  }

  /** {@code steps} takes some steps, each of which gives the loss, and returns the result. */
  private double compute(
      Device device, Float32Vector gradient, ToDoubleFunction<DoubleSupplier> steps) {
    TextLimits limits = TextLimits.of(batch.size(), batch.length());
    long n = parameters.length();
    try (FrozenBase frozen = new FrozenBase(device, base);
        Model model =
            FrozenModels.adapted(device, architecture.create(device, limits), adapters, frozen);
        DeviceArena values = device.allocate("the proof's parameters", n);
        DeviceArena result = device.allocate("the proof's gradient", n)) {
      DeviceVector x = values.all();
      device.upload(parameters, x);
      double figure = steps.applyAsDouble(() -> model.lossAndGradient(batch, x, result.all()));
      device.download(result.all(), gradient);
      return figure;
    }
  }

  /** At a gain of 1, a product keeps the size of its input, so that every layer matters. */
  private static Float32Vector random(Layout layout, double gain, long seed) {
    Float32Vector values = Float32Vector.allocate(layout.length());
    for (TensorSpec tensor : layout.tensors()) {
      if (tensor.shape().size() == 1) {
        Float32Vector norm = values.view(tensor);
        for (int i = 0; i < norm.length(); i++) {
          norm.set(i, 0.75 + i % 5 / 8.0);
        }
      } else {
        int inputs = tensor.name().contains("embed") ? 1 : StoredMatrix.columnsOf(tensor);
        InitialValues.uniform(values, layout, tensor.name(), gain * Math.sqrt(3.0 / inputs), seed);
      }
    }
    return values;
  }

  private static StoredWeights frozen(Layout layout) {
    Float32Vector wide = random(layout, 1, SEED);
    return new StoredWeights(
        layout,
        tensor -> {
          Float32Vector values = wide.view(tensor);
          short[] halves = new short[(int) tensor.size()];
          for (int i = 0; i < halves.length; i++) {
            halves[i] = (short) (Float.floatToRawIntBits((float) values.get(i)) >>> 16);
          }
          MemorySegment bytes = Arena.ofAuto().allocateFrom(ValueLayout.JAVA_SHORT, halves);
          return new StoredMatrix(
              bytes,
              StoredMatrix.rowsOf(tensor),
              StoredMatrix.columnsOf(tensor),
              WeightFormat.BFLOAT16);
        });
  }

  private static Batch.Tokens packs(int vocabulary, List<List<Integer>> examples) {
    Random random = new Random(SEED);
    int full = examples.getFirst().stream().mapToInt(Integer::intValue).sum();
    Batch.Tokens packs = Batch.Tokens.of(examples.size(), full);
    Arrays.fill(packs.targets(), Batch.Tokens.PADDING);
    for (int row = 0; row < packs.size(); row++) {
      int at = row * full;
      for (int length : examples.get(row)) {
        int[] tokens = new int[length];
        Arrays.setAll(tokens, _ -> random.nextInt(vocabulary));
        BitSet answer = new BitSet();
        answer.set(length / 3, length);
        new Example(tokens, answer).copyTo(packs, at);
        at += length;
      }
    }
    return packs;
  }
}
