package org.estafette.training.simulation;

import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleConsumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.ModelState;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.algorithm.peer.Peer;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.random.KeyedNoise;
import org.estafette.algorithm.server.ScheduleState;
import org.estafette.algorithm.server.Server;
import org.estafette.algorithm.server.ServerSchedule;
import org.estafette.algorithm.server.ServerState;
import org.estafette.algorithm.server.ServerWorker;
import org.estafette.algorithm.server.WorkerRecord;
import org.estafette.algorithm.server.encoding.EncodingServer;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.algorithm.train.TrainedRound;
import org.estafette.fault.FaultPlan;
import org.estafette.history.HistoryListener;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.estafette.memory.Precision;
import org.estafette.memory.VectorPool;
import org.estafette.simulation.FailureDetector;
import org.estafette.simulation.Link;
import org.estafette.simulation.Links;
import org.estafette.simulation.MessageLoss;
import org.estafette.simulation.PeerSimulator;
import org.estafette.simulation.ProcessorTime;
import org.estafette.simulation.ServerSimulator;
import org.estafette.simulation.SimulatedServerParts;
import org.estafette.simulation.SimulatedWorkerParts;
import org.estafette.simulation.SimulationListener;
import org.estafette.simulation.SimulationPlan;
import org.estafette.simulation.SimulationState;
import org.estafette.simulation.Simulator;
import org.estafette.simulation.StepTime;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.faultplan.FaultPlanReader;
import org.estafette.training.config.key.Extensions;
import org.estafette.training.config.section.ExchangeSection;
import org.estafette.training.config.section.SimulationSection;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.exchange.DecentralizedExchange;
import org.estafette.training.method.ConfiguredFaults;
import org.estafette.training.method.ConfiguredMailbox;
import org.estafette.training.monitor.Line;
import org.estafette.training.monitor.LineAdvice;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.record.EventTopic;
import org.estafette.training.record.Metric;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.StateCheckpoints;
import org.estafette.training.validation.ModelAt;
import org.estafette.training.validation.Validator;
import org.jspecify.annotations.Nullable;

/**
 * A configured run in virtual time, with or without a server: real models and gradients, a
 * simulated clock.
 */
public final class SimulatedRun implements AutoCloseable {
  static final long RUN = 1;

  /** Training tokens per token of sample text. */
  private static final long TOKENS_PER_SAMPLED_TOKEN = 100;

  private final RunConfig config;
  private final RunParts parts;
  private final RunMonitor monitor;
  private final FaultPlan faults;

  /** Whether faults are planned or may be injected, so that timeouts and checkpoints are needed. */
  private final boolean faulty;

  private final VectorPool pool;
  private final Simulator<?> simulator;
  private final Validator validator;
  private final HistoryListener history;
  private final @Nullable LocalTrainer[] trainers;

  private final @Nullable DividedWorkers divided;

  /** The first slot of a worker that is not divided. */
  private final int firstWhole;

  /** A worker's replacement inherits the state of its codec. */
  private final @Nullable PushEncoder[] encoders;

  private final @Nullable SimulatedGroups groups;

  /** Slots of the groups' servers, which come before the workers'. */
  private final int servers;

  /** They join, and have the slots after the run's own workers. */
  private final List<SimulationSection.Node> nodes;

  /** Null if each pair has a link of its own. */
  private final SimulationPlan.@Nullable Lines lines;

  /** Null with a server. */
  private final @Nullable SimulatedPeers peers;

  private final @Nullable ServerState resume;
  private final @Nullable Supplier<LocalTrainer> standIns;

  private final LineAdvice advice;

  /** How many times as large the model is that this one stands for. */
  private final double scale;

  private long nextValidation;
  private boolean begun;

  private final boolean ownMailbox;

  /** Whether a worker has kept training while its push was in flight. */
  private boolean overlapped;

  /**
   * A run that has not started, with the configured faults.
   *
   * @param monitor receives the decisions of the server or, without one, of the workers
   * @throws ConfigException if this run cannot have its groups, its nodes or its lines
   */
  public SimulatedRun(RunParts parts, RunMonitor monitor) {
    this(parts, monitor, null, HistoryListener.NONE);
  }

