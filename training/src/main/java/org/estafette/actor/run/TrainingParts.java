package org.estafette.actor.run;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.estafette.actor.config.ConfigException;
import org.estafette.actor.config.ConfigReader;
import org.estafette.actor.config.DataSection;
import org.estafette.actor.config.ExchangeSection;
import org.estafette.actor.config.MethodKind;
import org.estafette.actor.config.Processors;
import org.estafette.actor.config.RunConfig;
import org.estafette.actor.process.Processes;
import org.estafette.algorithm.data.Batching;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.DatasetProvider;
import org.estafette.algorithm.data.DatasetRequest;
import org.estafette.algorithm.data.ExampleDataset;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.cache.UserCache;
import org.estafette.format.data.UnreadableDataException;
import org.estafette.memory.Footprint;
import org.jspecify.annotations.Nullable;

/**
 * Opens what a node needs for a run (data, devices, training processes), puts the parts that use
 * them together, and closes them. All workers of a node share them.
 *
 * <p>Only code that assembles a node or a run holds this object; it hands each user the parts that
 * it needs.
 */
public final class TrainingParts implements AutoCloseable {
  private volatile RunConfig config;

  /** The configuration with this machine's own choices, which are not recorded. */
  private final RunConfig here;

  private final Dataset dataset;
  private final WorkerDevices devices;
  private final @Nullable Processes processes;
  private final ConfiguredModel model;
  private final StepBudget budget;
  private final PrivacyBudget privacy;
  private final ConfiguredCodecs codecs;
  private final ConfiguredTrainers trainers;
  private final ConfiguredThreads threads;
  private final ConfiguredBatches batches;
  private final Consumer<String> notices;
  private final AtomicInteger users = new AtomicInteger(1);
  private final boolean ownData;
  private volatile @Nullable MemoryEstimate memory;
  private volatile @Nullable LocalStages localStages;
  private @Nullable ConfiguredStages stages;
  private @Nullable LeastMemory leastMemory;
  private volatile Runnable afterClose = () -> {};

  private TrainingParts(
      RunConfig config,
      Dataset dataset,
      WorkerDevices devices,
      Consumer<String> notices,
      @Nullable Processes processes,
      @Nullable RunData run) {
    this.config = config;
    this.here = config;
    this.ownData = run != null;
    this.dataset = dataset;
    this.devices = devices;
    this.processes = processes;
    this.notices = once(notices); // The model may be made twice.
    this.threads = new ConfiguredThreads(config.device());
    ProcessUsage usage = new ProcessUsage(processes != null, devices::uses);
    this.model = new ConfiguredModel(config, dataset, devices.of(0), this.notices);
    ConfiguredMethods.checkGradients(config, model::inspect);
    this.batches = new ConfiguredBatches(config, dataset, ownData);
    batches.checkTransform(model::inspect);
    this.budget =
        run == null ? new StepBudget(config, dataset, batches) : new StepBudget(config, run);
    this.privacy = new PrivacyBudget(config, budget::steps);
    this.codecs = new ConfiguredCodecs(config, model.layout(), devices.of(0));
    this.trainers =
        new ConfiguredTrainers(
            config, dataset, batches, model, codecs, budget, devices, threads, processes, usage);
    // Wrong codec options and personal tensors are reported before anything is started.
    codecs.pushMemory(false);
    ConfiguredPrivacy.personal(config, model.layout());
    if (config.stages().fixed()) {
      Optional<String> conflict = StageRules.conflict(config, model);
      if (conflict.isPresent()) {
        throw StageRules.refusal(config, conflict.get());
      }
    }
  }

