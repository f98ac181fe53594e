package org.estafette.bench.gpu;

import org.estafette.algorithm.model.Gpt;
import org.estafette.algorithm.model.GptConfig;
import org.estafette.algorithm.train.AdamW;
import org.estafette.algorithm.train.DeviceTrainer;
import org.estafette.algorithm.train.LearningRate;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainerOptions;
import org.estafette.bench.NoiseText;
import org.estafette.device.Device;
import org.estafette.memory.Float32Vector;

/**
 * GPT-2 with 124 million parameters and context 1024, trained with AdamW on generated text. The
 * vocabulary is padded from 50,257 to 50,304, a multiple of 64, as in nanoGPT.
 *
 * @param config the model's dimensions
 * @param batch sequences per step
 */
record Gpt2(GptConfig config, int batch) {
  static Gpt2 of124Million(int batch) {
    return new Gpt2(new GptConfig(50_304, 1024, 12, 12, 768, true), batch);
  }

  /** A small model, for testing the check itself. */
  static Gpt2 small(int batch) {
    return new Gpt2(new GptConfig(96, 32, 2, 2, 64, true), batch);
  }

  int tokensPerStep() {
    return batch * config.context();
  }

  /**
   * Floating-point operations per token, forward and backward: 6 per parameter in a matrix product
   * (all except the position embeddings), plus 12·layers·width·context for attention (Chowdhery et
   * al., 2022). As usual, this ignores that causal attention needs only half of them.
   */
  double operationsPerToken() {
    double parameters =
        (double) config.layout().parameters() - (double) config.context() * config.width();
    return 6 * parameters + 12.0 * config.layers() * config.width() * config.context();
  }

  DeviceTrainer trainer(Device device) {
    return trainer(device, false);
  }

  /**
   * A trainer with the model's initial parameters.
   *
   * @param overlapped whether updates are exchanged during training steps
   */
  DeviceTrainer trainer(Device device, boolean overlapped) {
    TrainerOptions options =
        new TrainerOptions(AdamW.withDefaults(0.1), LearningRate.constant(3e-4), 1, false);
    DeviceTrainer trainer =
        new DeviceTrainer(
            device,
            new Gpt(device, config, batch),
            new NoiseText(config.context(), config.vocabulary() - 1),
            batch,
            options,
            overlapped);
    Float32Vector start = start(device);
    trainer.load(start);
    return trainer;
  }

  Float32Vector start(Device device) {
    Float32Vector start = Float32Vector.allocate(config.layout().length());
    try (Gpt gpt = new Gpt(device, config, 1)) {
      gpt.initialize(start, 1);
    }
    return start;
  }

  static TrainOrder order(int steps, long from) {
    return new TrainOrder(steps, 0, from, from, 1);
  }
}
