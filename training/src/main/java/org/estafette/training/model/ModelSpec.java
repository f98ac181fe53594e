package org.estafette.training.model;

import java.util.Map;
import java.util.Optional;
import org.estafette.algorithm.model.Decoder;
import org.estafette.algorithm.model.Gpt;
import org.estafette.algorithm.model.LanguageModel;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.model.ModularModel;
import org.estafette.algorithm.model.lora.FrozenModels;
import org.estafette.algorithm.model.lora.LoraLayout;
import org.estafette.format.model.ModelArchitecture;
import org.estafette.memory.Layout;
import org.estafette.training.plan.Facts;

/**
 * What a model is made of. The server, the checkpoints and the planner know no more than this, so
 * they work with a model that only its engine can compute.
 *
 * @param base the tensors of the model without adapters
 * @param adapters the matrices that have one; empty if the model itself is trained
 * @param vocabulary of a language model; otherwise 0
 * @param decoder whether it is a transformer whose blocks we know
 * @param layers at whose ends it can be divided; 0 if it cannot be
 * @param transposed whether its matrices are stored inputs × outputs
 * @param modular whether a worker may have data for only some of its parts
 * @param transformersConfig the content of config.json; empty if transformers lacks the model
 * @param whyNotBuiltIn why the built-in engine cannot compute it; empty if it can
 */
public record ModelSpec(
    Layout base,
    Optional<LoraLayout> adapters,
    int vocabulary,
    boolean decoder,
    int layers,
    boolean transposed,
    boolean modular,
    Map<String, Object> transformersConfig,
    Optional<String> whyNotBuiltIn) {
  /** From a config.json alone. */
  static ModelSpec of(ModelArchitecture form) {
    boolean builtIn = form.whyNotBuiltIn().isEmpty();
    return new ModelSpec(
        form.layout(),
        Optional.empty(),
        form.vocabulary(),
        builtIn,
        builtIn ? form.layers() : 0,
        form.isTransposed(),
        false,
        form.content(),
        form.whyNotBuiltIn());
  }

  /** From a model that has no memory yet. A provider has no other way to describe one. */
  static ModelSpec of(Model shapes, Map<String, Object> transformersConfig) {
    return new ModelSpec(
        shapes.layout(),
        Optional.empty(),
        shapes instanceof LanguageModel text ? text.vocabulary() : 0,
        shapes instanceof Decoder,
        FrozenModels.decoder(shapes).map(Decoder::separableLayers).orElse(0),
        shapes instanceof Gpt,
        shapes instanceof ModularModel,
        transformersConfig,
        Optional.empty());
  }

  ModelSpec with(LoraLayout trained) {
    return new ModelSpec(
        base,
        Optional.of(trained),
        vocabulary,
        decoder,
        layers,
        transposed,
        modular,
        transformersConfig,
        whyNotBuiltIn);
  }

  /** The tensors that are trained and exchanged. */
  public Layout trained() {
    return adapters.map(LoraLayout::adapters).orElse(base);
  }

  /** Whether it predicts tokens. */
  public boolean isLanguageModel() {
    return vocabulary > 0;
  }

  /** What the planner asks of it. */
  public Facts.Model facts() {
    return new Facts.Model(decoder, layers, modular);
  }
}