  /**
   * The same data and steps with another model.
   *
   * @param here what this machine computes with
   */
  private TrainingParts(
      TrainingParts from, RunConfig config, RunConfig here, Consumer<String> notices) {
    this.config = config;
    this.here = here;
    this.ownData = from.ownData;
    this.dataset = from.dataset;
    this.devices = from.devices;
    this.processes = from.processes;
    this.notices = notices;
    this.threads = from.threads;
    this.batches = from.batches;
    this.budget = from.budget;
    this.privacy = from.privacy;
    this.model = new ConfiguredModel(here, dataset, devices.of(0), notices);
    this.codecs = new ConfiguredCodecs(config, model.layout(), devices.of(0));
    this.trainers =
        new ConfiguredTrainers(
            here,
            dataset,
            batches,
            model,
            codecs,
            budget,
            devices,
            threads,
            processes,
            from.trainers.usage());
  }

  /**
   * Reads the data and opens the device, for workers that train in this JVM.
   *
   * @param notices receives warnings and hints for the user, one sentence each
   * @throws UnreadableDataException if the data cannot be read
   * @throws ConfigException if the configuration cannot be used on this node
   */
  public static TrainingParts open(
      RunConfig config, ReadProgress progress, Consumer<String> notices)
      throws UnreadableDataException {
    return open(config, progress, notices, null);
  }

  /**
   * Opens the parts for evaluation.
   *
   * @param validationOnly whether all data is for validation
   */
  public static TrainingParts open(
      RunConfig config, boolean validationOnly, ReadProgress progress, Consumer<String> notices)
      throws UnreadableDataException {
    // Other data than the run's may be measured, and none of it is trained on.
    String shards = config.withoutServer() ? String.valueOf(config.shards().count()) : "1";
    RunConfig measuring =
        config.epochs().off() && config.data().order().name().equals("shuffled")
            ? config
            : ConfigReader.with(
                config, Map.of("epochs", "off", "data.order", "shuffled", "shards.count", shards));
    // No round is exchanged, so runs that earlier releases should have refused can be measured.
    checkFeatures(measuring);
    return assemble(
        measuring,
        notices,
        null,
        () ->
            new SettledData(
                measuring, dataset(measuring, null, validationOnly, progress, notices)));
  }

  /**
   * Opens the parts for workers that may train in external processes.
   *
   * @param processes that train for the workers of this node; null if they train in this JVM
   */
  public static TrainingParts open(
      RunConfig config,
      ReadProgress progress,
      Consumer<String> notices,
      @Nullable Processes processes)
      throws UnreadableDataException {
    if (processes == null && !config.epochs().off() && config.data().size() == 0) {
      return openNew(config, ConfigSource.SAME, progress, notices);
    }
    EpochRules.check(config);
    return open(
        config,
        notices,
        processes,
        () -> SettledData.recorded(config, opener(progress, notices), notices));
  }

  /**
   * Opens the parts on a node that has other data than the run. Its workers divide all of that
   * among themselves, whichever shards the run gives them.
   *
   * @param workers of this node
   */
  public static TrainingParts openOwnData(
      RunConfig config,
      int workers,
      RunData run,
      Consumer<String> notices,
      @Nullable Processes processes)
      throws UnreadableDataException {
    EpochRules.check(config);
    return open(
        config,
        notices,
        processes,
        () ->
            SettledData.own(
                config,
                dataset(config, workers, null, false, ReadProgress.NONE, notices),
                run,
                notices));
  }

  /**
   * Opens the parts of a new run. Their {@link #config} has the settings that follow from the data,
   * and is the one to record.
   */
  public static TrainingParts openNew(
      RunConfig config, ConfigSource source, ReadProgress progress, Consumer<String> notices)
      throws UnreadableDataException {
    Consumer<String> once = once(notices); // A table is read for its columns, and for its rows.
    return open(
        config,
        notices,
        null,
        () ->
            ConfiguredPaths.withoutRouter(
                SettledData.fresh(config, source, opener(progress, once), once)));
  }

  /**
   * Opens the parts of a resumed run by epochs. Their {@link #config} has its new length.
   *
   * @param before the configuration that the run had
   */
  public static TrainingParts openResumed(
      RunConfig before, RunConfig config, ReadProgress progress, Consumer<String> notices)
      throws UnreadableDataException {
    return open(
        config,
        notices,
        null,
        () -> SettledData.resumed(before, config, opener(progress, notices), notices));
  }

