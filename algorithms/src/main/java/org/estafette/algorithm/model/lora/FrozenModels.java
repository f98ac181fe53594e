package org.estafette.algorithm.model.lora;

import java.util.List;
import java.util.Optional;
import org.estafette.algorithm.model.Decoder;
import org.estafette.algorithm.model.FrozenBase;
import org.estafette.algorithm.model.LanguageModel;
import org.estafette.algorithm.model.Model;
import org.estafette.device.Device;

/** Puts a language model on frozen weights. */
public final class FrozenModels {
  private FrozenModels() {}

  /**
   * A model whose parameters are the adapters alone. It allocates nothing on the device yet.
   *
   * @param base is closed with the result
   */
  public static LoraModel adapted(
      Device device, LanguageModel base, LoraLayout layout, FrozenBase weights) {
    return new LoraModel(device, base, layout, weights, false);
  }

  /**
   * The built-in decoder that computes a model, with or without adapters; empty if there is none.
   */
  public static Optional<Decoder> decoder(Model model) {
    return switch (model) {
      case Decoder decoder -> Optional.of(decoder);
      case LoraModel adapted -> adapted.decoder();
      default -> Optional.empty();
    };
  }

  /** A model without parameters, to generate and evaluate with: it takes a vector of length 0. */
  public static LoraModel plain(Device device, LanguageModel base, FrozenBase weights) {
    return adapted(
        device, base, new LoraLayout(base.layout(), List.of(), List.of(), List.of()), weights);
  }
}
