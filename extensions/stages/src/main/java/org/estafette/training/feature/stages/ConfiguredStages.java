package org.estafette.training.feature.stages;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.BatchSource;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.model.LayerRange;
import org.estafette.algorithm.model.StageModel;
import org.estafette.algorithm.stage.Schedule;
import org.estafette.algorithm.stage.chain.ChainLink;
import org.estafette.algorithm.stage.chain.ChainPlan;
import org.estafette.algorithm.stage.chain.ChainTrainer;
import org.estafette.algorithm.stage.chain.LayerCosts;
import org.estafette.device.Device;
import org.estafette.memory.StoredWeights;
import org.estafette.notice.Notice;
import org.estafette.training.config.RunConfig;
import org.estafette.training.feed.Feed;
import org.estafette.training.feed.StepBudget;
import org.estafette.training.machine.WorkerDevices;
import org.estafette.training.memory.WorkerNeed;
import org.estafette.training.method.ConfiguredMethods;
import org.estafette.training.model.ConfiguredModel;
import org.estafette.training.plan.RunPlan;
import org.estafette.training.run.RunParts;
import org.jspecify.annotations.Nullable;

/** Makes what the coordinator needs for chains of stages: their plans, drivers and local hosts. */
public final class ConfiguredStages {
  private record Cut(int stages, boolean shortOfMemory) {}

  private final RunConfig config;
  private final Dataset dataset;
  private final Feed feed;
  private final ConfiguredModel model;
  private final StepBudget budget;
  private final WorkerDevices devices;
  private final Supplier<WorkerNeed> worker;
  private final StageCosts costs;
  private final Map<Cut, MicroBatches> microBatches = new ConcurrentHashMap<>();
  private final Map<Device, Double> speeds = new ConcurrentHashMap<>();
  private @Nullable StageFacts facts;

  /**
   * @param worker finds the least that a worker with the whole model needs
   */
  ConfiguredStages(
      RunPlan plan,
      Feed feed,
      ConfiguredModel model,
      WorkerDevices devices,
      Supplier<WorkerNeed> worker) {
    this.config = plan.config();
    this.dataset = feed.dataset();
    this.feed = feed;
    this.model = model;
    this.budget = feed.budget();
    this.devices = devices;
    this.worker = worker;
    this.costs = new StageCosts(plan, dataset, model, devices.of(0), this::microBatches);
  }

  public static ConfiguredStages of(RunParts parts) {
    return find(parts).orElseThrow();
  }

  /**
   * The stages of a run's parts; empty if the plan allows no chains. They are built on the first
   * call, which only a coordinator makes.
   */
  public static Optional<ConfiguredStages> find(RunParts parts) {
    Supplier<ConfiguredStages> build =
        () ->
            new ConfiguredStages(
                parts.plan(), parts.feed(), parts.model(), parts.devices(), parts.leastOfWorker());
    return StageChoice.isAllowedIn(parts.plan())
        ? Optional.of(parts.part(ConfiguredStages.class, build))
        : Optional.empty();
  }

  /** The work and the memory of ranges of layers. Work is counted in multiply-adds. */
  public LayerCosts costs() {
    return costs;
  }

  StageCosts footprints() {
    return costs;
  }

  public Schedule schedule() {
    return ChainSettings.schedule(config);
  }

  /** A run that asks for recomputation counts as short of memory. */
  private MicroBatches microBatches(int stages, boolean recompute) {
    long steps = Math.max(1, budget.steps());
    return microBatches.computeIfAbsent(
        new Cut(stages, recompute || config.model().recompute().orElse(false)),
        cut -> MicroBatches.of(config, dataset, steps, stages, cut.shortOfMemory()));
  }

  /**
   * Whether a chain that is short of memory can cut a step into a micro-batch for each stage. It
   * then has no more of them in flight without a flush than with one.
   */
  boolean cutsStepsForAllStages() {
    int stages = StagesSection.of(config).count();
    return microBatches(stages, true).count() >= stages;
  }

