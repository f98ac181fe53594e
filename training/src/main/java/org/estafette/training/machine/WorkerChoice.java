package org.estafette.training.machine;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.estafette.algorithm.model.ModelProvider;
import org.estafette.device.Devices;
import org.estafette.format.model.ModelArchitecture;
import org.estafette.kernel.GemmProviders;
import org.estafette.platform.Gpu;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.Extensions;
import org.estafette.training.config.key.MethodChoice;
import org.estafette.training.config.key.MethodKind;
import org.estafette.training.config.key.SectionProvider;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.model.BaseSettings;
import org.estafette.training.plan.EngineKind;
import org.estafette.training.python.Gpus;

/**
 * How many workers a machine starts if the user does not say. Memory may lower the number later.
 *
 * @param reason for users; empty if the number is just the default
 */
public record WorkerChoice(int count, String reason) {
  /** From this width on, an operation takes long enough to be shared among threads. */
  private static final int LARGE = 256;

  /** Tuning was measured with up to this many workers. */
  private static final int MOST = 8;

  /** More workers make a step better, but each of them still needs enough steps. */
  private static final int STEPS_OF_EACH = 400;

  private static final String ONE_GPU = "one worker is enough for a GPU";
  private static final String EACH_DEVICE = "one for each device";

  /** Settings that are about several workers, or about a certain number of them. */
  private static final List<String> ABOUT_WORKERS =
      List.of(
          "strategy",
          "workers.speeds",
          "faults",
          "shards",
          "grace",
          "data.partition",
          "outer.aggregation");

  /** Settings that may suit two workers and not more. */
  private static final List<String> NOT_SCALED = List.of("outer", "staleness");

  /**
   * What a machine has.
   *
   * @param gpus that the configuration selects
   * @param sharedMatrixUnits whether the cores share the units that multiply matrices
   */
  record Machine(int processors, int gpus, boolean sharedMatrixUnits) {
    static Machine of(RunConfig config) {
      try {
        long gpus =
            Devices.named(config.device().names()).stream()
                .filter(name -> name.equals("auto") ? hasGpu() : !name.equals("cpu"))
                .count();
        return new Machine(
            ConfiguredThreads.processors(), (int) gpus, GemmProviders.sharesMatrixUnits());
      } catch (IllegalArgumentException e) {
        throw new ConfigException("estafette.device: " + e.getMessage());
      }
    }
  }

  private static boolean hasGpu() {
    return Devices.providers().stream().anyMatch(provider -> provider.count() > 0);
  }

  /** Whether the reason is that the machine has a GPU. */
  public boolean isForGpu() {
    return reason.equals(ONE_GPU);
  }

  /** The same once it is known how many devices have proved themselves. */
  public WorkerChoice onDevices(int devices) {
    return reason.equals(EACH_DEVICE) && devices < count
        ? new WorkerChoice(devices, devices == 1 ? "" : EACH_DEVICE)
        : this;
  }

  /** As many as fit into memory. */
  public static WorkerChoice byMemory(int count) {
    return new WorkerChoice(count, "more workers do not fit into memory");
  }

  /** Whether the run would be another one with another number of workers. */
  public static boolean isFixed(RunConfig config) {
    return EngineKind.of(config) == EngineKind.SCRIPT
        || Stream.concat(
                ABOUT_WORKERS.stream(),
                Extensions.gather(SectionProvider.class, SectionProvider::aboutWorkers))
            .flatMap(config::changedIn)
            .findAny()
            .isPresent();
  }

  /** For the machine that starts a run. */
  public static WorkerChoice ofCoordinator(RunConfig config) {
    return ofCoordinator(config, () -> Machine.of(config));
  }

  /** Looks at the machine only to choose: a program may use GPUs that we cannot open. */
  static WorkerChoice ofCoordinator(RunConfig config, Supplier<Machine> machine) {
    if (EngineKind.of(config).dividesModel() && !isFixed(config)) {
      return new WorkerChoice(1, "");
    }
    return isFixed(config) || !config.tuned()
        ? new WorkerChoice(config.workers().count(), "")
        : forTorch(config).orElseGet(() -> choose(config, machine.get(), most(config)));
  }