  /**
   * The same with a history. A fine-tune also validates the untrained model and keeps its best
   * checkpoint.
   *
   * @param checkpoints of the run; null to validate as in a run from scratch
   * @param history learns what becomes of each push, or of each message and round
   */
  public SimulatedRun(
      RunParts parts,
      RunMonitor monitor,
      @Nullable StateCheckpoints checkpoints,
      HistoryListener history) {
    this(parts, monitor, checkpoints, history, null, null, false);
  }

  /** The same for a run into which faults may be {@linkplain #inject injected} at any time. */
  public static SimulatedRun takingFaults(
      RunParts parts, RunMonitor monitor, StateCheckpoints checkpoints, HistoryListener history) {
    return new SimulatedRun(parts, monitor, checkpoints, history, null, null, true);
  }

  /**
   * Only tests give {@code resume} and {@code standIns}.
   *
   * @param resume a {@link #model} from which new workers go on, as those of a cluster do
   * @param standIns trainers in place of the engine's
   */
  SimulatedRun(
      RunParts parts,
      RunMonitor monitor,
      @Nullable StateCheckpoints checkpoints,
      HistoryListener history,
      @Nullable ServerState resume,
      @Nullable Supplier<LocalTrainer> standIns,
      boolean takesFaults) {
    this.parts = parts;
    this.monitor = monitor;
    this.resume = resume;
    this.standIns = standIns;
    this.config = parts.config();
    this.ownMailbox = ConfiguredMailbox.hasOwnMethod(config);
    this.history = config.withoutServer() ? history.ofPeers() : history;
    this.divided =
        Extensions.first(
                DividedWorkers.Provider.class,
                other -> other.divide(parts, this::lease, this::note))
            .orElse(null);
    this.firstWhole = divided == null ? 0 : divided.count();

    this.faults = ConfiguredFaults.plan(config);
    // The bundled plans name the server, and also serve for runs without one.
    ConfiguredFaults.checkSimulated(
        faults, config.workers().count() + config.simulation().nodes().size(), true);
    this.faulty = takesFaults || !faults.isEmpty();
    this.groups =
        Extensions.first(
                SimulatedGroups.Provider.class,
                other -> other.groups(parts.exchange().setup(), divided != null, faulty))
            .orElse(null);
    this.servers = groups == null ? 0 : groups.serverSlots();
    this.nodes = config.simulation().nodes();

    long standsFor = config.simulation().parameters();
    this.scale = standsFor == 0 ? 1 : (double) standsFor / parts.model().layout().length();
    SimulationPlan.Lines given = config.simulation().lines();
    this.lines = given == null ? null : given.scaledDown(scale);

    this.pool =
        VectorPool.unbounded("simulation", Precision.FLOAT32, parts.model().layout().length());
    this.validator =
        Validator.of(parts, parts.engine()::newScorer, checkpoints, false, monitor.activity()::set);
    this.trainers = new LocalTrainer[config.workers().count() + nodes.size()];
    this.encoders = new PushEncoder[servers + trainers.length];
    this.nextValidation = validationTokens();
    this.advice =
        new LineAdvice(
            Math.round(scale * parts.model().layout().length()),
            !config.withoutServer(),
            _ -> false,
            text -> note(EventTopic.LINK.text(text)));
    this.peers =
        parts.exchange() instanceof DecentralizedExchange
            ? new SimulatedPeers(parts, monitor, resume, this.history, this::peerSimulator)
            : null;
    this.simulator =
        peers == null
            ? serverSimulator()
            : new PeerSimulator(
                plan(), this::peer, pool::lease, peers, this.history, monitor::fault);
    simulator.detectWith(
        FailureDetector.of(
            config.network().cluster().quickDetection(),
            text -> monitor.event(now(), Metric.RunKind.MEMBER, text)));
  }

  private Server newServer() {
    Server server = parts.servers().newServer(RUN, parts.model().initialParameters(), key(-1, 0));
    IntStream.range(0, config.workers().count())
        .mapToObj(PeerId::worker)
        .forEach(server::startedByCoordinator);
    for (int slot = 0; slot < trainers.length; slot++) {
      server.admit(PeerId.worker(slot), false, slot >= firstWhole && parts.engine().divides());
    }
    if (config.simulation().parameters() > 0) {
      ServerSchedule.standsFor(server, config.simulation().parameters());
    }
    return server;
  }

