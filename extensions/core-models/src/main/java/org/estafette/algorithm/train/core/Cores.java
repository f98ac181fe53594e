package org.estafette.algorithm.train.core;

import java.util.ArrayList;
import java.util.List;
import org.estafette.algorithm.model.Core;
import org.estafette.algorithm.model.CoreSize;
import org.estafette.algorithm.model.Decoder;
import org.estafette.algorithm.model.DecoderConfig;
import org.estafette.algorithm.model.GptConfig;
import org.estafette.algorithm.model.HasCore;
import org.estafette.algorithm.model.Mlp;
import org.estafette.algorithm.model.MlpConfig;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.model.llama.LlamaConfig;
import org.estafette.notice.Require;

/** Cuts the cores out of the built-in models, and out of those that implement {@link HasCore}. */
public final class Cores {
  private Cores() {}

  /** Whether a model contains smaller ones of its own family. */
  public static boolean areIn(Model model) {
    return model instanceof Decoder || model instanceof Mlp || model instanceof HasCore;
  }

  public static Model of(Model full, CoreSize size) {
    return switch (full) {
      case Decoder decoder -> decoder.with(of(decoder.config(), size));
      case Mlp perceptron -> perceptron.with(of(perceptron.config(), size));
      default -> ((HasCore) full).core(size);
    };
  }

  public static Core slices(Model full, CoreSize size) {
    return switch (full) {
      case Decoder decoder -> {
        DecoderConfig config = decoder.config();
        yield Core.of(config.layout(), of(config, size).layout(), config::stacked);
      }
      case Mlp perceptron -> Core.of(full.layout(), of(perceptron.config(), size).layout());
      default -> ((HasCore) full).slices(size);
    };
  }

  /**
   * The configuration of a decoder's core.
   *
   * @throws IllegalArgumentException if there is none of that size
   */
  public static DecoderConfig of(DecoderConfig full, CoreSize size) {
    int layers = size.layersOf(full.layers());
    if (full instanceof GptConfig gpt) {
      return new GptConfig(
          gpt.vocabulary(),
          gpt.context(),
          layers,
          gpt.heads(),
          gpt.width(),
          size.unitsOf(gpt.inner()),
          gpt.tied());
    }
    LlamaConfig llama = (LlamaConfig) full;
    return new LlamaConfig(
        llama.vocabulary(),
        llama.width(),
        size.unitsOf(llama.inner()),
        llama.attention(),
        llama.windows().subList(0, layers),
        llama.rotations().subList(0, layers),
        llama.epsilon(),
        llama.innerBias(),
        llama.tied(),
        llama.variant());
  }

  private static MlpConfig of(MlpConfig full, CoreSize size) {
    Require.argument(
        size.layers() <= 0,
        "core.layers with a perceptron, which cannot skip a layer (expected core.width alone)");
    List<Integer> kept = new ArrayList<>(full.widths());
    kept.subList(1, kept.size() - 1).replaceAll(size::unitsOf);
    return new MlpConfig(kept, full.activation(), full.initialization());
  }
}
