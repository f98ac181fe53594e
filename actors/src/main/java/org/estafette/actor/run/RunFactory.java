package org.estafette.actor.run;

import java.io.UncheckedIOException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.estafette.actor.config.ConfigException;
import org.estafette.actor.config.ConfigReader;
import org.estafette.actor.config.MethodKind;
import org.estafette.actor.config.RunConfig;
import org.estafette.actor.config.UserClasses;
import org.estafette.actor.process.Processes;
import org.estafette.actor.process.TrainerPlan;
import org.estafette.actor.wire.Payloads;
import org.estafette.algorithm.codec.PersistentMemory;
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.DatasetRequest;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.mailbox.UpdateQueue;
import org.estafette.algorithm.model.ProcessModel;
import org.estafette.algorithm.outer.OuterOptimizer;
import org.estafette.algorithm.peer.Peer;
import org.estafette.algorithm.peer.PeerPaces;
import org.estafette.algorithm.peer.PeerPlan;
import org.estafette.algorithm.privacy.MaskingServer;
import org.estafette.algorithm.privacy.MaskingWorker;
import org.estafette.algorithm.privacy.PrivateMean;
import org.estafette.algorithm.random.KeyedNoise;
import org.estafette.algorithm.server.EncodingServer;
import org.estafette.algorithm.server.EncodingWorker;
import org.estafette.algorithm.server.LocalSgdWorker;
import org.estafette.algorithm.server.ParameterServer;
import org.estafette.algorithm.server.PersonalWorker;
import org.estafette.algorithm.server.RoundCoordinator;
import org.estafette.algorithm.server.Server;
import org.estafette.algorithm.server.ServerPlan;
import org.estafette.algorithm.server.ServerWorker;
import org.estafette.algorithm.train.DeviceTrainer;
import org.estafette.algorithm.train.GradientReport;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.device.Device;
import org.estafette.device.DeviceMemoryException;
import org.estafette.device.HostMemory;
import org.estafette.format.data.UnreadableDataException;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.Precision;
import org.estafette.memory.TensorSpec;
import org.jspecify.annotations.Nullable;

/**
 * Makes a run's parts from its configuration: data, models, trainers, server and workers. The
 * dataset and the devices are opened once and shared by all workers of a node.
 */
public final class RunFactory implements AutoCloseable {
  private final RunConfig config;
  private final Dataset dataset;
  private final WorkerDevices devices;
  private final ConfiguredModel model;
  private final Consumer<String> notices;
  private final RunCodecs codecs;
  private final @Nullable Processes processes;
  private final ProcessUsage usage;
  private final PrivacyBudget privacyBudget;

  /** If external processes read the data, 1 until their first report. */
  private volatile double tokensPerStep;

  private RunFactory(
      RunConfig config,
      Dataset dataset,
      WorkerDevices devices,
      Consumer<String> notices,
      @Nullable Processes processes) {
    this.config = config;
    this.dataset = dataset;
    this.devices = devices;
    this.notices = notices;
    this.processes = processes;
    this.usage = new ProcessUsage(processes != null, devices::uses);
    this.model = new ConfiguredModel(config, dataset, devices.of(0), notices);
    ConfiguredMethods.checkGradients(config, () -> model.create(devices.of(0)));
    // An underestimate is corrected later; an overestimate could end the run before that.
    this.tokensPerStep =
        measuresTokens() ? 1 : dataset.newBatch(config.model().stepBatch()).tokens();
    this.privacyBudget = new PrivacyBudget(config, this::budget);
    this.codecs = new RunCodecs(config, layout(), devices.of(0));
    newEncoder(); // Reports wrong codec options before anything is started.
    RunPrivacy.personal(config, layout());
  }

  /**
   * Reads the data and opens the device, for workers that train in this JVM.
   *
   * @param notices receives warnings and hints for the user, one sentence each
   * @throws UnreadableDataException if the data cannot be read
   * @throws ConfigException if the configuration cannot be used on this node
   */
  public static RunFactory open(RunConfig config, ReadProgress progress, Consumer<String> notices)
      throws UnreadableDataException {
    return open(config, false, progress, notices, null);
  }

