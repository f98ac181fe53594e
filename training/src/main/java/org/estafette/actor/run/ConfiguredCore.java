package org.estafette.actor.run;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.estafette.actor.config.ConfigException;
import org.estafette.actor.config.CoreSection.Training;
import org.estafette.actor.config.RunConfig;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.model.Core;
import org.estafette.algorithm.model.CoreSize;
import org.estafette.algorithm.model.FrozenBase;
import org.estafette.algorithm.model.HasCore;
import org.estafette.algorithm.model.LanguageModel;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.model.lora.FrozenModels;
import org.estafette.algorithm.model.lora.LoraLayout;
import org.estafette.device.Device;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Pages;
import org.estafette.memory.TensorSpec;
import org.jspecify.annotations.Nullable;

/** The core of the configured model. With adapters, it has those of its own layers. */
public final class ConfiguredCore {
  private final RunConfig config;
  private final CoreSize size;

  /** Of the model without adapters. */
  private final Core base;

  private final Core trained;
  private final @Nullable LoraLayout adapters;
  private final ConfiguredLoss loss;

  /**
   * @param model the full one, without adapters
   * @param initial reads the full model's initial parameters
   * @throws ConfigException if the model has no such core
   */
  ConfiguredCore(
      RunConfig config,
      Dataset dataset,
      Model model,
      @Nullable FrozenModel frozen,
      Supplier<Float32Vector> initial) {
    this.config = config;
    this.size = config.core().size().orElseThrow();
    if (!(model instanceof HasCore whole)) {
      throw new ConfigException(
          "a core with model.kind = "
              + config.model().kind().name()
              + ", which has none (expected mlp, gpt, llama, a model of --model, or a class that"
              + " implements HasCore)");
    }
    this.base = whole.slices(size);
    if (base.layout().equals(base.full())) {
      throw new ConfigException(
          "the core is the whole model (expected a smaller core.width, or fewer core.layers)");
    }
    this.adapters = frozen == null ? null : ownAdapters(frozen.layout());
    this.trained =
        frozen == null || adapters == null
            ? base
            : Core.of(frozen.layout().adapters(), adapters.adapters());
    if (config.core().hasWeakWorkers()) {
      CoverageRules.check(config, trained.coverage());
    }
    // A loss that compares with the initial model compares the core with that one's core.
    this.loss = new ConfiguredLoss(config, dataset, () -> cutAndFree(initial.get()), _ -> {});
  }

  private LoraLayout ownAdapters(LoraLayout all) {
    Set<String> names =
        base.layout().tensors().stream().map(TensorSpec::name).collect(Collectors.toSet());
    LoraLayout own =
        new LoraLayout(
            base.layout(),
            all.lowRank().stream().filter(l -> names.contains(l.matrix())).toList(),
            all.inFull().stream().filter(names::contains).toList());
    if (own.adapters().length() == 0) {
      throw new ConfigException(
          "core.layers = " + size.layers() + ", which have no adapter (expected more layers)");
    }
    return own;
  }

  private Float32Vector cutAndFree(Float32Vector all) {
    Float32Vector part = trained.cutFrom(all);
    Pages.release(all);
    return part;
  }

  /** Where its parameters lie among those that the run trains. */
  public Core slices() {
    return trained;
  }

  /**
   * A new core with its own loss.
   *
   * @param full without adapters; is closed
   * @param weights the frozen base, asked for only with adapters
   */
  Model create(Device device, Model full, Supplier<FrozenBase> weights) {
    try (full) {
      Model core = ((HasCore) full).core(size);
      return adapters == null
          ? core
          : FrozenModels.adapted(device, (LanguageModel) core, adapters, weights.get());
    }
  }

  ConfiguredLoss loss() {
    return loss;
  }

  /** The work of a worker's mean step, where a full step has 1. It goes by the parameters. */
  public double workOf(int worker) {
    return switch (config.core().trainingOf(worker)) {
      case FULL -> 1;
      case CORE -> share();
      case ALTERNATE -> (1 + share()) / 2;
    };
  }

  private double share() {
    return (double) base.layout().parameters() / base.full().parameters();
  }

  /** Its size and who trains it here, for users. */
  public String describe() {
    Training training = config.core().training();
    List<Integer> weak = training == Training.CORE ? List.of() : config.core().weak();
    String workers =
        switch (training) {
          case ALTERNATE -> "workers train it and the full model in turn";
          case FULL -> "workers train the full model";
          case CORE -> "workers train only the core";
        };
    return String.format(
        Locale.ROOT,
        "%,d parameters (%.0f %%); %s%s",
        base.layout().parameters(),
        100 * share(),
        workers,
        weak.isEmpty() ? "" : ", but " + weak + " only the core");
  }
}
