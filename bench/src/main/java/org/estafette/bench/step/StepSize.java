package org.estafette.bench.step;

import java.util.Collections;
import java.util.Map;
import org.estafette.algorithm.model.DecoderConfig;
import org.estafette.algorithm.model.GptConfig;
import org.estafette.algorithm.model.LanguageModel;
import org.estafette.algorithm.model.TextLimits;
import org.estafette.algorithm.model.llama.LlamaConfig;
import org.estafette.algorithm.model.llama.Rotary;
import org.estafette.bench.NoiseText;
import org.estafette.device.Device;

/** The measured models. */
@SuppressWarnings("ImmutableEnumChecker") // All model configurations are records.
enum StepSize {
  /** A GPT over bytes, untied: 128 wide, 4 layers, 4 heads, context 128, batch 16. */
  S(new GptConfig(GptConfig.BYTES, 128, 4, 4, 128, false), 128, 16, 20, 60, 2, 1.8),
  /** A GPT over bytes, untied: 384 wide, 6 layers, 6 heads, context 256, batch 8. */
  M(new GptConfig(GptConfig.BYTES, 256, 6, 6, 384, false), 256, 8, 2, 10, 1.5, 1.7),
  /** A Llama of 15 million parameters, most of them for 32,000 tokens; context 256, batch 8. */
  LLAMA(llama(), 256, 8, 2, 6, 1.5, 1.7);

  final DecoderConfig config;
  final int context;
  final int batch;

  /** Steps per measurement: about two seconds. */
  final int steps;

  /** Steps over which allocation is measured; the target is 0 bytes. */
  final int allocationSteps;

  /** Target ratio to PyTorch. */
  final double wantedRatio;

  /** Target throughput of two workers relative to one. */
  final double wantedScaling;

  StepSize(
      DecoderConfig config,
      int context,
      int batch,
      int steps,
      int allocationSteps,
      double wantedRatio,
      double wantedScaling) {
    this.config = config;
    this.context = context;
    this.batch = batch;
    this.steps = steps;
    this.allocationSteps = allocationSteps;
    this.wantedRatio = wantedRatio;
    this.wantedScaling = wantedScaling;
  }

  private static LlamaConfig llama() {
    return new LlamaConfig(
        32_000,
        288,
        768,
        new LlamaConfig.Attention(6, 6, 48, false, false, false),
        Collections.nCopies(6, LlamaConfig.ALL),
        Rotary.standard(),
        1e-5,
        false,
        true);
  }

  LanguageModel create(Device device) {
    return config.create(device, TextLimits.of(batch, context));
  }

  /** The text that it learns. */
  NoiseText text() {
    return new NoiseText(context, config.vocabulary() / 2);
  }

  /** The configuration in the format of Hugging Face transformers. */
  Map<String, Object> transformersConfig() {
    return config instanceof LlamaConfig llama
        ? llama.forTransformers(context)
        : ((GptConfig) config).forTransformers();
  }

  int tokens() {
    return batch * context;
  }

  long parameters() {
    return config.layout().parameters();
  }

  /** GFLOP/s by the usual estimate of 6 operations per parameter and token. */
  double gigaflops(double tokensPerSecond) {
    return 6e-9 * parameters() * tokensPerSecond;
  }
}
