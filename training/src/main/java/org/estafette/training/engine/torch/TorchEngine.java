package org.estafette.training.engine.torch;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.algorithm.train.DeviceTrainer;
import org.estafette.algorithm.train.LocalScorer;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.algorithm.train.PushPreparation;
import org.estafette.algorithm.train.StepSource;
import org.estafette.algorithm.train.TrainerOptions;
import org.estafette.device.Device;
import org.estafette.kernel.WeightFormat;
import org.estafette.memory.Footprint;
import org.estafette.memory.Layout;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.section.ExchangeSection;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.engine.ConfiguredLoss;
import org.estafette.training.engine.Engine;
import org.estafette.training.engine.JavaEngine;
import org.estafette.training.engine.MappedModel;
import org.estafette.training.feed.Feed;
import org.estafette.training.machine.ConfiguredThreads;
import org.estafette.training.machine.ProofModel;
import org.estafette.training.machine.WorkerChoice;
import org.estafette.training.method.ConfiguredMethods;
import org.estafette.training.model.ConfiguredModel;
import org.estafette.training.model.ModelSpec;
import org.estafette.training.model.RunSize;
import org.estafette.training.plan.Refinement;
import org.jspecify.annotations.Nullable;

/** Workers and validation compute in processes with PyTorch, one for each device. */
public final class TorchEngine implements Engine {
  private final Setup setup;
  private final RunConfig config;
  private final TorchDevices devices;
  private final TorchObjective objective;
  private final ConfiguredLoss loss;
  private final List<TorchSession> sessions;
  private final Recipe recipe;

  /** Starts nothing yet. With {@code mayRound}, a device out of memory may quantize the base. */
  public TorchEngine(Setup setup, TorchDevices devices, boolean mayRound) {
    this.setup = setup;
    this.config = setup.plan().config();
    this.devices = devices;
    ConfiguredModel model = setup.model();
    ModelSpec spec = model.spec();
    if (spec.transformersConfig().isEmpty()) {
      throw new ConfigException(
          "--engine torch with a model that transformers cannot describe (expected its usual"
              + " options, or --engine java)");
    }
    this.loss =
        new ConfiguredLoss(
            setup.plan(), setup.feed().dataset(), model::initialParameters, setup.notices());
    this.objective = TorchObjective.of(setup, loss);
    Map<String, Object> content = spec.transformersConfig();
    this.recipe =
        spec.adapters()
            .map(adapters -> Recipe.of(content, adapters))
            .orElseGet(() -> new Recipe(content, spec.base(), List.of()))
            .trainedBy(config);
    boolean frozen = spec.adapters().isPresent();
    TorchSession.Base base =
        smaller -> frozen ? smaller.map(model::openedBase).orElseGet(model::openedBase) : null;
    List<WeightFormat> formats = frozen && mayRound ? smallerFormats(setup.size()) : List.of();
    TorchSession.Task task = new TorchSession.Task(recipe, base, formats, objective);
    this.sessions = IntStream.range(0, devices.count()).mapToObj(i -> session(i, task)).toList();
    Replica none =
        new Replica(
            0,
            (_, _, _) -> {
              throw new IllegalStateException(
                  "a model that is only looked at was asked to compute");
            },
            () -> {});
    setup.feed().checkTransform(() -> new TorchModel(none, model.layout(), objective, true));
    JavaEngine.checkGradients(config, () -> new TorchModel(none, model.layout(), objective, true));
  }

  private static List<WeightFormat> smallerFormats(RunSize size) {
    int now = size.base().map(WeightFormat::ordinal).orElse(0);
    return Stream.of(WeightFormat.Q8_0, WeightFormat.Q4_0)
        .filter(format -> format.ordinal() > now)
        .toList();
  }

  private int threads() {
    int all = config.device().threadsOfAll(setup.size().workers(), ConfiguredThreads.processors());
    // The operations of a narrow model are too short to share, and its threads would only spin.
    boolean shares = WorkerChoice.isLarge(config) || config.device().threads() > 0;
    return shares ? Math.max(1, all / devices.count()) : 1;
  }

  private TorchSession session(int index, TorchSession.Task task) {
    return new TorchSession(
        devices, index, threads(), task, Passes.of(setup, devices.of(index)), setup.notices());
  }

  /** Whether the engine can take whole rounds. Otherwise it only gives gradients. */
  private boolean takesSteps(TrainerOptions options) {
    return OptimizerSettings.knows(options.optimizer())
        && options.steps() == 0
        && !setup.plan().has(Refinement.TRANSFORM);
  }

