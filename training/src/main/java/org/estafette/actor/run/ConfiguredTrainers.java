package org.estafette.actor.run;

import java.util.List;
import java.util.Optional;
import org.estafette.actor.config.ConfigException;
import org.estafette.actor.config.CoreSection.Training;
import org.estafette.actor.config.ExchangeSection;
import org.estafette.actor.config.RunConfig;
import org.estafette.actor.process.Processes;
import org.estafette.actor.process.TrainerPlan;
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.model.Core;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.path.PathTrainer;
import org.estafette.algorithm.train.AlternatingTrainer;
import org.estafette.algorithm.train.CoreTrainer;
import org.estafette.algorithm.train.DeviceTrainer;
import org.estafette.algorithm.train.DeviceValidator;
import org.estafette.algorithm.train.GradientReport;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.algorithm.train.TrainerOptions;
import org.estafette.device.Device;
import org.estafette.device.DeviceMemoryException;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Footprint;
import org.estafette.memory.Footprint.Place;
import org.jspecify.annotations.Nullable;

/** Makes the trainers of a node: on its devices, or in external processes. */
public final class ConfiguredTrainers {
  private static final String VALIDATION = "validation";

  private final RunConfig config;
  private final Dataset dataset;
  private final ConfiguredBatches batches;
  private final ConfiguredModel model;
  private final ConfiguredCodecs codecs;
  private final StepBudget budget;
  private final WorkerDevices devices;
  private final ConfiguredThreads threads;
  private final @Nullable Processes processes;
  private final ProcessUsage usage;

  ConfiguredTrainers(
      RunConfig config,
      Dataset dataset,
      ConfiguredBatches batches,
      ConfiguredModel model,
      ConfiguredCodecs codecs,
      StepBudget budget,
      WorkerDevices devices,
      ConfiguredThreads threads,
      @Nullable Processes processes,
      ProcessUsage usage) {
    this.config = config;
    this.dataset = dataset;
    this.batches = batches;
    this.model = model;
    this.codecs = codecs;
    this.budget = budget;
    this.devices = devices;
    this.threads = threads;
    this.processes = processes;
    this.usage = usage;
  }

  /** The data that the trainers read. */
  public Dataset dataset() {
    return dataset;
  }

  /** The number of shards that a round can name. */
  public int shards() {
    return batches.shards();
  }

  /**
   * The step of its shard with which a worker begins in a run without a server. One that joins
   * after all shards are taken shares one. It begins where the shard's owner would end, or the two
   * would train on the same batches. A user's program finds its own data.
   */
  public long firstStepOfPeer(int slot) {
    int shards = shards();
    return config.model().external() ? 0 : (slot / shards) * Math.ceilDiv(budget.steps(), shards);
  }

  /** A new trainer that belongs to no worker. */
  public DeviceTrainer newTrainer() {
    return newTrainer(0, null, false);
  }

  /** A new model for validation and samples, which holds no memory for training. */
  public DeviceValidator newValidator() {
    Device device = devices.of(0);
    return new DeviceValidator(
        device, model.createValidated(device), dataset, config.model().stepBatch());
  }

  /** The same on stored weights that {@link ConfiguredModel#canMap} accepts. */
  public DeviceValidator newValidator(MappedModel weights) {
    Device device = devices.of(0);
    return new DeviceValidator(
        device, model.createValidated(device, weights), dataset, config.model().stepBatch());
  }

  /** Where the core lies in the model; empty if it has none. */
  public Optional<Core> core() {
    return model.core().map(ConfiguredCore::slices);
  }

  /** A validator of the {@link #core}, which takes the core's parameters. */
  public DeviceValidator newCoreValidator() {
    Device device = devices.of(0);
    return new DeviceValidator(
        device, model.createValidatedCore(device, false), dataset, config.model().stepBatch());
  }

  /** The threads of one worker, which are also those of a validation while workers train. */
  public int threadsOfEach() {
    return threads.each();
  }

  /**
   * What one worker holds at its peak, activations included; computed without allocating. The
   * server's answer, from which its round starts, is counted with the node's port.
   *
   * @param slowLink whether to count what {@code auto} takes up on a slow link, for compression and
   *     overlap
   */
  public Footprint workerFootprint(boolean slowLink) {
    Device device = devices.of(0);
    boolean external = config.model().external();
    WorkerFootprint worker =
        new WorkerFootprint(config, model.layout(), codecs, !external && isCpu(device), slowLink);
    if (external) {
      return worker.ofProcess().plus(worker.ofExchange());
    }
    TrainerOptions options = ConfiguredMethods.trainer(config, 1, null);
    // Weak workers among others count like these, which need more.
    Training training = config.core().enabled() ? config.core().training() : Training.FULL;
    Footprint all = worker.ofExchange();
    if (training != Training.FULL) {
      boolean alone = training == Training.CORE;
      try (Model probe = model.createCore(device, true)) {
        boolean copies = alone && copiesDuringSteps(device);
        all =
            DeviceTrainer.footprint(WorkerFootprint.HOLDER, device, probe, options, copies)
                .plus(all);
        if (alone) {
          return all.plus(worker.ofCoreAlone(probe.layout()));
        }
      }
    }
    try (Model probe = model.inspect()) {
      return DeviceTrainer.footprint(
              WorkerFootprint.HOLDER, device, probe, options, copiesDuringSteps(device))
          .plus(batches.footprint(model.layout()))
          .plus(all);
    }
  }

  /** What the worker of a chain holds beside its driver. */
  Footprint exchangeFootprint() {
    return new WorkerFootprint(config, model.layout(), codecs, false, false).ofExchange();
  }

