package org.estafette.actor.machine;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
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

/**
 * What a device computes for its {@link DeviceProof}: one step of a fine-tune in miniature. It is a
 * Llama with grouped queries, a base in bfloat16 and adapters, on packed examples. All numbers come
 * from a seed, and are the same on every machine.
 */
public final class ProofModel {
  /** Change it with anything else here, so that remembered verdicts expire. */
  static final long SEED = 1;

  /** Heads of this width use the tensor cores. */
  private static final String CONFIG =
      """
      {"model_type": "llama", "architectures": ["LlamaForCausalLM"], "vocab_size": 256,
       "hidden_size": 128, "intermediate_size": 192, "num_hidden_layers": 2,
       "num_attention_heads": 4, "num_key_value_heads": 2, "head_dim": 32,
       "max_position_embeddings": 128, "rms_norm_eps": 1e-5, "rope_theta": 10000.0,
       "hidden_act": "silu", "tie_word_embeddings": false, "torch_dtype": "bfloat16"}
      """;

  private static final int LENGTH = 96;

  /** The examples of each sequence. One is longer than a tile of the attention. */
  private static final List<List<Integer>> EXAMPLES = List.of(List.of(71, 25), List.of(9, 30, 18));

  private final ModelArchitecture architecture = ModelArchitecture.parse(CONFIG);
  private final StoredWeights base = base(architecture.layout());
  private final LoraLayout adapters =
      new LoraLayout(new LoraConfig(8, 16, List.of(LoraConfig.ALL)), architecture.layout(), false);
  private final Float32Vector parameters = random(adapters.adapters(), 0.25, SEED + 1);
  private final Batch.Tokens batch = packs(architecture.vocabulary());

  ProofModel() {}

  public ModelArchitecture architecture() {
    return architecture;
  }

  /** The frozen weights. Their names are also those of transformers. */
  public StoredWeights base() {
    return base;
  }

  public LoraLayout adapters() {
    return adapters;
  }

  /** The adapters' values; not to be changed. No matrix is zero, so each has a gradient. */
  public Float32Vector parameters() {
    return parameters;
  }

  /** Packed examples with ignored targets and padding; not to be changed. */
  public Batch.Tokens batch() {
    return batch;
  }

  /** The mean loss and its gradient, as the built-in engine computes them on that device. */
  double lossAndGradient(Device device, Float32Vector gradient) {
    TextLimits limits = TextLimits.of(batch.size(), batch.length());
    long n = parameters.length();
    try (FrozenBase frozen = new FrozenBase(device, base);
        Model model =
            FrozenModels.adapted(device, architecture.create(device, limits), adapters, frozen);
        DeviceArena values = device.allocate("the proof's parameters", n);
        DeviceArena result = device.allocate("the proof's gradient", n)) {
      DeviceVector x = values.all();
      device.upload(parameters, x);
      double loss = model.lossAndGradient(batch, x, result.all());
      device.download(result.all(), gradient);
      return loss;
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

  private static StoredWeights base(Layout layout) {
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

  private static Batch.Tokens packs(int vocabulary) {
    Random random = new Random(SEED);
    Batch.Tokens packs = Batch.Tokens.of(EXAMPLES.size(), LENGTH);
    Arrays.fill(packs.targets(), Batch.Tokens.PADDING);
    for (int row = 0; row < packs.size(); row++) {
      int at = row * LENGTH;
      for (int length : EXAMPLES.get(row)) {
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
