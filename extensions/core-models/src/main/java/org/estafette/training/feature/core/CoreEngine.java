package org.estafette.training.feature.core;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.algorithm.model.Core;
import org.estafette.algorithm.model.CoreSize;
import org.estafette.algorithm.model.LanguageModel;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.model.Score;
import org.estafette.algorithm.model.TextLimits;
import org.estafette.algorithm.model.lora.FrozenModels;
import org.estafette.algorithm.model.lora.LoraLayout;
import org.estafette.algorithm.train.DeviceTrainer;
import org.estafette.algorithm.train.DeviceValidator;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.algorithm.train.core.AlternatingTrainer;
import org.estafette.algorithm.train.core.CoreTrainer;
import org.estafette.algorithm.train.core.Cores;
import org.estafette.device.Device;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Footprint;
import org.estafette.memory.Footprint.Place;
import org.estafette.memory.Layout;
import org.estafette.memory.Pages;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.engine.JavaEngine;
import org.estafette.training.engine.JavaModels;
import org.estafette.training.engine.Submodel;
import org.estafette.training.feature.core.CoreSection.Training;
import org.estafette.training.model.ConfiguredModel;
import org.jspecify.annotations.Nullable;

/**
 * The built-in engine for a model with a core, which workers train beside the full model or in its
 * place. With adapters, the core has those of its own layers.
 */
public final class CoreEngine extends JavaEngine {
  private final Setup setup;
  private final RunConfig config;
  private final CoreSize size;

  /** The core of the model without its adapters. */
  private final Core base;

  private final Core trained;
  private final @Nullable LoraLayout adapters;
  private final JavaModels submodels;

  /**
   * @throws ConfigException if the model has no such core
   */
  public CoreEngine(Setup setup) {
    super(setup);
    this.setup = setup;
    this.config = setup.plan().config();
    this.size = CoreSection.of(config).size().orElseThrow();
    this.base = slicesOfPlain();
    if (base.layout().equals(base.full())) {
      throw new ConfigException(
          "the core model is the whole model (expected a smaller core.width, or fewer"
              + " core.layers)");
    }
    this.adapters = setup.model().spec().adapters().map(this::ownAdapters).orElse(null);
    this.trained = adapters == null ? base : Core.of(setup.model().layout(), adapters.adapters());
    if (CoreSection.of(config).hasWeakWorkers()) {
      checkCoverage(trained.coverage());
    }
    // A loss that compares with the initial model compares the core with that one's core.
    this.submodels =
        models().ofPart(this::create, () -> cutAndFree(setup.model().initialParameters()));
  }

  private Core slicesOfPlain() {
    TextLimits limits = ConfiguredModel.limits(config.model(), setup.size().context(), false);
    try (Model model = setup.model().plain(setup.devices().of(0), limits)) {
      if (!Cores.areIn(model)) {
        throw new ConfigException(
            "a core model with model.kind = "
                + config.model().kind().name()
                + ", which has none (expected mlp, gpt, llama, a model of --model, or a class that"
                + " implements HasCore)");
      }
      return Cores.slices(model, size);
    }
  }

  private Model create(Device on, TextLimits limits, ConfiguredModel.Weights weights) {
    try (Model full = setup.model().plain(on, limits)) {
      Model core = Cores.of(full, size);
      return adapters == null
          ? core
          : FrozenModels.adapted(
              on, (LanguageModel) core, adapters, setup.model().base(on, weights));
    }
  }

  /** Where the core's parameters lie among those that the run trains. */
  public Core slices() {
    return trained;
  }

  /** A new scorer of the core, which takes the core's parameters. */
  public DeviceValidator newCoreScorer() {
    return newScorer(submodels);
  }

  @Override
  public Optional<Submodel> submodel() {
    return Optional.of(
        new Submodel() {
          @Override
          public Layout layout() {
            return trained.layout();
          }

          @Override
          public void gather(FlatVector all, FlatVector own) {
            trained.gather(all, own);
          }

          @Override
          public DeviceValidator newScorer() {
            return newCoreScorer();
          }

          @Override
          public Map<String, Double> figures(Score score) {
            return score.classifies()
                ? Map.of("core_loss", score.loss(), "core_accuracy", score.accuracy())
                : Map.of("core_loss", score.loss());
          }
        });
  }

