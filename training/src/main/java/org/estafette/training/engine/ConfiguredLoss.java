package org.estafette.training.engine;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.loss.CrossEntropy;
import org.estafette.algorithm.loss.Dpo;
import org.estafette.algorithm.loss.Loss;
import org.estafette.algorithm.loss.LossProvider;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.model.Model;
import org.estafette.device.Device;
import org.estafette.format.ModelFileException;
import org.estafette.format.model.FileDigests;
import org.estafette.format.model.HubModel;
import org.estafette.format.model.ModelFolder;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Footprint;
import org.estafette.memory.Pages;
import org.estafette.notice.Notice;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.MethodChoice;
import org.estafette.training.config.key.MethodKind;
import org.estafette.training.config.key.UserClasses;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.plan.Objective;
import org.estafette.training.plan.RunPlan;

/** The loss of a run's objective, with its options and its reference model. */
public final class ConfiguredLoss {
  private static final String KEY = "estafette." + MethodKind.LOSS.key();

  private final MethodChoice choice;
  private final boolean automatic;
  private final LossProvider provider;
  private final OptionValues options;
  private final Loss loss;

  /** The initial parameters that the loss has asked for. */
  private final List<Float32Vector> references = new CopyOnWriteArrayList<>();

  /** {@code initial} reads the parameters that the run began with, for a loss that needs them. */
  public ConfiguredLoss(
      RunPlan plan, Dataset dataset, Supplier<Float32Vector> initial, Consumer<Notice> notices) {
    RunConfig config = plan.config();
    this.automatic = config.loss().automatic();
    this.choice = plan.loss();
    this.provider = MethodKind.LOSS.provider(choice);
    this.options = MethodKind.LOSS.values(choice, provider);

    if (automatic
        && plan.objective() == Objective.CROSS_ENTROPY
        && !config.hasDefault("loss.beta")) {
      notices.accept(
          Notice.caution("no effect in this run: loss.beta (needs preferences as data)"));
    }
    if (plan.objective() == Objective.REWARDS && !config.server().outer().mean()) {
      // Leaving the zeros out would give a hostile worker the majority.
      notices.accept(
          Notice.caution(
              "outer.aggregation.rule with --reward: rounds with equal rewards push zeros, which"
                  + " can outvote the other pushes; raise --batch if most groups are equal"));
    }
    LossProvider.Request request =
        new LossProvider.Request(dataset, config.seed(), () -> read(config, initial), options);
    this.loss =
        UserClasses.call(MethodKind.LOSS.key(), choice.name(), () -> provider.create(request));
    if (plan.objective() == Objective.REWARDS && plan.needsReference()) {
      read(config, initial);
    }
  }

  /** With another loss, a node or a resumed run may not need these files, so say why it does. */
  private Float32Vector read(RunConfig config, Supplier<Float32Vector> initial) {
    try {
      checkAdapter(Path.of(config.model().adapter()), config.loss().adapterDigest());
      Float32Vector reference = initial.get();
      references.add(reference);
      return reference;
    } catch (IOException e) {
      throw withoutReference(config, e);
    } catch (UncheckedIOException e) {
      throw withoutReference(config, Objects.requireNonNull(e.getCause()));
    }
  }

  private static void checkAdapter(Path adapter, String digest) throws IOException {
    if (digest.isEmpty()) {
      return;
    }
    Path files = HubModel.folder(adapter);
    boolean exists = ModelFolder.hasAdapters(files);
    if (!exists || !FileDigests.ofModel(files).equals(FileDigests.parse(digest))) {
      throw ModelFileException.formatted(
          "%s has %s adapter (expected the files of loss.adapter-digest); say where they are"
              + " with --set model.adapter=DIR",
          adapter, exists ? "another" : "no");
    }
  }

  private ConfigException withoutReference(RunConfig config, IOException cause) {
    return new ConfigException(
        (config.rewards().enabled() ? "the KL term of rewards.beta" : "the loss " + choice.name())
            + " needs the model that the run began with: "
            + cause.getMessage(),
        cause);
  }

  /** The model with this loss. Closes the model if that fails. */
  Model applyTo(Model model, Device device) {
    return checked(model, () -> loss.applyTo(model, device));
  }

  /** The same for a model that is only validated. */
  Model applyForValidation(Model model, Device device) {
    return checked(model, () -> loss.applyForValidation(model, device));
  }

  private Model checked(Model model, Supplier<Model> wrapper) {
    try {
      Model result = UserClasses.call(MethodKind.LOSS.key(), choice.name(), wrapper);
      if (!result.layout().equals(model.layout())) {
        throw ConfigException.formatted(
            "%s = %s made a model with %s (expected %s)",
            KEY, choice.name(), result.layout(), model.layout());
      }
      return result;
    } catch (RuntimeException e) {
      model.close();
      throw e;
    }
  }

  /** Whether it is known to give the model nothing but the examples of a batch. */
  boolean keepsExamples() {
    return provider instanceof CrossEntropy || provider instanceof Dpo.Provider;
  }

  /** The value of one of its options. */
  public <T> T option(Option<T> option) {
    return options.get(option);
  }

  /** The initial parameters, for a loss that has asked for them. */
  public Float32Vector reference() {
    return references.getFirst();
  }

  /** What the initial parameters take that the loss has asked for. */
  Footprint footprint() {
    long elements = references.stream().mapToLong(Float32Vector::length).sum();
    return Footprint.of("loss", "reference model", Footprint.Place.HOST, Float.BYTES * elements);
  }

  /**
   * Frees the reference at once: fitting a run into memory makes one for each size that it tries.
   */
  public void close() {
    references.forEach(Pages::release);
  }

  /** The loss for the first lines of a run; empty for the usual one. */
  public Optional<String> describe() {
    if (choice.name().equals(CrossEntropy.NAME)) {
      return Optional.empty();
    }
    String values =
        provider.methodInfo().options().stream()
            .map(option -> ", " + option.name() + " = " + options.get(option))
            .collect(Collectors.joining());
    return Optional.of(
        choice.name() + values + (automatic ? ", because the data is preferences" : ""));
  }
}