  /** For a node that joins a run. As many nodes may join as the run expects workers. */
  public static WorkerChoice ofNode(RunConfig config) {
    return ofNode(config, () -> Machine.of(config));
  }

  static WorkerChoice ofNode(RunConfig config, Supplier<Machine> machine) {
    return isFixed(config) || !config.tuned()
        ? new WorkerChoice(1, "")
        : forTorch(config)
            .orElseGet(
                () -> choose(config, machine.get(), most(config) / config.workers().count()));
  }

  /** Whether this machine's workers will compute on a GPU, unless it fails its proof. */
  public static boolean expectsGpu(RunConfig config) {
    if (!EngineChoice.of(config).isLikelyTorch()) {
      return Machine.of(config).gpus() > 0;
    }
    return config.device().automatic()
        ? !Gpus.forTraining().isEmpty()
        : !config.device().entries().contains("cpu");
  }

  /** Workers on one device of PyTorch would only take turns. */
  private static Optional<WorkerChoice> forTorch(RunConfig config) {
    if (!EngineChoice.of(config).isLikelyTorch()) {
      return Optional.empty();
    }
    List<String> named = config.device().entries();
    boolean all = config.device().automatic() || named.getFirst().endsWith(":*");
    int devices = all ? gpusAlike(Gpus.forTraining()) : (int) named.stream().distinct().count();
    return Optional.of(
        devices > 1 ? new WorkerChoice(devices, EACH_DEVICE) : new WorkerChoice(1, ""));
  }

  /** One PyTorch serves one make, and a much smaller GPU is left out. */
  private static int gpusAlike(List<Gpu> gpus) {
    Optional<Gpu> largest = gpus.stream().max(Comparator.comparingLong(Gpu::memory));
    return (int)
        gpus.stream()
            .filter(gpu ->
                gpu.vendor() == largest.orElseThrow().vendor()
                    && 2 * gpu.memory() >= largest.orElseThrow().memory())
            .count();
  }

  private static WorkerChoice choose(RunConfig config, Machine machine, int most) {
    if (machine.gpus() > 0) {
      int devices = Devices.named(config.device().names()).size();
      return new WorkerChoice(devices, devices == 1 ? ONE_GPU : EACH_DEVICE);
    }
    if (machine.sharedMatrixUnits()) {
      return new WorkerChoice(1, "the cores share their matrix units");
    }
    if (isLarge(config)) {
      return new WorkerChoice(1, "one worker's threads share one copy of a large model");
    }
    int room = Math.max(1, machine.processors() / Math.max(1, config.device().threads()));
    return room <= most
        ? new WorkerChoice(
            room,
            room == 1
                ? "there are no cores for a second worker"
                : "a small model gains more from workers than from threads")
        : new WorkerChoice(Math.max(1, most), "more workers would not speed up this run");
  }

  /** The most workers that the run as a whole has use for. */
  private static int most(RunConfig config) {
    // The length of a run by epochs is not known before its data is read.
    if (!config.epochs().off()
        || NOT_SCALED.stream().flatMap(config::fixedIn).findAny().isPresent()) {
      return 2;
    }
    long steps = config.tokens() / config.model().stepBatch() / config.model().context();
    return Math.clamp(steps / STEPS_OF_EACH, 2, MOST);
  }

  /** Whether the model is known to keep several threads busy. */
  public static boolean isLarge(RunConfig config) {
    String architecture = BaseSettings.architecture(config);
    if (!architecture.isEmpty()) {
      return ModelArchitecture.parse(architecture).width() >= LARGE;
    }
    MethodChoice kind = config.model().kind();
    Optional<ModelProvider> model = MethodKind.MODEL.methods().find(kind.name());
    return model.isPresent() && model.get().width(kind.values()) >= LARGE;
  }
}
