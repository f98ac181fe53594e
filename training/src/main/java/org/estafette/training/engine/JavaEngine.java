package org.estafette.training.engine;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.algorithm.data.Example;
import org.estafette.algorithm.data.ExampleDataset;
import org.estafette.algorithm.loss.LossModel;
import org.estafette.algorithm.model.Generator;
import org.estafette.algorithm.model.LanguageModel;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.train.DeviceTrainer;
import org.estafette.algorithm.train.DeviceValidator;
import org.estafette.algorithm.train.GradientReport;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.algorithm.train.TrainerOptions;
import org.estafette.device.Device;
import org.estafette.device.DeviceMemoryException;
import org.estafette.memory.Coverage;
import org.estafette.memory.CoverageBytes;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Footprint;
import org.estafette.memory.Footprint.Place;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.MethodChoice;
import org.estafette.training.config.key.MethodKind;
import org.estafette.training.config.section.EvaluationSection;
import org.estafette.training.config.section.ExchangeSection;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.feed.Feed;
import org.estafette.training.machine.DeviceCosts;
import org.estafette.training.machine.ProofModel;
import org.estafette.training.machine.WorkerDevices;
import org.estafette.training.method.ConfiguredMethods;
import org.estafette.training.model.AnswerLimit;
import org.estafette.training.model.ConfiguredModel;
import org.estafette.training.plan.PlanRefusal;
import org.estafette.training.plan.SharedModelKind;
import org.jspecify.annotations.Nullable;

/** The built-in engine: workers compute with our own kernels, on the devices of this JVM. */
public class JavaEngine implements Engine {
  /** Who holds the memory of a worker, and of a scorer. */
  protected static final String WORKER = "worker";

  protected static final String VALIDATION = "validation";

  private final Setup setup;
  private final RunConfig config;
  private final Feed feed;
  private final WorkerDevices devices;
  private final JavaModels models;
  private final boolean acceptsSmallerBatches;

  /** Throws a {@link ConfigException} if the model cannot be trained as configured. */
  public JavaEngine(Setup setup) {
    this.setup = setup;
    this.config = setup.plan().config();
    this.feed = setup.feed();
    this.devices = setup.devices();
    this.models = new JavaModels(setup);
    // A loss that does not suit the model says so before the run starts.
    try (Model probe = models.inspect()) {
      this.acceptsSmallerBatches = probe.acceptsSmallerBatches();
    }
    checkGradients(config, models::inspect);
    feed.checkTransform(models::inspect);
  }

  /** Refuses a model that cannot learn from the configured source of gradients. */
  public static void checkGradients(RunConfig config, Supplier<Model> models) {
    MethodChoice gradient = config.inner().gradient();
    if (!MethodKind.GRADIENT.provider(gradient).forwardOnly()) {
      return;
    }
    try (Model model = models.get()) {
      if (model instanceof LossModel loss
          && !loss.trainsWithoutBackwardPass()
          && loss.model().trainsWithoutBackwardPass()) {
        throw new ConfigException(
            "estafette.inner.gradient.source = "
                + gradient.name()
                + " has losses of its own (expected loss.kind = cross-entropy); leave out --loss");
      }
      if (!model.trainsWithoutBackwardPass()) {
        throw ConfigException.formatted(
            "estafette.inner.gradient.source = %s with model.kind = %s (expected mlp, or a"
                + " model of your own that learns without a backward pass)",
            gradient.name(), config.model().kind().name());
      }
    }
  }

  @Override
  public LocalTrainer newTrainer(int index, @Nullable PushEncoder encoder) {
    return newDeviceTrainer(index, encoder);
  }

  @Override
  public final boolean divides() {
    return acceptsSmallerBatches && setup.allowsParts();
  }

  /** A new trainer of the full model that belongs to no worker. */
  public final DeviceTrainer newTrainer() {
    return newTrainer(models, 0, null, false);
  }