  @Override
  public LocalTrainer newTrainer(int index, @Nullable PushEncoder encoder) {
    return newTrainer(index, CoreSection.of(config).trainingOf(index), encoder);
  }

  @Override
  public LocalTrainer newSimulatedTrainer(int slot, @Nullable PushEncoder encoder) {
    return newTrainer(0, CoreSection.of(config).trainingOf(slot), encoder);
  }

  private LocalTrainer newTrainer(int index, Training training, @Nullable PushEncoder encoder) {
    return switch (training) {
      case FULL -> newDeviceTrainer(index, encoder);
      case CORE ->
          new CoreTrainer(trained, newTrainer(submodels, index, null, copiesDuringSteps(index)));
      case ALTERNATE -> {
        DeviceTrainer ofCore = newTrainer(submodels, index, null, false);
        try {
          yield new AlternatingTrainer(
              setup.devices().of(index), trained, newDeviceTrainer(index, encoder), ofCore);
        } catch (RuntimeException e) {
          ofCore.close();
          throw e;
        }
      }
    };
  }

  /** A worker's share of the work is its share of the parameters. */
  @Override
  public double workOf(int slot) {
    return switch (CoreSection.of(config).trainingOf(slot)) {
      case FULL -> 1;
      case CORE -> share();
      case ALTERNATE -> (1 + share()) / 2;
    };
  }

  @Override
  protected Footprint lossFootprint() {
    return super.lossFootprint().plus(submodels.lossFootprint());
  }

  /** A weak worker among full workers is counted as a full worker, which needs more memory. */
  @Override
  protected Footprint workerFootprint() {
    return switch (CoreSection.of(config).training()) {
      case FULL -> super.workerFootprint();
      case ALTERNATE -> super.workerFootprint().plus(trainerFootprint(submodels, false));
      case CORE -> trainerFootprint(submodels, copiesDuringSteps(0)).plus(ofCoreAlone());
    };
  }

  /**
   * The core's parameters at the start of a round, and the part of a push that does not fit into
   * the core's smaller gradient.
   */
  private Footprint ofCoreAlone() {
    long bytes = Float.BYTES * trained.layout().length();
    long vector = Float.BYTES * setup.model().layout().length();
    long push = site() == Site.CPU && Pages.releases(vector) ? vector : 0;
    return Footprint.of(WORKER, "start of the core model's round", Place.HOST, bytes)
        .plus(Footprint.of(WORKER, "push", Place.HOST, Math.max(bytes, push - bytes)));
  }

  @Override
  protected Footprint scorerFootprint() {
    try (Model probe = submodels.inspectValidated()) {
      long bytes = Float.BYTES * probe.layout().length();
      return super.scorerFootprint()
          .plus(DeviceValidator.footprint(VALIDATION, setup.devices().of(0), probe))
          .plus(Footprint.of(VALIDATION, "parameters of the core model", Place.HOST, bytes));
    }
  }

  @Override
  public List<Notice> introduction() {
    return List.of(Notice.labelled("core", describe()));
  }

  @Override
  public Map<String, String> facts() {
    Map<String, String> facts = new LinkedHashMap<>(Map.of("core", describe()));
    facts.putAll(super.facts());
    return facts;
  }

  private LoraLayout ownAdapters(LoraLayout all) {
    LoraLayout own = all.within(base.layout());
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

  private double share() {
    return (double) base.layout().parameters() / base.full().parameters();
  }

  /** Tells users the core's size, and which workers of this machine train it. */
  private String describe() {
    Training training = CoreSection.of(config).training();
    List<Integer> weak = training == Training.CORE ? List.of() : CoreSection.of(config).weak();
    String workers =
        switch (training) {
          case ALTERNATE -> "workers train it and the full model in turn";
          case FULL -> "workers train the full model";
          case CORE -> "workers train only the core model";
        };
    return Texts.format(
        "%,d parameters (%.0f %%); %s%s",
        base.layout().parameters(),
        100 * share(),
        workers,
        weak.isEmpty() ? "" : ", but " + weak + " only the core model");
  }

  @Override
  public void close() {
    submodels.close();
    super.close();
  }
}
