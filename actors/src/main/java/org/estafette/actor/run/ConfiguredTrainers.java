package org.estafette.actor.run;

import org.estafette.actor.config.ExchangeSection;
import org.estafette.actor.config.RunConfig;
import org.estafette.actor.process.Processes;
import org.estafette.actor.process.TrainerPlan;
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.train.DeviceTrainer;
import org.estafette.algorithm.train.GradientReport;
import org.estafette.algorithm.train.LearningRate;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.algorithm.train.Sgd;
import org.estafette.algorithm.train.TrainerOptions;
import org.estafette.device.Device;
import org.estafette.device.DeviceMemoryException;
import org.estafette.device.HostMemory;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Footprint;
import org.estafette.memory.Footprint.Place;
import org.jspecify.annotations.Nullable;

/** Makes the trainers of a node: on its devices, or in external processes. */
public final class ConfiguredTrainers {
  /** Parameters, their copy, the gradient and the vector for exchanges. */
  private static final int VALIDATOR_VECTORS = 4;

  private final RunConfig config;
  private final Dataset dataset;
  private final ConfiguredBatches batches;
  private final ConfiguredModel model;
  private final StepBudget budget;
  private final WorkerDevices devices;
  private final @Nullable Processes processes;
  private final ProcessUsage usage;

  ConfiguredTrainers(
      RunConfig config,
      Dataset dataset,
      ConfiguredBatches batches,
      ConfiguredModel model,
      StepBudget budget,
      WorkerDevices devices,
      @Nullable Processes processes,
      ProcessUsage usage) {
    this.config = config;
    this.dataset = dataset;
    this.batches = batches;
    this.model = model;
    this.budget = budget;
    this.devices = devices;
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

  /** A new trainer for evaluation or sampling. */
  public DeviceTrainer newTrainer() {
    return newTrainer(0, null, false);
  }

  /** A new trainer that only validates and samples, and holds no memory for an optimizer. */
  public DeviceTrainer newValidator() {
    Device device = devices.of(0);
    return new DeviceTrainer(
        device,
        model.createValidated(device),
        dataset,
        config.model().stepBatch(),
        TrainerOptions.of(new Sgd(0), LearningRate.constant(1)));
  }

  /**
   * How many of these may work at once when no worker trains, the one that exists included: one for
   * each core, as far as they fit into half of the free memory.
   */
  public int validatorsAtOnce() {
    if (!devices.of(0).name().equals("cpu")) {
      return 1;
    }
    long bytes =
        (VALIDATOR_VECTORS * model.layout().length() + model.validatedActivations()) * Float.BYTES;
    return Math.clamp(
        1 + HostMemory.available() / 2 / bytes, 1, Runtime.getRuntime().availableProcessors());
  }

  /** What one worker holds at its peak, activations included; computed without allocating. */
  public Footprint workerFootprint() {
    long vector = model.layout().length() * Float.BYTES;
    Footprint exchanged = Footprint.of("worker", "start and push", Place.HOST, 2 * vector);
    if (processes != null) {
      return exchanged;
    }
    TrainerOptions options = ConfiguredMethods.trainer(config, 1, null);
    int vectors = 3 + options.optimizer().moments() + (options.steps() > 0 ? 1 : 0);
    return exchanged.plus(footprint("worker", vectors, model.activations()));
  }

  /** What the validator holds at its peak, without the parameters that it is given. */
  public Footprint validatorFootprint() {
    return footprint("validation", 3, model.validatedActivations());
  }

  private Footprint footprint(String holder, int vectors, long activations) {
    long vector = model.layout().length() * Float.BYTES;
    return Footprint.of(holder, "parameters, gradient and moments", Place.DEVICE, vectors * vector)
        .plus(Footprint.of(holder, "activations", Place.DEVICE, activations * Float.BYTES));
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
        ? newTrainer(index, encoder)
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
    ExchangeSection.Overlap overlap = config.exchange().overlap();
    // Copies on the CPU take place between two steps, and need no buffer.
    boolean asyncCopies =
        overlap == ExchangeSection.Overlap.ON
            || overlap == ExchangeSection.Overlap.AUTO && !devices.of(index).name().equals("cpu");
    DeviceTrainer trainer = newTrainer(index, encoder, asyncCopies);
    batches.feed(trainer);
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