  /** A line for users if a step has too few micro-batches to keep the stages busy. */
  public Optional<Notice> caution() {
    int stages = Math.max(2, StagesSection.of(config).count());
    return schedule().weights() == Schedule.Weights.UNCHANGED
        ? microBatches(stages, false).caution(config, stages)
        : Optional.empty();
  }

  /**
   * The plan of a chain of these stages, with micro-batches that suit its length and its memory.
   *
   * @param recomputes whether the placement has told any stage to
   */
  public ChainPlan plan(long id, List<ChainPlan.Member> stages, boolean recomputes) {
    MicroBatches step = microBatches(stages.size(), recomputes);
    return new ChainPlan(id, stages, step.sequences(), step.length(), step.size());
  }

  /**
   * The driver of a chain, which trains on the run's batches.
   *
   * @param index of its worker at this node
   * @param encoder of the worker; null if its pushes are not encoded
   * @param link closed with the result
   */
  public ChainTrainer newTrainer(
      ChainPlan plan, int index, @Nullable PushEncoder encoder, ChainLink link) {
    ChainTrainer trainer =
        new ChainTrainer(
            plan,
            schedule(),
            model.layout(),
            plan.stages().stream().map(stage -> costs.parameters(stage.layers())).toList(),
            dataset::fill,
            ConfiguredMethods.trainer(config, budget.steps(), encoder),
            devices.cpu(),
            link);
    // The examples of a step may be dealt out to more sequences.
    int step = config.model().stepBatch();
    BatchSource batches =
        plan.batchSize() == step
            ? feed.batches(index)
            : new DealtExamples(feed.batches(index), (Batch.Tokens) dataset.newBatch(step));
    trainer.trainOn(batches, feed.transform(), config.seed());
    return trainer;
  }

  /** What the hosts on other machines are told. */
  synchronized StageFacts facts() {
    if (facts == null) {
      facts =
          new StageFacts(
              model.spec().vocabulary(), model.layout().parameters(), worker.get(), smallest());
    }
    return facts;
  }

  /** The bytes that a stage with a single layer needs. */
  long smallest() {
    return costs.memory(new LayerRange(0, 1), 0, 2, true);
  }

  /**
   * The frozen model in the run's format, to be served; empty without adapters.
   *
   * @throws java.io.UncheckedIOException if its files have changed since the run began
   */
  public Optional<StoredWeights> base() {
    return model.checkedBase();
  }

  /**
   * A host in this process. It shares the devices and the frozen model of the run's parts, and must
   * be closed before them.
   *
   * @param index among the {@linkplain LocalStages#count hosts of this machine}; decides its device
   */
  public StageParts newHost(LocalStages local, int index) {
    Device device = devices.of(index);
    DividedModel divided = new DividedModel(config, dataset, device);
    // Measured once, so that equal hosts get equal shares.
    double speed =
        speeds.computeIfAbsent(
            device, _ -> DeviceSpeed.measure(device, divided.width(), local.threads()));
    return newHost(
        new StageParts.Means(device, local.threads(), speed, local.memory()),
        divided,
        local.count() > 1);
  }

  /** A host for virtual time, where speeds are not measured and all hosts share a device. */
  public StageParts newSimulatedHost() {
    Device device = devices.of(0);
    return newHost(
        new StageParts.Means(device, 1, 1, Long.MAX_VALUE),
        new DividedModel(config, dataset, device),
        true);
  }

  /** A stage's layers without weights or memory, to be asked for sizes. */
  public StageModel probe(ChainPlan plan, int index) {
    return costs.probe(plan.stages().get(index).layers(), plan.microBatch(), plan.length());
  }

  private StageParts newHost(StageParts.Means means, DividedModel divided, boolean shared) {
    StageBase.Loader loader =
        tensors -> {
          StoredWeights all = model.openedBase();
          return new StoredWeights(tensors, tensor -> all.get(tensor.name()));
        };
    return new StageParts(
        config, means, divided, new StageBase(means.device(), loader, shared), () -> {});
  }
}