  /** A worker's trainer of the full model. */
  protected final DeviceTrainer newDeviceTrainer(int index, @Nullable PushEncoder encoder) {
    DeviceTrainer trainer = newTrainer(models, index, encoder, copiesDuringSteps(index));
    try {
      for (int shard = 0; shard < feed.dataset().shards(); shard++) {
        checkCoverage(trainer.coverage(shard));
      }
    } catch (ConfigException e) {
      trainer.close();
      throw e;
    }
    return trainer;
  }

  /** Refuses a coverage if a worker of this run cannot train only those parameters. */
  protected final void checkCoverage(Coverage coverage) {
    if (coverage.isAll()) {
      return;
    }
    Optional<PlanRefusal> refusal = setup.plan().refusalOf(SharedModelKind.PARTIAL);
    if (refusal.isPresent()) {
      throw new ConfigException(refusal.get().message());
    }
    try {
      CoverageBytes.write(coverage);
    } catch (IllegalArgumentException e) {
      throw new ConfigException(String.valueOf(e.getMessage()));
    }
  }

  /** A trainer of these models, on the batches of that worker. */
  protected final DeviceTrainer newTrainer(
      JavaModels of, int index, @Nullable PushEncoder encoder, boolean asyncCopies) {
    Device device = devices.of(index);
    DeviceTrainer trainer;
    try {
      trainer = newTrainer(of, device, encoder, asyncCopies);
    } catch (DeviceMemoryException e) {
      if (!of.beginRecomputing()) {
        throw e;
      }
      trainer = newTrainer(of, device, encoder, asyncCopies);
    }
    trainer.trainOn(feed.batches(index), feed.transform(), config.seed());
    if (setup.rewards().isPresent()) {
      of.learnFrom(setup.rewards().get(), trainer, device, index);
    }
    return trainer;
  }

  private DeviceTrainer newTrainer(
      JavaModels of, Device device, @Nullable PushEncoder encoder, boolean asyncCopies) {
    return new DeviceTrainer(
        device,
        of.create(device),
        feed.dataset(),
        config.model().stepBatch(),
        ConfiguredMethods.trainer(config, feed.budget().steps(), encoder),
        asyncCopies);
  }

  /** Copies on the CPU take place between two steps, and need no buffer. */
  protected final boolean copiesDuringSteps(int index) {
    return config.exchange().overlap() != ExchangeSection.Overlap.OFF && !isCpu(devices.of(index));
  }

  private static boolean isCpu(Device device) {
    return device.name().equals("cpu");
  }

  @Override
  public final boolean scores() {
    return true;
  }

  @Override
  public final DeviceValidator newScorer() {
    return newScorer(models);
  }

  /** A scorer of these models. */
  protected final DeviceValidator newScorer(JavaModels of) {
    return newScorer(of.createValidated(devices.of(0)));
  }

  @Override
  public final DeviceValidator newScorer(MappedModel weights) {
    Device device = devices.of(0);
    LanguageModel plain = (LanguageModel) setup.model().plain(device, models.limitsOfValidation());
    return newScorer(weights.create(device, plain, config.device().memory()));
  }

  private DeviceValidator newScorer(Model model) {
    return new DeviceValidator(devices.of(0), model, feed.dataset(), config.model().stepBatch());
  }

  @Override
  public final boolean isMappable() {
    // Another loss may need the parameters, as DPO does for its reference.
    return setup.model().spec().decoder() && !setup.plan().needsReference();
  }

  /** Measures gradients at these parameters, on that many batches of validation data. */
  public final GradientReport gradients(Float32Vector parameters, long batches) {
    Device device = devices.of(0);
    return GradientReport.measure(
        device,
        models.create(device),
        feed.dataset(),
        config.model().stepBatch(),
        parameters,
        batches);
  }

