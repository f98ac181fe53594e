package org.estafette.training.feature.stages;

import java.io.IOException;
import java.util.function.Consumer;
import org.estafette.algorithm.PacketSender;
import org.estafette.algorithm.model.DecoderStages;
import org.estafette.algorithm.model.LayerRange;
import org.estafette.algorithm.model.StageModel;
import org.estafette.algorithm.stage.Schedule;
import org.estafette.algorithm.stage.chain.ChainPlan;
import org.estafette.algorithm.stage.chain.DeviceStageWork;
import org.estafette.algorithm.stage.chain.Stage;
import org.estafette.algorithm.stage.chain.StageNeeds;
import org.estafette.cache.UserCache;
import org.estafette.device.Device;
import org.estafette.kernel.ComputeThreads;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.section.Processors;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.machine.ConfiguredThreads;
import org.estafette.training.machine.DeviceCosts;
import org.estafette.training.machine.EngineChoice;
import org.estafette.training.machine.UnusedGpus;
import org.estafette.training.machine.WorkerDevices;
import org.estafette.training.memory.MemoryNeed;
import org.estafette.training.memory.MemoryPlan;
import org.estafette.training.memory.NodeMemory;
import org.estafette.training.method.ConfiguredMethods;
import org.estafette.training.run.RunParts;

/**
 * What a stage host opens: a device, and the frozen weights of the layers that it is given. It
 * reads no training data. Used by one thread at a time, for one stage after another.
 */
public final class StageParts implements AutoCloseable {
  /**
   * What a host has for a stage.
   *
   * @param speed multiply-adds per second
   * @param memory bytes, beside what its process needs anyway
   */
  record Means(Device device, int threads, double speed, long memory) {}

  private final RunConfig config;
  private final Means means;
  private final DividedModel model;
  private final StageBase base;
  private final Runnable afterClose;

  StageParts(
      RunConfig config, Means means, DividedModel model, StageBase base, Runnable afterClose) {
    this.config = config;
    this.means = means;
    this.model = model;
    this.base = base;
    this.afterClose = afterClose;
  }

  /**
   * Whether a node that joins is to be a stage host: the run or its user asks for stages, or the
   * whole model certainly does not fit here and a layer does. Otherwise it opens {@link RunParts},
   * and asks {@link #wouldHelp} if these are refused.
   */
  public static boolean isNeeded(RunConfig config, StageFacts facts) {
    if (!StagesSection.of(config).automatic()) {
      return StagesSection.of(config).fixed();
    }
    if (EngineChoice.of(config).isLikelyTorch()) {
      return false; // PyTorch has other devices, and may round the base for itself.
    }
    try (WorkerDevices devices = WorkerDevices.open(config.device(), _ -> {})) {
      NodeMemory room = new NodeMemory(config, MemoryPlan.Machine.here(devices));
      return !room.holds(facts.worker())
          && bytesForStage(room, devices.of(0), 0, 0) >= facts.layer();
    }
  }

  /** Whether a node whose workers were refused can be a stage host instead. */
  public static boolean wouldHelp(RunConfig config, ConfigException refusal) {
    return StagesSection.of(config).automatic()
        && refusal.getCause() instanceof MemoryPlan.Shortage shortage
        && shortage.partFits();
  }

  /**
   * Opens the device and measures it. Nothing is fetched yet.
   *
   * @param config the run's, with the node's own settings
   * @param source closed with the result, or if there is none
   * @param ownDriver whether the node runs a media driver, whose streams take memory
   * @param notices receives lines for the user, indented
   * @throws ConfigException if not even a layer fits, or the configuration cannot be used here
   */
  public static StageParts open(
      RunConfig config, StageFiles source, boolean ownDriver, Consumer<Notice> notices) {
    UserCache.limit(config.network().files().cacheSize());
    WorkerDevices devices = null;
    try {
      if (config.device().engine() == Processors.Engine.TORCH) {
        throw new ConfigException(
            "--engine torch on a node that is a stage, which only the built-in engine can be"
                + " (expected --engine auto, or --stages 1 for workers with the whole model)");
      }
      devices = WorkerDevices.open(config.device(), notices);
      if (config.device().automatic() && isTooSmall(config, devices, source.facts())) {
        String gpu = devices.gpus(1).getFirst();
        String other = devices.roomierGpu().orElse("cpu");
        devices.close();
        notices.accept(Notice.caution(gpu + " is too small for a layer; " + other + " takes over"));
        devices = WorkerDevices.open(new Processors(other, config.device().precision()), _ -> {});
      }
      return open(config, source, devices, ownDriver, notices);
    } catch (RuntimeException e) {
      source.close();
      if (devices != null) {
        devices.close();
      }
      throw e;
    }
  }

  private static boolean isTooSmall(RunConfig config, WorkerDevices devices, StageFacts facts) {
    if (devices.gpus(1).isEmpty()) {
      return false;
    }
    Device gpu = devices.of(0);
    long table = tableBytes(facts, DividedModel.withoutData(config, gpu, facts));
    NodeMemory room = new NodeMemory(config, MemoryPlan.Machine.here(devices));
    // The trial of its speed will take the workspace of one more thread.
    return bytesForStage(room, gpu, 0, table + gpu.bytesPerThread()) < facts.layer();
  }