  /** Reads the data, which takes longest, and so waits until all else is checked. */
  @FunctionalInterface
  private interface DataReader {
    SettledData read() throws UnreadableDataException;
  }

  private static SettledData.Opener opener(ReadProgress progress, Consumer<String> notices) {
    Consumer<String> once = once(notices); // The data may be opened twice.
    return (config, read) -> dataset(config, read, false, progress, once);
  }

  /** Passes on each notice only the first time. */
  public static Consumer<String> once(Consumer<String> notices) {
    Set<String> said = ConcurrentHashMap.newKeySet();
    return notice -> {
      if (said.add(notice)) {
        notices.accept(notice);
      }
    };
  }

  private static TrainingParts open(
      RunConfig config, Consumer<String> notices, @Nullable Processes processes, DataReader reader)
      throws UnreadableDataException {
    if (processes != null) {
      ProgramRules.check(config);
    }
    checkFeatures(config);
    ConfiguredPrivacy.check(config);
    ConfiguredMethods.checkStages(config);
    return assemble(config, notices, processes, reader);
  }

  static void checkFeatures(RunConfig config) {
    StageRules.check(config);
    PathRules.check(config);
    CoreRules.check(config);
    RegionRules.check(config);
  }

  private static TrainingParts assemble(
      RunConfig config, Consumer<String> notices, @Nullable Processes processes, DataReader reader)
      throws UnreadableDataException {
    if (config.withoutServer()) {
      ConfiguredPeers.check(config);
      ConfiguredGraph.check(config, notices);
    } else {
      ConfiguredMethods.check(config);
    }
    ConfiguredMethods.checkRounds(config, processes != null);
    ConfigReader.notes(config).forEach(hint -> notices.accept("note      " + hint));
    UnusedKeys.report(config, notices);
    ConfigAdvice.advise(config, notices);
    UserCache.limit(config.files().cacheSize());
    WorkerDevices devices =
        WorkerDevices.open(config.model().external() ? Processors.CPU : config.device(), notices);
    try {
      SettledData data = ConfiguredPaths.routed(reader.read());
      UnusedKeys.report(config, data.dataset(), notices);
      if (processes != null) {
        ProgramRules.check(config, data.dataset());
      }
      return new TrainingParts(
          data.config(), data.dataset(), devices, notices, processes, data.run());
    } catch (IllegalArgumentException e) {
      devices.close();
      throw new ConfigException(String.valueOf(e.getMessage()));
    } catch (UnreadableDataException | RuntimeException e) {
      devices.close();
      throw e;
    }
  }

  private static Dataset dataset(
      RunConfig config,
      @Nullable ExampleDataset read,
      boolean validationOnly,
      ReadProgress progress,
      Consumer<String> notices)
      throws UnreadableDataException {
    int shards = EpochRules.apply(config) ? 1 : config.shards().count();
    return dataset(config, shards, read, validationOnly, progress, notices);
  }

  private static Dataset dataset(
      RunConfig config,
      int shards,
      @Nullable ExampleDataset read,
      boolean validationOnly,
      ReadProgress progress,
      Consumer<String> notices)
      throws UnreadableDataException {
    DataSection data = config.data();
    Map<String, String> options = new TreeMap<>(data.kind().options());
    if (!data.path().isEmpty()) {
      options.putIfAbsent("path", data.path());
    }
    try {
      return MethodKind.DATA.make(
          data.kind(),
          provider ->
              open(
                  provider,
                  read,
                  new DatasetRequest(
                      options,
                      config.paths().enabled() ? 1 : shards, // The router divides it.
                      config.model().context(),
                      config.seed(),
                      ConfiguredMethods.partition(config),
                      MethodKind.DATA.values(data.kind(), provider),
                      progress,
                      notices,
                      validationOnly,
                      config.runFolder(),
                      new Batching(ConfiguredBatches.order(config), data.packTokens()))));
    } catch (UncheckedIOException e) {
      if (e.getCause() instanceof UnreadableDataException unreadable) {
        throw unreadable;
      }
      throw e;
    }
  }