  @Override
  public final Memory memory() {
    Device device = devices.of(0);
    DeviceCosts costs = new DeviceCosts(device);
    ConfiguredModel model = setup.model();
    long rounding =
        model.spec().adapters().isEmpty()
            ? 0
            : costs.rounding(model.spec().base(), model::baseBytes);
    // The thread that builds the trainers uses the device too.
    Footprint builder = costs.ofThread("JVM", Footprint.NONE);
    return new Memory(
        model
            .baseFootprint(device)
            .plus(Footprint.of("base", "rounding to whole pages", Place.DEVICE, rounding))
            .plus(builder),
        model.streamedBaseFootprint(device).plus(builder),
        lossFootprint(),
        costs.ofThread(WORKER, workerFootprint()),
        costs.ofThread(VALIDATION, scorerFootprint()));
  }

  /** What the losses keep. */
  protected Footprint lossFootprint() {
    return models.lossFootprint();
  }

  /** What a worker holds, activations included. */
  protected Footprint workerFootprint() {
    Footprint trainer = trainerFootprint(models, copiesDuringSteps(0));
    long cache = Float.BYTES * models.cacheElements();
    trainer = trainer.plus(Footprint.of(WORKER, "KV cache of the answers", Place.DEVICE, cache));
    long vector = Float.BYTES * setup.model().layout().length();
    return feed.keepsLocalModel()
        ? trainer.plus(Footprint.of(WORKER, "local model of the curriculum", Place.DEVICE, vector))
        : trainer;
  }

  /** What a trainer of these models holds. */
  protected final Footprint trainerFootprint(JavaModels of, boolean asyncCopies) {
    TrainerOptions options = ConfiguredMethods.trainer(config, 1, null);
    try (Model probe = of.inspect()) {
      return DeviceTrainer.footprint(WORKER, devices.of(0), probe, options, asyncCopies);
    }
  }

  /** What a validation holds. */
  protected Footprint scorerFootprint() {
    try (Model probe = models.inspectValidated()) {
      long cache = config.output().evaluation().sample() > 0 ? TextSampler.cacheElements(probe) : 0;
      if (config.output().evaluation().judge().equals(EvaluationSection.BY_REWARDS)
          && feed.dataset() instanceof ExampleDataset problems) {
        cache = heldOutCacheElements(probe, problems);
      } else if (!config.output().evaluation().judge().isEmpty()) {
        long one = TextSampler.cacheElements(probe);
        long all = one * config.output().evaluation().questions();
        cache = Math.max(one, Math.min(all, Generator.BATCH_ELEMENTS));
      }
      return DeviceValidator.footprint(VALIDATION, devices.of(0), probe)
          .plus(
              Footprint.of(VALIDATION, "KV cache of a sample", Place.DEVICE, Float.BYTES * cache));
    }
  }

  private long heldOutCacheElements(Model probe, ExampleDataset problems) {
    List<Example> heldOut = problems.examples().validation();
    AnswerLimit limit = AnswerLimit.of(config, problems.tokenizer());
    int context = config.model().context();
    int longest =
        heldOut.stream()
            .mapToInt(each -> each.answerStart() + limit.tokens(each.counted()))
            .map(usual -> Math.max(usual, Math.min(usual + limit.reasoningTokens(), context)))
            .max()
            .orElse(1);
    return Generator.cacheElements(
        probe, Math.min(heldOut.size(), config.output().evaluation().questions()), longest);
  }

  @Override
  public final Site site() {
    return isCpu(devices.of(0)) ? Site.CPU : Site.GPU;
  }

  @Override
  public final void prepare() {
    setup.model().openBase();
  }

  @Override
  public final double tokensPerSecond(ProofModel model) {
    return model.tokensPerSecond(devices.of(0));
  }

  @Override
  public Map<String, String> facts() {
    Map<String, String> facts = new LinkedHashMap<>();
    models.describeLoss().ifPresent(loss -> facts.put("loss", loss));
    facts.put("device", devices.describe());
    return facts;
  }

  @Override
  public final List<String> gpus(int workers) {
    return devices.gpus(workers);
  }

  /** Makes the full model. */
  protected final JavaModels models() {
    return models;
  }

  @Override
  public void close() {
    models.close();
  }
}