  /**
   * Opens a factory for evaluation.
   *
   * @param validationOnly whether all data is for validation
   */
  public static RunFactory open(
      RunConfig config, boolean validationOnly, ReadProgress progress, Consumer<String> notices)
      throws UnreadableDataException {
    return open(config, validationOnly, progress, notices, null);
  }

  /**
   * Opens a factory whose workers may train in external processes.
   *
   * @param processes that train for the workers of this node; null if they train in this JVM
   */
  public static RunFactory open(
      RunConfig config,
      ReadProgress progress,
      Consumer<String> notices,
      @Nullable Processes processes)
      throws UnreadableDataException {
    return open(config, false, progress, notices, processes);
  }

  private static RunFactory open(
      RunConfig config,
      boolean validationOnly,
      ReadProgress progress,
      Consumer<String> notices,
      @Nullable Processes processes)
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
    WorkerDevices devices =
        WorkerDevices.open(
            config.model().external() ? RunConfig.Processors.CPU : config.device(), notices);
    try {
      return new RunFactory(
          config, dataset(config, validationOnly, progress, notices), devices, notices, processes);
    } catch (IllegalArgumentException e) {
      devices.close();
      throw new ConfigException(String.valueOf(e.getMessage()));
    } catch (UnreadableDataException | RuntimeException e) {
      devices.close();
      throw e;
    }
  }

  private static Dataset dataset(
      RunConfig config, boolean validationOnly, ReadProgress progress, Consumer<String> notices)
      throws UnreadableDataException {
    RunConfig.DataChoice data = config.data();
    Map<String, String> options = new TreeMap<>(data.kind().options());
    if (!data.path().isEmpty()) {
      options.putIfAbsent("path", data.path());
    }
    try {
      return MethodKind.DATA.make(
          data.kind(),
          provider ->
              provider.open(
                  new DatasetRequest(
                      options,
                      config.shards().count(),
                      config.model().context(),
                      config.seed(),
                      data.partition(),
                      MethodKind.DATA.values(data.kind(), provider),
                      progress,
                      notices,
                      validationOnly,
                      config.runFolder())));
    } catch (UncheckedIOException e) {
      if (e.getCause() instanceof UnreadableDataException unreadable) {
        throw unreadable;
      }
      throw e;
    }
  }

  public RunConfig config() {
    return config;
  }

  /** The dataset, shared by all workers of the node. */
  public Dataset dataset() {
    return dataset;
  }

  /** The tensors of the model. */
  public Layout layout() {
    return model.layout();
  }

  /** Tokens of one local step. */
  public int tokensPerStep() {
    return (int) Math.max(1, Math.round(tokensPerStep));
  }

  /** Whether only the workers' processes can compute the model. */
  public boolean validatedByWorkers() {
    return config.model().external();
  }

  /** Whether only the external processes know how many tokens a step has. */
  public boolean measuresTokens() {
    return config.data().kind().name().equals(ProcessModel.KIND);
  }

  /** Updates the tokens per step, which convert the budget and the schedule to steps. */
  public void measured(long steps, long tokens) {
    if (measuresTokens() && steps > 0 && tokens > 0) {
      tokensPerStep = (double) tokens / steps;
    }
  }

  /** Local steps of the whole run. */
  public long budget() {
    return steps(config.tokens());
  }

  /** Local steps of a run of that many tokens. */
  public long steps(long tokens) {
    return Math.max(1, (long) Math.ceil(tokens / tokensPerStep));
  }

  /** A new trainer for evaluation or sampling. */
  public DeviceTrainer newTrainer() {
    return newTrainer(0, null, false);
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
                layout(),
                savedNames(),
                () -> ConfiguredMethods.trainer(config, budget(), null).learningRate(),
                config.inner().rate(),
                dataset.shards(),
                encoder,
                config.workers().timeout().toNanos() / 1e9,
                this::measured));
  }

  /** The resource usage of this JVM and its training processes. */
  public ProcessUsage usage() {
    return usage;
  }

  /** Stops starting training processes, because the run is ending. */
  public void stopLaunching() {
    if (processes != null) {
      processes.stopLaunching();
    }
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
    RunConfig.Overlap overlap = config.exchange().overlap();
    // Copies on the CPU take place between two steps, and need no buffer.
    boolean asyncCopies =
        overlap == RunConfig.Overlap.ON
            || overlap == RunConfig.Overlap.AUTO && !devices.of(index).name().equals("cpu");
    return newTrainer(index, encoder, asyncCopies);
  }

  private DeviceTrainer newTrainer(int index, @Nullable PushEncoder encoder, boolean asyncCopies) {
    Device device = devices.of(index);
    try {
      return newTrainer(device, encoder, asyncCopies);
    } catch (DeviceMemoryException e) {
      if (model.activationsIfRecomputed().isEmpty()) {
        throw e;
      }
      recompute();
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
        ConfiguredMethods.trainer(config, budget(), encoder),
        asyncCopies);
  }

  private void recompute() {
    model.recompute();
    notices.accept(
        "memory    is short: activations are recomputed in the backward pass (model.recompute)");
  }

  /**
   * Checks that workers and server fit into this machine's memory. Enables activation recomputation
   * if they fit only with it.
   *
   * @param workers number of workers that are to start here
   * @param withServer whether the server starts here, too
   * @throws ConfigException if they do not fit
   */
  public void checkMemory(int workers, boolean withServer) {
    long available = HostMemory.available();
    MemoryNeed need = memoryNeed(model.activations());
    boolean fits = need.fits(workers, withServer, available);
    Optional<MemoryNeed> less =
        fits ? Optional.empty() : model.activationsIfRecomputed().map(this::memoryNeed);
    if (less.isPresent() && less.get().fits(workers, withServer, available)) {
      recompute();
    } else {
      less.orElse(need).check(workers, withServer, available);
    }
  }

  private MemoryNeed memoryNeed(long activations) {
    long vector = layout().length() * Float.BYTES;
    boolean onHost = devices.of(0).name().equals("cpu");
    long computing = onHost ? vector * 3 + activations * Float.BYTES : 0;
    long moments = onHost ? ConfiguredMethods.trainer(config, 1, null).optimizer().moments() : 0;
    int outer =
        config.withoutServer()
            ? 0
            : ConfiguredMethods.outer(config, 1, Precision.FLOAT32).vectors().size();
    // A worker also has a vector for exchanges; the server its parameters, and a copy to send.
    return new MemoryNeed(computing + vector * (1 + moments), computing + vector * (2 + outer));
  }

  /** Reads the payloads of this run's updates. */
  public Payloads payloads() {
    return codecs.payloads();
  }

  /**
   * A new encoder of the configured codec for one worker's pushes; null if they are not encoded.
   *
   * @throws ConfigException if an option of the codec is out of range
   */
  public @Nullable PushEncoder newEncoder() {
    return newEncoder(PersistentMemory.NONE);
  }

  /**
   * Like {@link #newEncoder()}, for a worker whose process may die.
   *
   * @param memory for the error-feedback residual
   */
  public @Nullable PushEncoder newEncoder(PersistentMemory memory) {
    return codecs.pushes(memory).orElse(null);
  }

  /** Maps the names of the model's tensors to those in checkpoints. */
  public UnaryOperator<String> savedNames() {
    return savedModel().names();
  }

  /**
   * Whether every node can make the {@link #initialParameters}. Otherwise only the coordinator can.
   */
  public boolean seeded() {
    return !config.model().external()
        && config.model().adapter().isEmpty()
        && (config.model().init().isEmpty() || config.model().lora().isPresent());
  }

  /**
   * The model's initial parameters: from {@code model.init}, or determined by the seed.
   *
   * @throws UncheckedIOException if the file cannot be read, or holds a different model
   */
  public Float32Vector initialParameters() {
    return model.initialParameters();
  }

  /** The server of run {@code run}. It owns {@code parameters} from now on. */
  public Server newServer(long run, Float32Vector parameters) {
    return newServer(run, parameters, randomKey());
  }

  private static byte[] randomKey() {
    byte[] key = new byte[KeyedNoise.KEY_BYTES];
    new SecureRandom().nextBytes(key);
    return key;
  }

  /**
   * A server whose noise for differential privacy is derived from a key, for reproducible
   * simulations.
   *
   * @param key of {@link KeyedNoise#KEY_BYTES} bytes
   */
  public Server newServer(long run, Float32Vector parameters, byte[] key) {
    Server plain = plainServer(run, parameters, key);
    return encoding(
        config.privacy().masked() ? new MaskingServer(plain, config.privacy().range()) : plain);
  }

  /** A server that encodes its answers as its workers encode their pushes. */
  Server encoding(Server plain) {
    return new EncodingServer(plain, codecs::answers);
  }

  /** The budget of differential privacy, to which the servers of this factory charge rounds. */
  public PrivacyBudget privacyBudget() {
    return privacyBudget;
  }

  private Server plainServer(long run, Float32Vector parameters, byte[] key) {
    OuterOptimizer outer = ConfiguredMethods.outer(config, layout().length(), Precision.FLOAT32);
    long[] sizes = new long[dataset.shards()];
    Arrays.setAll(sizes, dataset::shardTokens);
    ServerPlan plan = ConfiguredMethods.plan(config, run, budget(), sizes);
    if (config.ownStrategy().named()) {
      Strategy.ServerParts parts =
          new Strategy.ServerParts(
              plan, parameters, outer, config.workers().count(), config.ownStrategy().options());
      Strategy own = ConfiguredMethods.strategy(config);
      return UserClasses.call(
          "strategy", config.ownStrategy().className(), () -> own.server(parts));
    }
    if (!config.synchronous()) {
      return new ParameterServer(plan, parameters, outer);
    }
    RoundCoordinator rounds =
        new RoundCoordinator(
            plan,
            parameters,
            outer,
            config.outer().averaging(),
            config.privacy().differentiallyPrivate()
                ? new PrivateMean(privacyBudget.plan(), privacyBudget.account(), layout(), key)
                : ConfiguredMethods.aggregation(config),
            config.workers().count(),
            30);
    if (config.privacy().masked()) {
      rounds.requireSeveralWorkers();
    }
    return rounds;
  }

  /**
   * A mailbox with the configured policy; by default the one that fits the strategy.
   *
   * @throws ConfigException if its class cannot be used, or an option is wrong
   */
  public UpdateQueue newMailbox() {
    return ConfiguredMailbox.create(config);
  }

  /**
   * A worker of run {@code run}.
   *
   * @param timeout seconds without an answer after which it asks again
   * @param secondsPerStep expected duration of a local step; NaN if unknown
   * @param encoder of this worker alone; null if its pushes are not encoded
   */
  public ServerWorker newWorker(
      long run, double timeout, double secondsPerStep, @Nullable PushEncoder encoder) {
    return newWorker(run, timeout, secondsPerStep, encoder, randomKey());
  }

  /**
   * A worker whose masks are derived from a given secret, for reproducible simulations.
   *
   * @param secret of {@link KeyedNoise#KEY_BYTES} bytes
   */
  public ServerWorker newWorker(
      long run,
      double timeout,
      double secondsPerStep,
      @Nullable PushEncoder encoder,
      byte[] secret) {
    ServerWorker plain = newWorker(run, timeout, secondsPerStep);
    RunConfig.Privacy privacy = config.privacy();
    ServerWorker worker =
        encoder != null
            ? new EncodingWorker(plain, encoder, config.exchange().stepAhead())
            : privacy.masked()
                ? new MaskingWorker(
                    plain,
                    secret,
                    privacy.range(),
                    privacy.differentiallyPrivate() ? privacy.clip() : Double.POSITIVE_INFINITY)
                : plain;
    List<TensorSpec> own = RunPrivacy.personal(config, layout());
    return own.isEmpty() ? worker : new PersonalWorker(worker, own);
  }

  private ServerWorker newWorker(long run, double timeout, double secondsPerStep) {
    if (config.ownStrategy().named()) {
      Strategy.WorkerParts parts =
          new Strategy.WorkerParts(
              run,
              timeout,
              secondsPerStep,
              layout().length(),
              ConfiguredMethods.displacement(config),
              config.ownStrategy().options());
      Strategy own = ConfiguredMethods.strategy(config);
      return UserClasses.call(
          "strategy", config.ownStrategy().className(), () -> own.worker(parts));
    }
    // In a synchronous round the answer comes after the slowest worker's push, however long that
    // takes.
    return new LocalSgdWorker(
        run, config.synchronous() ? Double.POSITIVE_INFINITY : timeout, secondsPerStep);
  }

  /**
   * A worker of a run without a server.
   *
   * @param first its initial parameters, which it owns from now on
   * @param joins whether the others are training already, so that it copies the parameters of one
   *     of them
   */
  public Peer newPeer(long run, Float32Vector first, boolean joins) {
    return ConfiguredPeers.worker(config, run, layout(), first, joins);
  }

  /** Chooses how many local steps each worker without a server takes. */
  public PeerPaces newPaces() {
    return ConfiguredPeers.paces(config);
  }

  /**
   * Creates the mailbox once, so that mistakes are reported before anything is started.
   *
   * @throws ConfigException if its class cannot be used, expects other messages, or would drop
   *     messages that the method needs
   */
  public void checkMailbox() {
    ConfiguredMailbox.check(config);
  }

  /** Whether workers without a server proceed without waiting for each other. */
  public boolean asynchronousPeers() {
    return ConfiguredPeers.plan(config, 0).pace() == PeerPlan.Pace.ASYNCHRONOUS;
  }

  /** The largest number of neighbours of a worker, while no worker is missing. */
  public int maxNeighbours() {
    return ConfiguredGraph.graph(config).maxDegree();
  }

  /**
   * The gain G = K·w·lr/(1−β), adapted for rules that average N pushes. 1 without a server: there
   * the mean model moves by the mean of the workers' steps.
   */
  public double gain() {
    if (config.withoutServer()) {
      return 1;
    }
    return ConfiguredMethods.gain(config, ConfiguredMethods.outer(config, 1, Precision.FLOAT32));
  }

  /** How the model is written to checkpoints. */
  SavedModel savedModel() {
    return model.saved();
  }

  /** The settings that tuning chose and the run uses, each with its reason. */
  public List<String> choices() {
    return ConfigReader.choices(config).stream()
        .filter(line -> !UnusedKeys.isUnused(line.substring(0, line.indexOf(' ')), config))
        .toList();
  }

  /** What the run is made of, as text for users: one line per fact. */
  public Map<String, String> describe() {
    Map<String, String> facts = new LinkedHashMap<>();
    facts.put("data", dataset.toString());
    facts.put("model", model.describe());
    if (processes == null) {
      facts.put("device", devices.describe());
    } else {
      facts.put("process", processes.toString());
    }
    RunConfig.Inner inner = config.inner();
    facts.put(
        "training",
        String.format(
            Locale.ROOT,
            "%s, %d local steps (%s)",
            validatedByWorkers()
                ? "as the processes do"
                : ConfiguredMethods.optimizerName(config) + " at rate " + inner.rate(),
            config.localSteps().count(),
            config.localSteps().schedule().name()));
    if (config.withoutServer()) {
      facts.put("strategy", config.strategy());
      facts.put("graph", ConfiguredGraph.describe(config));
    } else {
      facts.put(
          "strategy",
          config.strategy() + ", gain G = " + String.format(Locale.ROOT, "%.2f", gain()));
    }
    return facts;
  }

  @Override
  public void close() {
    if (processes != null) {
      processes.close();
    }
    devices.close();
  }
}