  /**
   * The bytes that a node has for a stage, as the coordinator counts them: four for an element.
   *
   * @param table bytes of a table that a GPU holds, although it only looks rows up
   */
  static long bytesForStage(NodeMemory room, Device device, long streams, long table) {
    MemoryPlan.Machine machine = room.machine();
    return machine.gpus() == 0
        ? room.main(room.config().device().threadsOfEach(1, machine.processors())) - streams
        : new DeviceCosts(device).counted(machine.gpuFree() - table);
  }

  private static long tableBytes(StageFacts facts, DividedModel model) {
    return 2L * facts.vocabulary() * model.width();
  }

  private static StageParts open(
      RunConfig config,
      StageFiles source,
      WorkerDevices devices,
      boolean ownDriver,
      Consumer<Notice> notices) {
    StageFacts facts = source.facts();
    Device device = devices.of(0);
    DividedModel model = DividedModel.withoutData(config, device, facts);
    StageBase.Loader loader = model.loader(source, notices);
    int threads = config.device().threadsOfEach(1, ConfiguredThreads.processors());
    double speed = DeviceSpeed.measure(device, model.width(), threads);
    NodeMemory room = new NodeMemory(config, MemoryPlan.Machine.here(devices));
    long memory =
        bytesForStage(
            room, device, ChainSettings.streams(config, ownDriver), tableBytes(facts, model));
    if (memory < facts.layer()) {
      throw ConfigException.formatted(
          "a stage with one layer needs %s of memory (expected at most the %s that are left"
              + " beside the JVM, of %s); the run needs a machine with more memory%s",
          MemoryNeed.gigabytes(facts.layer()),
          MemoryNeed.gigabytes(Math.max(0, memory)),
          room.describe(),
          device.name().equals("cpu") ? "" : ", or --device cpu");
    }
    ComputeThreads.setDefault(threads);
    UnusedGpus.ofBuiltIn(devices).forEach(notices);
    if (!device.name().equals("cpu")) {
      notices.accept(Notice.of(Label.DEVICE, devices.describe()));
    }
    notices.accept(Notice.of(Label.COMPUTE, "a stage with " + ConfiguredThreads.inWords(threads)));
    notices.accept(
        Notice.of(
            Label.MEMORY, MemoryNeed.gigabytes(memory) + " for layers, of " + room.describe()));
    return new StageParts(
        config,
        new Means(device, threads, speed, memory),
        model,
        new StageBase(device, loader, false),
        () -> {
          source.close();
          devices.close();
        });
  }

  public RunConfig config() {
    return config;
  }

  /** Work per second, in the unit of {@link ConfiguredStages#costs}. */
  public double speed() {
    return means.speed();
  }

  /** The bytes that a stage may need here. */
  public long memory() {
    return means.memory();
  }

  public int threads() {
    return means.threads();
  }

  /** What it computes on, such as "cpu". */
  public String device() {
    return means.device().name();
  }

  /**
   * A new stage; the one before must be closed. Weights that this machine lacks are fetched first,
   * which may take long and can be interrupted. Those of an unchanged range stay loaded.
   *
   * @param index in the plan
   * @param recompute as the placement of the layers says
   * @throws IOException if the link fails for too long, or the thread is interrupted
   * @throws ConfigException if the weights cannot be had, however often it tries
   * @throws IllegalArgumentException if the plan is not one for this run's model
   */
  public Stage stage(ChainPlan plan, int index, boolean recompute, PacketSender sender)
      throws IOException {
    check(plan);
    LayerRange range = plan.stages().get(index).layers();
    Schedule schedule = ChainSettings.schedule(config);
    StageNeeds needs = StageNeeds.of(schedule, plan.position(index));
    DecoderStages divided =
        model.on(base, range, plan.length(), config.model().recompute().orElse(recompute));
    StageModel layers = divided.create(range, plan.microBatch(), needs.modelSlots());
    return new Stage(
        plan,
        index,
        schedule,
        new DeviceStageWork(means.device(), layers, ConfiguredMethods.optimizer(config), needs),
        sender);
  }

  private void check(ChainPlan plan) {
    int layers = plan.stages().getLast().layers().end();
    if (layers != model.layers()
        || plan.length() > config.model().context()
        || plan.microBatch() > config.model().stepBatch()) {
      throw new IllegalArgumentException(
          Texts.format(
              "a chain of %d layers with micro-batches of %d × %d tokens (expected %d layers, and"
                  + " at most %d × %d tokens); leave out this node's own settings of the model",
              layers,
              plan.microBatch(),
              plan.length(),
              model.layers(),
              config.model().stepBatch(),
              config.model().context()));
    }
  }

  /** The last stage must be closed first. */
  @Override
  public void close() {
    base.close();
    afterClose.run();
  }
}