  @Override
  public LocalTrainer newTrainer(int index, @Nullable PushEncoder encoder) {
    Feed feed = setup.feed();
    TorchSession session = sessions.get(index % sessions.size());
    PushPreparation preparation =
        (device, push, shard, shardStep) -> {
          session.worked();
          if (encoder != null) {
            encoder.prepare(device, push, shard, shardStep);
          }
        };
    TrainerOptions options = ConfiguredMethods.trainer(config, feed.budget().steps(), preparation);
    Layout layout = setup.model().layout();
    Device cpu = setup.devices().cpu();
    int step = config.model().stepBatch();
    int atOnce = setup.size().answersAtOnce(config.rewards().group());
    Replica replica = session.newReplica(true);
    int vocabulary = setup.model().spec().vocabulary();
    if (!takesSteps(options)) {
      TorchModel model = new TorchModel(replica, layout, objective, true);
      DeviceTrainer trainer = new DeviceTrainer(cpu, model, feed.dataset(), step, options);
      trainer.trainOn(feed.batches(index), feed.transform(), config.seed());
      setup
          .rewards()
          .map(task ->
              task.steps(
                  index, model.sampler(trainer.parameters(), vocabulary).inBatchesOf(atOnce)))
          .ifPresent(steps -> trainer.trainOn(steps.map(model::lossOf)));
      return trainer;
    }
    replica.optimize(OptimizerSettings.of(options.optimizer(), layout, options.clipNorm()));
    StepSource<StepInput> steps =
        setup
            .rewards()
            .map(task ->
                task.steps(index, replica.sampler(vocabulary).inBatchesOf(atOnce))
                    .<StepInput>map(StepInput.Answers::new))
            .orElseGet(() -> new BatchSteps(feed.batches(index), feed.dataset(), step, objective));
    TorchTrainer trainer =
        new TorchTrainer(replica, layout.length(), steps, step, options, cpu, session::worked);
    if (config.exchange().overlap() != ExchangeSection.Overlap.OFF) {
      trainer.expectOverlap();
    }
    return trainer;
  }

  @Override
  public boolean divides() {
    return setup.allowsParts();
  }

  @Override
  public boolean scores() {
    return true;
  }

  @Override
  public LocalScorer newScorer() {
    return new TorchScorer(sessions.getFirst(), setup, objective, () -> {});
  }

  @Override
  public boolean isMappable() {
    return objective.validatesTokens() && setup.model().form().isPresent();
  }

  @Override
  public LocalScorer newScorer(MappedModel weights) {
    TorchSession own = session(0, TorchText.task(weights));
    return new TorchScorer(own, setup, new TorchObjective.Tokens(), own::close);
  }

  @Override
  public Memory memory() {
    TrainerOptions options = ConfiguredMethods.trainer(config, 1, null);
    Layout layout = setup.model().layout();
    TorchMemory memory = new TorchMemory(setup, devices, recipe, objective);
    if (takesSteps(options)) {
      boolean overlaps = config.exchange().overlap() != ExchangeSection.Overlap.OFF;
      long base = overlaps ? Float.BYTES * layout.length() : 0;
      // Parameters, gradient and two moments. Muon's workspace takes the place of most of the
      // second.
      return memory.of(
          4, Footprint.of("worker", "base of an overlapped round", Footprint.Place.HOST, base));
    }
    int vectors = 2 + options.optimizer().moments() + (options.steps() > 0 ? 1 : 0);
    long elements = vectors * layout.length() + options.optimizer().workspace(layout);
    return memory.of(
        2,
        Footprint.of(
            "worker", "vectors of the optimizer", Footprint.Place.HOST, Float.BYTES * elements));
  }

  @Override
  public void keepToPlan(long spareBytes, long gpuBytes) {
    TorchMemory memory = new TorchMemory(setup, devices, recipe, objective);
    memory.notices().forEach(setup.notices());
    long unplanned = config.device().ofGpu(devices.freeBytes()) - gpuBytes;
    boolean limited = devices.shareMemory() && spareBytes < unplanned;
    long free = limited ? spareBytes : unplanned;
    // The rest is for what the plan has missed, and for other programs.
    long spare = devices.gpus() == 0 ? 0 : Math.max(0, free) / 3 * 2;
    long expanded = memory.expandedBytes(spare);
    long cache = Math.max(memory.cacheLimit(), spare - expanded);
    sessions.forEach(each ->
        each.limit(limited ? gpuBytes + spareBytes : 0, cache, memory.prepackedBytes(), expanded));
  }

  @Override
  public Site site() {
    return Site.PROCESS;
  }

  /** With one device, a model that the engine cannot compute is refused before the run begins. */
  @Override
  public void prepare() {
    setup.model().openBase();
    if (sessions.size() == 1) {
      sessions.getFirst().newReplica(false).close();
    }
  }

  @Override
  public double tokensPerSecond(ProofModel model) {
    return devices.tokensPerSecond(model, threads());
  }

  @Override
  public Optional<Diagnosis> diagnose() {
    return sessions.getFirst().diagnose();
  }

  @Override
  public Map<String, String> facts() {
    Map<String, String> facts = new LinkedHashMap<>();
    loss.describe().ifPresent(text -> facts.put("loss", text));
    facts.putAll(devices.facts(setup.size().workers()));
    if (!takesSteps(ConfiguredMethods.trainer(config, 1, null))) {
      facts.merge(
          "engine",
          "PyTorch gives only the gradients, because the engine's own steps are plain AdamW or"
              + " Muon; that is slower on a GPU",
          (why, slow) -> why + "; " + slow);
    }
    return facts;
  }

  @Override
  public List<String> gpus(int workers) {
    return IntStream.range(0, Math.min(workers, devices.count()))
        .mapToObj(devices::of)
        .filter(device -> !device.isCpu())
        .map(TorchDevice::title)
        .toList();
  }

  @Override
  public void close() {
    sessions.forEach(TorchSession::close);
    loss.close();
  }
}
