package org.estafette.bench.threads;

import java.util.Collections;
import java.util.List;
import org.estafette.algorithm.model.FrozenBase;
import org.estafette.algorithm.model.LanguageModel;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.model.TextLimits;
import org.estafette.algorithm.model.llama.LlamaConfig;
import org.estafette.algorithm.model.llama.Rotary;
import org.estafette.algorithm.model.lora.FrozenModels;
import org.estafette.algorithm.model.lora.LoraConfig;
import org.estafette.algorithm.model.lora.LoraLayout;
import org.estafette.algorithm.train.AdamW;
import org.estafette.algorithm.train.DeviceTrainer;
import org.estafette.algorithm.train.LearningRate;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainerOptions;
import org.estafette.bench.NoiseText;
import org.estafette.device.Device;
import org.estafette.kernel.WeightFormat;
import org.estafette.kernel.WeightKernels;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.StoredMatrix;
import org.estafette.memory.StoredWeights;
import org.estafette.memory.TensorSpec;
import org.jspecify.annotations.Nullable;

/** Training steps with AdamW on one sequence, for random weights of SmolLM2-135M's shape. */
final class Workload implements AutoCloseable {
  static final int CONTEXT = 512;
  private static final long SEED = 1;

  private final DeviceTrainer trainer;
  private final @Nullable FrozenBase base;
  private long steps;

  private Workload(Device device, Model model, Float32Vector start, @Nullable FrozenBase base) {
    this.base = base;
    this.trainer =
        new DeviceTrainer(
            device,
            model,
            new NoiseText(CONTEXT, 24_576),
            1,
            TrainerOptions.of(
                new AdamW(0.9, 0.999, 1e-8, 0.1, false), LearningRate.constant(1e-4)));
    trainer.load(start);
  }

  static Workload allWeights(Device device, int layers) {
    LanguageModel model = model(device, layers);
    return new Workload(device, model, initial(model), null);
  }

  /** Adapters of rank 8 for queries and values, on a base in bfloat16. */
  static Workload lora(Device device, int layers) {
    LanguageModel model = model(device, layers);
    Float32Vector weights = initial(model);
    FrozenBase base =
        new FrozenBase(device, new StoredWeights(model.layout(), t -> bfloat16(weights, t)));
    LoraConfig config = new LoraConfig(8, 16, List.of("q_proj", "v_proj"));
    Model adapted =
        FrozenModels.adapted(device, model, new LoraLayout(config, model.layout(), false), base);
    return new Workload(device, adapted, initial(adapted), base);
  }

  private static LanguageModel model(Device device, int layers) {
    return new LlamaConfig(
            49_152,
            576,
            1536,
            new LlamaConfig.Attention(9, 3, 64, false, false, false),
            Collections.nCopies(layers, LlamaConfig.ALL),
            Rotary.standard(),
            1e-5,
            false,
            true)
        .create(device, TextLimits.of(1, CONTEXT));
  }

  private static Float32Vector initial(Model model) {
    Float32Vector parameters = Float32Vector.allocate(model.layout().length());
    model.initialize(parameters, SEED);
    return parameters;
  }

  private static StoredMatrix bfloat16(Float32Vector weights, TensorSpec tensor) {
    Float32Vector stored = Float32Vector.allocate(tensor.size() / 2);
    WeightKernels.store(
        WeightFormat.BFLOAT16,
        weights.view(tensor).address(),
        stored.address(),
        (int) tensor.size());
    return new StoredMatrix(
        stored.segment(),
        StoredMatrix.rowsOf(tensor),
        StoredMatrix.columnsOf(tensor),
        WeightFormat.BFLOAT16);
  }

  void step() {
    trainer.train(new TrainOrder(1, 0, steps++, 0, 0), () -> false);
  }

  @Override
  public void close() {
    trainer.close();
    if (base != null) {
      base.close();
    }
  }
}