  private ServerSimulator serverSimulator() {
    return new ServerSimulator(
        plan(),
        new SimulatedServerParts(
            () ->
                groups == null || servers == 0
                    ? newServer()
                    : groups.mainServer(RUN, parts.model().initialParameters()),
            ConfiguredMailbox.create(config),
            config.simulation().serverSeconds(),
            faulty
                ? config.output().checkpoint().every().toNanos() / 1e9
                : Double.POSITIVE_INFINITY),
        this::participant,
        pool::lease,
        new Decisions(),
        history,
        monitor::fault);
  }

  /** Passes on to the monitor what happens in a run with a server. */
  private final class Decisions implements SimulationListener {
    @Override
    public void decided(double at, PeerId who, Decision decision) {
      overlapped |= decision instanceof Decision.Assigned a && a.assignment().overlapped() != null;
      if (who.isServer() || decision instanceof Decision.Wasted) {
        if (decision instanceof Decision.Applied) {
          monitor.exchanged(simulator.pushBytes(), simulator.answerBytes());
        }
        monitor.decided(at, decision);
      }
    }

    @Override
    public void trained(double at, PeerId who, TrainedRound round) {
      monitor.figures(at, who, round.figures());
    }
  }

  /** Secrets of server and workers are derived from the seed, so that runs are reproducible. */
  private byte[] key(int slot, int incarnation) {
    long seed = CounterRandom.key(config.seed(), slot, incarnation);
    byte[] key = new byte[KeyedNoise.KEY_BYTES];
    for (int i = 0; i < key.length; i++) {
      key[i] = (byte) CounterRandom.bits(seed, i);
    }
    return key;
  }

  private PeerSimulator peerSimulator() {
    return (PeerSimulator) simulator;
  }

  private Links links() {
    SimulationSection s = config.simulation();
    Link link = link(s.latency(), s.bandwidth());
    return groups == null ? (from, to) -> between(from, to, link) : groups.links(link);
  }

  private SimulationPlan plan() {
    SimulationSection s = config.simulation();
    return new SimulationPlan(
        servers + trainers.length,
        links(),
        MessageLoss.NONE,
        0,
        s.deaths().stream()
            .map(d -> new SimulationPlan.Death(d.at(), servers + d.slot(), d.downtime()))
            .toList(),
        IntStream.range(0, nodes.size())
            .mapToObj(i -> new SimulationPlan.Join(nodes.get(i).at(), config.workers().count() + i))
            .toList(),
        faults,
        lines,
        new ProcessorTime(s.parameters()));
  }

  private Link link(double latency, double bandwidth) {
    return new Link(latency, bandwidth == 0 ? 0 : scale * Float.BYTES / bandwidth);
  }

  private Link between(int from, int to, Link usual) {
    if (lines != null && lines.firstBeside() && Math.max(from, to) == 0) {
      return Link.INSTANT;
    }
    Link one = linkOf(Math.max(from, to), usual);
    if (node(Math.min(from, to)) == null) {
      return one;
    }
    Link other = linkOf(Math.min(from, to), usual);
    return new Link(
        Math.max(one.latency(), other.latency()),
        Math.max(one.secondsPerElement(), other.secondsPerElement()));
  }

  private Link linkOf(int slot, Link usual) {
    SimulationSection.Node node = node(slot);
    if (node != null) {
      return link(node.latency(), node.bandwidth());
    }
    // A divided worker is at the server; only its parts are far away.
    return slot < firstWhole ? Link.INSTANT : usual;
  }

  /** Null if the slot is one of the run's own. */
  private SimulationSection.@Nullable Node node(int slot) {
    int index = slot - servers - config.workers().count();
    return index < 0 ? null : nodes.get(index);
  }

  private SimulatedWorkerParts<ServerWorker> participant(int slot, int incarnation) {
    if (groups == null || servers == 0) {
      return worker(slot, incarnation);
    }
    if (slot >= servers) {
      SimulatedWorkerParts<ServerWorker> worker = worker(slot - servers, incarnation);
      return new SimulatedWorkerParts<>(
          groups.redirect(worker.participant(), slot), worker.trainer(), worker.stepTime());
    }
    return groups.server(RUN, slot, encoder(slot));
  }

