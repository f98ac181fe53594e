package org.estafette.training.run;

import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.server.InitialParameters;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Pages;
import org.estafette.notice.Notice;
import org.estafette.training.checkpoint.VectorDigests;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.Extensions;
import org.estafette.training.config.section.ModelSection;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.engine.CoordinatorEngine;
import org.estafette.training.engine.Engine;
import org.estafette.training.engine.JavaEngine;
import org.estafette.training.engine.ScriptEngine;
import org.estafette.training.engine.torch.TorchDevices;
import org.estafette.training.engine.torch.TorchEngine;
import org.estafette.training.exchange.CentralExchange;
import org.estafette.training.exchange.DecentralizedExchange;
import org.estafette.training.exchange.Exchange;
import org.estafette.training.exchange.OptimizerSnapshot;
import org.estafette.training.exchange.Protection;
import org.estafette.training.feed.DataUse;
import org.estafette.training.feed.Feed;
import org.estafette.training.machine.ConfiguredThreads;
import org.estafette.training.machine.ProcessUsage;
import org.estafette.training.machine.WorkerDevices;
import org.estafette.training.memory.MachinePlan;
import org.estafette.training.memory.WorkerNeed;
import org.estafette.training.method.ConfiguredCodecs;
import org.estafette.training.model.ConfiguredModel;
import org.estafette.training.model.RunSize;
import org.estafette.training.plan.EngineKind;
import org.estafette.training.plan.ExchangeKind;
import org.estafette.training.plan.FeedKind;
import org.estafette.training.plan.Planner;
import org.estafette.training.plan.RunPlan;
import org.jspecify.annotations.Nullable;

/** Builds what a plan has chosen. It knows all engines and exchanges but those of extensions. */
public final class RunBuilder {
  private RunBuilder() {}

  /**
   * Plans and builds a run as it is configured, without fitting it into this machine.
   *
   * @throws UnreadableDataException if the data cannot be read
   * @throws ConfigException if the configuration cannot be used on this node
   */
  public static RunParts open(RunConfig config, ReadProgress progress, Consumer<Notice> notices)
      throws UnreadableDataException {
    return open(config, DataUse.of(config), progress, notices);
  }

  /** As the other {@code open}, but reads the data for the given use. */
  public static RunParts open(
      RunConfig config, DataUse use, ReadProgress progress, Consumer<Notice> notices)
      throws UnreadableDataException {
    try (RunInputs inputs = RunInputs.open(config, use, progress, notices, null)) {
      return build(inputs);
    }
  }

  /** Builds the parts as configured. One thread computes until the caller divides the threads. */
  public static RunParts build(RunInputs inputs) {
    RunPlan plan = inputs.plan();
    return build(inputs, plan, RunSize.of(plan.config().model(), 1), null, inputs.notices());
  }

  /**
   * Builds the parts at the size that fits this machine, and divides its processors.
   *
   * @param more settings for the run to record, which change nothing that was planned
   */
  public static RunParts build(RunInputs inputs, MachinePlan machine, Settings more) {
    RunPlan plan = inputs.plan();
    Settings settings = more.over(machine.settings(plan.config()));
    if (OptimizerSnapshot.suits(plan)) {
      // A resume that finds more memory must not divide the step differently.
      settings = settings.over(machine.savings(plan.config()));
    }
    if (!settings.isEmpty()) {
      plan = Planner.plan(plan.config().with(settings), plan.facts());
    }
    if (machine.inherited()) {
      plan = Planner.plan(inputs.engine().settle(plan.config()), plan.facts());
    }
    RunParts parts = build(inputs, plan, machine.size(), machine, inputs.notices());
    machine
        .hosts()
        .ifPresentOrElse(
            hosts -> parts.threads().divideAmong(hosts.count(), hosts.noun()),
            () -> parts.threads().divide(machine.workers()));
    parts.cautions().forEach(inputs.notices());
    return parts;
  }

  /** The parts at a size, only to count their memory. */
  public static RunParts probe(RunInputs inputs, RunPlan plan, RunSize size) {
    return build(inputs, plan, size, null, _ -> {});
  }