  private static Dataset open(
      DatasetProvider provider, @Nullable ExampleDataset read, DatasetRequest request) {
    return read == null
        ? provider.open(request)
        : new ExampleDataset(read.examples(), read.tokenizer(), request);
  }

  /** Opens only the data, to look at it. */
  public static Dataset dataset(RunConfig config, ReadProgress progress, Consumer<String> notices)
      throws UnreadableDataException {
    return dataset(config, null, false, progress, notices);
  }

  public RunConfig config() {
    return config;
  }

  /**
   * Takes the same configuration with the node's own address and keys. No part depends on them, and
   * keys in the run's folder exist only after the parts.
   */
  public void listenAs(RunConfig withAddress) {
    config = withAddress;
  }

  /** The dataset, shared by all workers of the node. */
  public Dataset dataset() {
    return dataset;
  }

  /** Whether this node trains on data of its own, and not on the run's. */
  public boolean ownData() {
    return ownData;
  }

  /** Has {@link #close} also give up the files that these parts read. */
  public void afterClose(Runnable release) {
    afterClose = release;
  }

  /** The model's tensors and initial values. */
  public ConfiguredModel model() {
    return model;
  }

  /** The length of the run in local steps. */
  public StepBudget budget() {
    return budget;
  }

  /** The budget of differential privacy, to which the {@link #servers} charge rounds. */
  public PrivacyBudget privacy() {
    return privacy;
  }

  /** Encodes and decodes updates. */
  public ConfiguredCodecs codecs() {
    return codecs;
  }

  /** Makes trainers. */
  public ConfiguredTrainers trainers() {
    return trainers;
  }

  /** Divides the cores. */
  public ConfiguredThreads threads() {
    return threads;
  }

  /** Makes servers. */
  public ConfiguredServers servers() {
    return new ConfiguredServers(config, dataset, model, budget, privacy, codecs);
  }

  /** Makes chains of stages; empty if the run rules them out. */
  public Optional<ConfiguredStages> stages() {
    return config.stages().count() == 1 ? Optional.empty() : possibleStages();
  }

  private synchronized Optional<ConfiguredStages> possibleStages() {
    if (stages == null && StageRules.conflict(config, model).isEmpty()) {
      // Not with this machine's own savings: the stages get the recorded configuration.
      stages =
          new ConfiguredStages(
              config, dataset, batches, model, budget, devices, this::leastOfWorker);
    }
    return Optional.ofNullable(stages);
  }

  /** What a node must have at least, for those that have yet to fetch the model. */
  public synchronized LeastMemory leastMemory() {
    if (leastMemory == null) {
      leastMemory = LeastMemory.of(leastOfWorker(), devices.gpus(1).isEmpty());
    }
    return leastMemory;
  }

  private StageFacts.Need leastOfWorker() {
    RunSize wanted = RunSize.of(config.model(), 1);
    RunSize least = wanted.withBatch(1);
    least = config.model().recompute().isEmpty() ? least.recomputed() : least;
    MemoryPlan.Holders parts = holders(least.settingsSince(wanted), false);
    long device = parts.worker().bytes(Footprint.Place.DEVICE);
    return new StageFacts.Need(
        parts.shared().bytes() - parts.shared().bytes(Footprint.Place.DEVICE),
        parts.worker().bytes() - device,
        device);
  }

  /**
   * The stage hosts of this machine, if it was {@linkplain #placed placed} as the coordinator of a
   * run with stages, or the whole model does not fit here. It then has no workers of its own.
   */
  public Optional<LocalStages> localStages() {
    return Optional.ofNullable(localStages);
  }

  /** Makes the workers' participants. */
  public ConfiguredWorkers workers() {
    return new ConfiguredWorkers(config, model.layout(), codecs);
  }