  private SimulatedWorkerParts<ServerWorker> worker(int slot, int incarnation) {
    // Without faults no message is lost, so no timeouts are needed, and the simulation has no timer
    // events.
    double timeout = faulty ? config.workers().timeout().toNanos() / 1e9 : Double.POSITIVE_INFINITY;
    if (lines != null) {
      // As a real worker does, it waits for the tensors too, or copies would fill its line.
      timeout += 2.0 * Float.BYTES * parts.model().layout().length() / lines.toServerAndBack(slot);
    }
    // Within a group, links are fast.
    PushEncoder encoder = servers == 0 ? encoder(slot) : null;
    if (divided != null && slot < firstWhole) {
      DividedWorkers.Worker worker = divided.start(slot, incarnation, encoder);
      ServerWorker participant =
          parts
              .servers()
              .newWorker(RUN, timeout, worker.stepSeconds(), encoder, key(slot, incarnation));
      return new SimulatedWorkerParts<>(participant, worker.trainer(), worker.time());
    }
    // As among real machines, the server has to find out how fast each is.
    double seconds = nodes.isEmpty() ? stepSeconds(slot) : Double.NaN;
    ServerWorker worker =
        parts.servers().newWorker(RUN, timeout, seconds, encoder, key(slot, incarnation));
    boolean member = lines != null && !lines.guests() && !(lines.firstBeside() && slot == 0);
    return new SimulatedWorkerParts<>(
        member ? parts.servers().reachingOthers(worker) : worker,
        trainer(slot, encoder),
        stepTime(slot, incarnation));
  }

  /** Reports what the machines of divided workers have to do, once the run has started. */
  public void reportDivision() {
    if (divided != null) {
      divided.reportDivision();
    }
  }

  /** Reports how busy the machines of divided workers have been. */
  public void reportBusyShares() {
    if (divided != null) {
      divided.reportBusyShares();
    }
  }

  private @Nullable PushEncoder encoder(int slot) {
    PushEncoder encoder = encoders[slot];
    if (encoder == null) {
      encoder = parts.exchange().newEncoder();
      encoders[slot] = encoder;
    }
    SimulationSection.Node node = node(slot);
    double bandwidth = (node == null ? config.simulation().bandwidth() : node.bandwidth()) / scale;
    if (lines != null) {
      bandwidth = lines.toServerAndBack(slot);
    }
    if (encoder != null && bandwidth > 0 && slot >= firstWhole) {
      encoder.link(bandwidth);
    }
    return encoder;
  }

  private SimulatedWorkerParts<Peer> peer(int slot, int incarnation) {
    return new SimulatedWorkerParts<>(
        Objects.requireNonNull(peers)
            .newPeer(slot, nodes.isEmpty() ? stepSeconds(slot) : Double.NaN),
        ConfiguredMailbox.create(config),
        trainer(slot, null),
        stepTime(slot, incarnation));
  }

  private LocalTrainer trainer(int slot, @Nullable PushEncoder encoder) {
    LocalTrainer former = trainers[slot];
    if (former != null) {
      former.close();
    }
    LocalTrainer trainer =
        standIns == null ? parts.engine().newSimulatedTrainer(slot, encoder) : standIns.get();
    trainers[slot] = trainer;
    return trainer;
  }

  private double stepSeconds(int slot) {
    double work = parts.engine().workOf(slot);
    SimulationSection.Node node = node(slot);
    double speed = node == null ? config.workers().speed(slot) : node.speed();
    return work * config.workers().stepSeconds() / speed;
  }

  /** A constant duration, or one drawn for each round from a log-normal distribution. */
  private StepTime stepTime(int slot, int incarnation) {
    return wholeSteps(slot, incarnation).withFixedShare(config.simulation().fixedShare());
  }

  private StepTime wholeSteps(int slot, int incarnation) {
    double seconds = stepSeconds(slot);
    double jitter = config.simulation().jitter();
    if (jitter == 0) {
      return StepTime.constant(seconds);
    }
    long key = config.seed() * 0x9E3779B97F4A7C15L + slot * 31L + incarnation;
    return (round, steps) -> {
      double z = new SplittableRandom(key ^ (round * 0xD1B54A32D192ED03L)).nextGaussian();
      return steps * seconds * Math.exp(jitter * z - jitter * jitter / 2);
    };
  }

  private long validationTokens() {
    return validator.interval(config);
  }