  /** What the validator holds at its peak, without the parameters that it is given. */
  public Footprint validatorFootprint() {
    if (config.model().external()) {
      return Footprint.NONE; // A worker's process validates.
    }
    Device device = devices.of(0);
    try (Model probe = model.inspectValidated()) {
      long cache = config.evaluation().sample() > 0 ? TextSampler.cacheElements(probe) : 0;
      return DeviceValidator.footprint(VALIDATION, device, probe)
          .plus(
              Footprint.of(
                  VALIDATION, "keys and values of a sample", Place.DEVICE, Float.BYTES * cache))
          .plus(coreValidatorFootprint(device));
    }
  }

  private Footprint coreValidatorFootprint(Device device) {
    if (core().isEmpty()) {
      return Footprint.NONE;
    }
    try (Model probe = model.createValidatedCore(device, true)) {
      long bytes = Float.BYTES * probe.layout().length();
      return DeviceValidator.footprint(VALIDATION, device, probe)
          .plus(Footprint.of(VALIDATION, "parameters of the core", Place.HOST, bytes));
    }
  }

  private static boolean isCpu(Device device) {
    return device.name().equals("cpu");
  }

  /** Copies on the CPU take place between two steps, and need no buffer. */
  private boolean copiesDuringSteps(Device device) {
    return config.exchange().overlap() != ExchangeSection.Overlap.OFF && !isCpu(device);
  }

  /** Measures gradients at these parameters, on that many batches of validation data. */
  public GradientReport gradients(Float32Vector parameters, long batches) {
    Device device = devices.of(0);
    return GradientReport.measure(
        device, model.create(device), dataset, config.model().stepBatch(), parameters, batches);
  }

  /**
   * The trainer for a worker's local steps, in this JVM or in an external process.
   *
   * @param index of the worker at this node; decides its device or process
   * @param encoder of the worker; null if its pushes are not encoded
   */
  public LocalTrainer newLocalTrainer(int index, @Nullable PushEncoder encoder) {
    return processes == null
        ? newTrainer(index, config.core().trainingOf(index), encoder)
        : processes.newTrainer(
            index,
            new TrainerPlan(
                model.layout(),
                model.saved().names(),
                () -> ConfiguredMethods.trainer(config, budget.steps(), null).learningRate(),
                config.inner().rate(),
                dataset.shards(),
                config.withoutServer(),
                encoder,
                config.workers().timeout().toNanos() / 1e9,
                budget::measured));
  }

  /** The resource usage of this JVM and its training processes. */
  public ProcessUsage usage() {
    return usage;
  }

  /** The models of the GPUs on which this JVM trains, such as "NVIDIA GeForce RTX 3060". */
  public List<String> gpus() {
    return devices.gpus(threads.workers());
  }

  /** Whether processes train for the workers of this node. */
  public boolean trainsInProcesses() {
    return processes != null;
  }

  /**
   * A new trainer for one worker.
   *
   * @param index of the worker; decides its device
   * @param encoder of the worker; null if its pushes are not encoded
   */
  public DeviceTrainer newTrainer(int index, @Nullable PushEncoder encoder) {
    DeviceTrainer trainer = newTrainer(index, encoder, copiesDuringSteps(devices.of(index)));
    try {
      for (int shard = 0; shard < dataset.shards(); shard++) {
        CoverageRules.check(config, trainer.coverage(shard));
      }
    } catch (ConfigException e) {
      trainer.close();
      throw e;
    }
    batches.feed(trainer, index, budget.steps());

    return trainer;
  }

  /** The same for a worker that may train the core. */
  public LocalTrainer newTrainer(int index, Training training, @Nullable PushEncoder encoder) {
    Device device = devices.of(index);
    return switch (training) {
      case FULL ->
          config.paths().enabled()
              ? new PathTrainer(newTrainer(index, encoder))
              : newTrainer(index, encoder);
      case CORE ->
          new CoreTrainer(core().orElseThrow(), newCoreTrainer(index, copiesDuringSteps(device)));
      case ALTERNATE -> {
        DeviceTrainer ofCore = newCoreTrainer(index, false);
        try {
          yield new AlternatingTrainer(
              device, core().orElseThrow(), newTrainer(index, encoder), ofCore);
        } catch (RuntimeException e) {
          ofCore.close();
          throw e;
        }
      }
    };
  }

  private DeviceTrainer newCoreTrainer(int index, boolean asyncCopies) {
    Device device = devices.of(index);
    DeviceTrainer trainer =
        new DeviceTrainer(
            device,
            model.createCore(device, false),
            dataset,
            config.model().stepBatch(),
            ConfiguredMethods.trainer(config, budget.steps(), null),
            asyncCopies);
    batches.feed(trainer, index, budget.steps());
    return trainer;
  }

  private DeviceTrainer newTrainer(int index, @Nullable PushEncoder encoder, boolean asyncCopies) {
    Device device = devices.of(index);
    try {
      return newTrainer(device, encoder, asyncCopies);
    } catch (DeviceMemoryException e) {
      if (model.activationsIfRecomputed().isEmpty()) {
        throw e;
      }
      model.recompute();
      return newTrainer(device, encoder, asyncCopies);
    }
  }

  private DeviceTrainer newTrainer(
      Device device, @Nullable PushEncoder encoder, boolean asyncCopies) {
    return new DeviceTrainer(
        device,
        model.create(device),
        dataset,
        config.model().stepBatch(),
        ConfiguredMethods.trainer(config, budget.steps(), encoder),
        asyncCopies);
  }
}