  private static RunParts build(
      RunInputs inputs,
      RunPlan plan,
      RunSize size,
      @Nullable MachinePlan machine,
      Consumer<Notice> notices) {
    Deque<Runnable> opened = new ArrayDeque<>();
    RefCount users = new RefCount(() -> opened.forEach(Runnable::run));
    inputs.retain();
    opened.push(inputs::close);
    try {
      RunConfig config = plan.config();
      Feed feed = inputs.feed();
      WorkerDevices devices = inputs.devices();
      ConfiguredModel model = model(inputs, config, size, notices, opened);
      boolean streams = plan.engine().dividesModel() || (machine != null && machine.streamsBase());
      Engine engine = engine(inputs.engineSetup(plan, model, size, streams, notices), inputs);
      opened.push(engine::close);
      if (machine != null) {
        engine.keepToPlan(machine.memory().spareBytes(), machine.memory().need().gpu());
      }
      Protection protection =
          Extensions.first(
                  RunExtension.class, e -> e.protection(plan, model.layout(), feed.budget()::steps))
              .orElse(Protection.NONE);
      boolean room = machine == null || machine.hasRoomForLongRounds(model.layout().length());
      InitialParameters initial = initial(config, model, size);
      ConfiguredCodecs codecs =
          new ConfiguredCodecs(config, model.layout(), devices.of(0), initial, room);
      Exchange exchange =
          exchange(new Exchange.Setup(plan, feed, model.spec(), codecs, protection));
      Supplier<WorkerNeed> least =
          new Lazy<>(() -> MachinePlanner.leastOfWorker(inputs, plan, model, exchange));
      return new RunParts(
          config,
          plan,
          feed,
          inputs.rewards(),
          inputs.functions(),
          model,
          engine,
          exchange,
          protection,
          devices,
          Optional.ofNullable(machine),
          new ConfiguredThreads(config.device()),
          new ProcessUsage(engine.site() == Engine.Site.PROCESS, devices::uses),
          least,
          new ConcurrentHashMap<>(),
          users);
    } catch (RuntimeException e) {
      users.release();
      throw e instanceof IllegalArgumentException
          ? new ConfigException(String.valueOf(e.getMessage()))
          : e;
    }
  }

  /** Reuses the model of the inputs, unless the size or the recorded digest differs. */
  private static ConfiguredModel model(
      RunInputs inputs,
      RunConfig config,
      RunSize size,
      Consumer<Notice> notices,
      Deque<Runnable> opened) {
    boolean sameDigest = config.model().digest().equals(inputs.plan().config().model().digest());
    if (sameDigest && inputs.model().has(size)) {
      return inputs.model();
    }
    ModelSection keys = size.applyTo(config.model());
    ConfiguredModel other =
        new ConfiguredModel(config, keys, inputs.feed().dataset(), inputs.devices().of(0), notices);
    opened.push(other::close);
    return other;
  }

  /**
   * The initial parameters that workers can make themselves; null if they must be sent. A whole
   * model qualifies only with weights by agreement, so that other simulations keep their results.
   */
  private static @Nullable InitialParameters initial(
      RunConfig config, ConfiguredModel model, RunSize size) {
    boolean byAgreement = config.server().outer().byAgreement();
    if (model.ofProgram() && byAgreement) {
      Supplier<Optional<Float32Vector>> values = () -> firstModel(model);
      return InitialParameters.ofScript(
          values, new Lazy<>(() -> values.get().map(RunBuilder::digest).orElse("")));
    }
    return model.seeded() && (size.adapters() || byAgreement)
        ? InitialParameters.ofSeed(
            model::initialParameters, new Lazy<>(() -> digest(model.initialParameters())))
        : null;
  }

  /** Empty if the script's file of initial parameters is gone, which a resumed run tolerates. */
  private static Optional<Float32Vector> firstModel(ConfiguredModel model) {
    try {
      return Optional.of(model.initialParameters());
    } catch (UncheckedIOException | IllegalStateException e) {
      return Optional.empty();
    }
  }

  private static String digest(Float32Vector values) {
    String digest = VectorDigests.of(values);
    Pages.release(values);
    return digest;
  }

  static Engine engine(Engine.Setup setup, RunInputs inputs) {
    RunPlan plan = setup.plan();
    Optional<Engine> own = Extensions.first(RunExtension.class, e -> e.engine(setup));
    if (own.isPresent() || !(plan.engine() instanceof EngineKind kind)) {
      return own.orElseThrow();
    }
    return switch (kind) {
      case JAVA -> new JavaEngine(setup);

      case SCRIPT -> {
        boolean validates =
            plan.feed() != FeedKind.PROGRAMS_OWN && setup.model().spec().whyNotBuiltIn().isEmpty();
        yield new ScriptEngine(setup, inputs.processes(), validates ? new JavaEngine(setup) : null);
      }
      case TORCH -> {
        TorchDevices torch = inputs.engine().torch();
        yield torch == null
            ? new CoordinatorEngine(inputs.engine().missing())
            : new TorchEngine(setup, torch, inputs.mayRoundBase());
      }
    };
  }

  private static Exchange exchange(Exchange.Setup setup) {
    Optional<Exchange> own = Extensions.first(RunExtension.class, e -> e.exchange(setup));
    if (own.isPresent() || !(setup.plan().exchange() instanceof ExchangeKind kind)) {
      return own.orElseThrow();
    }
    return switch (kind) {
      case ASYNC, SYNC -> new CentralExchange(setup);
      case PEERS -> new DecentralizedExchange(setup);
      case OWN -> new CustomExchange(setup);
    };
  }
}