  public void start() {
    if (resume != null) {
      monitor.resume(
          resume.tokens(), resume.localSteps(), parts.budget().batches(resume), resume.version());
      if (peers == null) {
        simulation().continueFrom(resume.withShards(parts.dataset().shards()));
      }
    }
    simulator.start();
    if (peers != null) {
      peers.started();
    }
  }

  /**
   * Plans a fault, or a bundled plan, in a run that is {@link #takingFaults}. Its times count from
   * now.
   *
   * @return what was planned
   * @throws ConfigException if the text is neither, or names somebody whom this run never has
   */
  public FaultPlan inject(String request) {
    FaultPlan more = FaultPlanReader.request(request, now());
    ConfiguredFaults.checkSimulated(more, trainers.length, peers == null);
    simulator.inject(more);
    return more;
  }

  /** Lets a worker go for good. Without a server it hands in its work first; for tests. */
  void leave(int slot) {
    if (peers == null) {
      simulator.remove(PeerId.worker(servers + slot), Double.POSITIVE_INFINITY);
    } else {
      peers.leave(PeerId.worker(slot));
    }
  }

  /** Whether the token budget is used up. */
  public boolean finished() {
    return peers == null ? server().finished() : peers.position() >= parts.budget().steps();
  }

  /**
   * Runs until the budget is used up, {@code stop} returns true, or no event is left. A later call
   * goes on from there.
   *
   * @param progress receives the virtual time regularly
   */
  public void run(BooleanSupplier stop, DoubleConsumer progress) {
    if (validator.fineTunes() && !begun) {
      begun = true;
      announce(false);
      monitor.awaitUntrained();
      monitor.untrained(simulator.now(), validator.validateUntrained(config, early -> {}));
    }
    while (!finished() && !stop.getAsBoolean()) {
      long version = monitor.now().version();
      long handled =
          simulator.run(
              Double.POSITIVE_INFINITY,
              () -> finished() || monitor.now().version() != version || stop.getAsBoolean());
      // A fine-tune cannot afford to validate its final model twice.
      if (monitor.now().tokens() >= nextValidation && !(validator.fineTunes() && finished())) {
        nextValidation = monitor.now().tokens() + validationTokens();
        validate(textIsDue(), false);
      }
      if (peers != null) {
        peers.carryForCheckpoint();
      }
      monitor.reviewMachines(now(), this::whyUnused);
      if (peers == null && server() instanceof EncodingServer encoding) {
        encoding.takeNotes().forEach(text -> note(EventTopic.LINK.text(text)));
      }
      if (peers == null && config.simulation().parameters() > 0) {
        tellComputing();
      }
      advice.review(
          now(),
          peers == null ? server()::exchangeTimes : peers::exchangeTimes,
          this::lineAtFullSize);
      progress.accept(simulator.now());
      if (handled == 0) {
        break; // No events are left: all workers are gone.
      }
    }
  }

  private void tellComputing() {
    for (int slot = 0; slot < trainers.length; slot++) {
      PeerId worker = PeerId.worker(slot);
      ServerSchedule.computes(server(), worker, lineAtFullSize(worker).computing());
    }
  }

  private Line lineAtFullSize(PeerId worker) {
    Line line = line(worker);
    return new Line(
        scale * line.bytesPerSecond(),
        line.roundTrip(),
        new Line.End(simulator.computing(worker), 0),
        new Line.End(simulator.computing(PeerId.SERVER), 0),
        peers == null && server() instanceof EncodingServer encoding ? encoding.load(worker) : 1);
  }

  /** What a coordinator's probe of the worker would find. */
  private Line line(PeerId worker) {
    int slot = worker.slot();
    Link link = links().between(PeerId.SERVER.slot(), slot);
    double speed = lines == null ? Float.BYTES / link.secondsPerElement() : lines.alone(slot);
    return new Line(speed, 2 * link.latency());
  }

  String whyUnused(PeerId worker) {
    return peers != null ? peers.whyUnused(worker) : server().whyUnused(worker);
  }

  /**
   * Whether this validation should also sample a text, which slows the simulation. It depends on
   * the tokens alone, so that runs can be repeated and resumed.
   */
  private boolean textIsDue() {
    long tokens = monitor.now().tokens();
    long period = TOKENS_PER_SAMPLED_TOKEN * config.output().evaluation().sample();
    return period > 0 && tokens / period > (tokens - validationTokens()) / period;
  }