  /**
   * Fits the run into this machine's memory, and divides its cores. Must come before any trainer is
   * made. The result takes the place of these parts, which are closed if there is none; it may have
   * {@linkplain ConfiguredThreads#workers fewer workers} than were asked for.
   *
   * @throws ConfigException if the run does not fit
   */
  public TrainingParts placed(Placement placement) {
    return placed(placement, false);
  }

  /**
   * The same for a node.
   *
   * @param remote whether the server is on another machine, so that the link may turn out to be
   *     slow
   */
  public TrainingParts placed(Placement placement, boolean remote) {
    return placed(placement, MemoryPlan.Machine.here(devices), remote);
  }

  TrainingParts placed(Placement placement, MemoryPlan.Machine machine) {
    return placed(placement, machine, false);
  }

  private TrainingParts placed(Placement placement, MemoryPlan.Machine machine, boolean remote) {
    try {
      if (placement.server() && config.stages().fixed()) {
        return inStages(placement, machine);
      }
      MemoryPlan plan =
          new MemoryPlan(config, placement, machine, changed -> holders(changed, remote));
      RunSize size = plan.choose().orElse(null);
      if (size == null) {
        return asStage(plan, placement, machine);
      }
      Map<String, String> settings = size.settingsSince(plan.wanted());
      TrainingParts placed = this;
      if (!settings.isEmpty()) {
        RunConfig here = ConfigReader.with(config, settings);
        // Batches and recomputation are each machine's own choice, which child processes inherit.
        settings.keySet().removeIf(key -> !key.equals("model.base") && !placement.processes());
        placed = new TrainingParts(this, ConfigReader.with(config, settings), here, notices);
        model.close();
        notices.accept("memory    is short, so " + MemoryFit.describe(plan.wanted(), size));
      }
      if (plan.streams(size)) {
        placed.model.stream();
        notices.accept("memory    is short, so each validation reads the frozen model from disk");
      }
      placed.memory = plan.estimate(size);
      boolean fewer = size.workers() < placement.workers().count();
      threads.divide(fewer ? WorkerChoice.byMemory(size.workers()) : placement.workers());
      return placed;
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  /** Places a run that asks for stages. Only a smaller base helps if they are all here. */
  private TrainingParts inStages(Placement placement, MemoryPlan.Machine machine) {
    RunSize wanted = RunSize.of(config.model(), 1);
    boolean rounds =
        placement.allowed().contains(Saving.BASE) && !StageMemoryPlan.othersCanJoin(config);
    String refusal = "";
    for (RunSize size : rounds ? MemoryFit.bases(wanted) : List.of(wanted)) {
      TrainingParts parts = with(size.settingsSince(wanted));
      StageMemoryPlan plan = new StageMemoryPlan(parts, placement, machine);
      if (plan.fits()) {
        if (parts != this) {
          notices.accept("memory    is short, so " + MemoryFit.describe(wanted, size));
        }
        return replacedBy(parts, plan);
      }
      refusal = plan.refusal();
      discard(parts);
    }
    throw new ConfigException(refusal);
  }

  /** Places a run whose model does not fit whole, after all savings, or refuses it. */
  private TrainingParts asStage(MemoryPlan whole, Placement placement, MemoryPlan.Machine machine) {
    if (possibleStages().isEmpty() || placement.workers().count() == 0) {
      throw whole.refusal("");
    }
    String auto = config.stages().automatic() ? "" : "--stages auto ";
    if (!placement.server()) {
      long room = new HostRoom(config, machine).forStage(0, 0);
      boolean layerFits = room >= possibleStages().orElseThrow().smallest();
      throw whole.refusal(layerFits ? "--stages auto" : "");
    }
    RunSize wanted = whole.wanted();
    RunSize size = whole.smallest().base().map(wanted::withBase).orElse(wanted);
    Map<String, String> settings = new TreeMap<>(size.settingsSince(wanted));
    if (config.exchange().overlap() == ExchangeSection.Overlap.AUTO) {
      // What a chain sends around between two rounds looks like a slow exchange, but cannot
      // overlap.
      settings.put("exchange.overlap", "false");
    }
    boolean invites = StageMemoryPlan.othersCanJoin(config);
    if (!invites || !auto.isEmpty()) {
      settings.putAll(Map.of("gateway.enabled", "true", "stages.count", "auto"));
    }
    TrainingParts parts = with(settings);
    StageMemoryPlan plan = new StageMemoryPlan(parts, placement, machine);
    if (!plan.fits() || !invites || !auto.isEmpty()) {
      discard(parts);
      throw whole.refusal(plan.fits() ? (auto + (invites ? "" : "--invite")).strip() : "");
    }
    notices.accept(
        "memory    is too short for the whole model, so this machine is a stage and needs others"
            + (size.equals(wanted) ? "" : "; " + MemoryFit.describe(wanted, size)));
    return replacedBy(parts, plan);
  }

  private TrainingParts with(Map<String, String> settings) {
    if (settings.isEmpty()) {
      return this;
    }
    RunConfig other = ConfigReader.with(config, settings);
    return new TrainingParts(this, other, other, notices);
  }

  private void discard(TrainingParts other) {
    if (other != this) {
      other.model.close();
    }
  }

  private TrainingParts replacedBy(TrainingParts parts, StageMemoryPlan plan) {
    parts.discard(this);
    parts.model.stream();
    parts.memory = plan.estimate();
    parts.localStages = plan.local();
    threads.divideAmongStages(plan.local().hosts());
    parts.stages().orElseThrow().caution().ifPresent(notices);
    return parts;
  }

  /**
   * Adds the digests of the stored model that a new run starts from. That reads all its weights, so
   * it comes after all that may refuse the run. The result takes the place of these parts, which
   * are closed if there is none.
   */
  public TrainingParts withDigest() throws IOException {
    try {
      Map<String, String> digest = BaseSettings.digest(config);
      if (digest.isEmpty()) {
        return this;
      }
      TrainingParts parts =
          new TrainingParts(
              this, ConfigReader.with(config, digest), ConfigReader.with(here, digest), notices);
      parts.memory = memory;
      parts.localStages = localStages;
      if (model.streams()) {
        parts.model.stream();
      }
      model.close();
      return parts;
    } catch (IOException | RuntimeException e) {
      close();
      throw e;
    }
  }

  private MemoryPlan.Holders holders(Map<String, String> settings, boolean remote) {
    if (settings.isEmpty()) {
      return new MemoryPlan.Holders(
          model.baseFootprint(config.model().base(), devices.of(0)),
          model.streamedBaseFootprint(),
          trainers.workerFootprint(remote),
          trainers.validatorFootprint(),
          servers(),
          model.baseParameters());
    }
    RunConfig other = ConfigReader.with(config, settings);
    TrainingParts probe = new TrainingParts(this, other, other, _ -> {});
    try {
      return probe.holders(Map.of(), remote);
    } finally {
      probe.model.close();
    }
  }

  /** What the run needs on this machine; empty unless it was {@link #placed}. */
  public Optional<MemoryEstimate> memory() {
    return Optional.ofNullable(memory);
  }

  /** Describes the run to users. */
  public TrainingOverview overview() {
    return new TrainingOverview(
        config, dataset, budget, model, devices, threads, memory, processes);
  }

  /**
   * Opens the checkpoints of a run.
   *
   * @param folder {@code checkpoints/}
   * @param keep number of checkpoints to keep
   * @param run its name
   */
  public StateCheckpoints checkpoints(Path folder, int keep, String run) throws IOException {
    return new StateCheckpoints(folder, keep, run, model, privacy);
  }

  /** Stops starting training processes, because the run is ending. */
  public void stopLaunching() {
    if (processes != null) {
      processes.stopLaunching();
    }
  }

  /** Keeps the parts open until {@link #close} has been called once more. */
  public TrainingParts retain() {
    users.incrementAndGet();
    return this;
  }

  @Override
  public void close() {
    if (users.decrementAndGet() > 0) {
      return;
    }
    if (processes != null) {
      processes.close();
    }
    model.close();
    devices.close();
    afterClose.run();
  }
}