  /**
   * Validates the current parameters, and samples a text from a language model. Without a server,
   * validates the workers' mean and also measures Ξ.
   */
  public void validate() {
    announce(true);
    validate(true, true);
  }

  private void announce(boolean last) {
    String text = validator.announcement(config, last);
    if (!text.isEmpty()) {
      note(text);
    }
  }

  private void note(String text) {
    monitor.event(now(), Metric.RunKind.NOTE, text);
  }

  private void validate(boolean sample, boolean last) {
    if (peers != null) {
      peers.carryForValidation(last && finished());
    }
    long version = monitor.now().version();
    long tokens = monitor.now().tokens();
    ModelState live = parts.exchange().composite().isPresent() ? server().state().model() : null;
    try (ModelState held = live == null ? null : live.hold(false)) {
      ModelAt model =
          held == null
              ? new ModelAt(parameters(), version, tokens)
              : new ModelAt(held, version, tokens);
      monitor.validated(simulator.now(), validator.validate(model, config, sample, last));
    }
  }

  private FlatVector parameters() {
    return peers == null
        ? server().parameters()
        : Objects.requireNonNull(peers.takeMean().vectors().get(ServerState.PARAMETERS));
  }

  /** Whether {@link #state} may be called. */
  public boolean atRest() {
    return !cannotResume() && simulation().atRest();
  }

  /** Ends a run that {@link #cannotResume}, so that its {@link #model} can be saved. */
  public void end() {
    if (peers == null) {
      simulation().closeRound();
    }
    simulator.endFaults();
    monitor.gaps().saved(model().localSteps());
  }

  /**
   * Whether the simulation cannot be saved and resumed. This is the case with faults, nodes, shared
   * lines or processor time, without a server, with overlapped exchange, servers of groups or a
   * user's mailbox (the workers may never be at rest), and with masked pushes (whose keys are
   * secret).
   */
  public boolean cannotResume() {
    return faulty
        || !nodes.isEmpty()
        || lines != null
        || config.simulation().parameters() > 0
        || overlapped
        || config.exchange().overlap() == ExchangeSection.Overlap.ON
        || parts.plan().masksPushes()
        || servers > 0
        || ownMailbox
        || simulator instanceof PeerSimulator;
  }

  private ServerSimulator simulation() {
    return (ServerSimulator) simulator;
  }

  /** Runs until {@link #state} may be called. */
  public void runToRest() {
    simulator.run(Double.POSITIVE_INFINITY, simulation()::atRest);
  }

  /** The complete state between two events. It is not a copy: write it before the next event. */
  public SimulationState state() {
    return simulation().state();
  }

  /** Restores a saved state; called instead of {@link #start}. */
  public void restore(SimulationState state) {
    simulation().restore(state);
    ServerState saved = state.server();
    monitor.resume(
        saved.tokens(), saved.localSteps(), parts.budget().batches(saved), saved.version());
    ScheduleState schedule = state.schedule();
    if (schedule != null) {
      for (var w : schedule.workers()) {
        monitor.resumeRound(PeerId.worker(w.slot()), Objects.requireNonNullElse(w.share(), 1.0));
      }
    }
    saved.workers().stream()
        .filter(WorkerRecord::live)
        .forEach(w -> monitor.present(PeerId.worker(w.slot())));
    nextValidation = (monitor.now().tokens() / validationTokens() + 1) * validationTokens();
  }

  /** A lease for a vector of a saved state. */
  public Lease lease() {
    return pool.lease();
  }

  /** The server, in a run with one; use it only between events. */
  public Server server() {
    return simulation().server();
  }

  /** The state from which a cluster could continue. It is not a copy. */
  public ServerState model() {
    return peers == null ? server().state() : peers.takeMean();
  }

  /** The virtual time in seconds. */
  public double now() {
    return simulator.now();
  }

  @Override
  public void close() {
    simulator.close();
    for (LocalTrainer trainer : trainers) {
      if (trainer != null) {
        trainer.close();
      }
    }
    if (divided != null) {
      divided.close();
    }
    validator.close();
  }

  /** The number of vectors that have not been released. */
  public long leased() {
    return pool.outstanding();
  }

  /** Describes vectors that were not released, null if there are none; for tests. */
  @Nullable String leaks() {
    return pool.outstanding() == 0 ? null : pool.toString();
  }
}
