package org.estafette.actor.server;

import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.TimerScheduler;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.estafette.actor.control.PausableTimers;
import org.estafette.actor.control.RegisteredWorker;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.NeighbourModel;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.Update;
import org.estafette.algorithm.peer.PeerPaces;
import org.estafette.algorithm.peer.RoundPace;
import org.estafette.algorithm.server.ServerState;
import org.estafette.algorithm.server.WorkerRecord;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.estafette.memory.VectorPool;
import org.estafette.training.config.RunConfig;
import org.estafette.training.method.ConfiguredPeers;
import org.estafette.training.monitor.RunControl;
import org.estafette.training.monitor.RunMonitor;
import org.jspecify.annotations.Nullable;

/**
 * The model of a run without a server: the mean of the workers' parameters. Records the rounds that
 * workers report, and asks them for their parameters when a mean is needed.
 */
final class MeanModel implements ModelSource {
  /** How long to wait for the last parameters of a run that was stopped. */
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);

  private static final String GATHER = "gather";

  private final ActorContext<ServerMessage> context;
  private final PausableTimers<ServerMessage> pausable;
  private final RunActor.Setup setup;
  private final RunConfig config;
  private final RunMonitor monitor;
  private final WorkerRegistry workers;
  private final PeerGroup peers;
  private final PeerPaces paces;
  private final Map<Integer, Long> rounds = new HashMap<>();
  private long lastRequestId;
  private long budget;
  private boolean finished;
  private @Nullable RunEnd ending;

  /** The pending request for parameters; null if there is none. */
  private @Nullable ParameterCollection collection;

  /** Seconds of the longest recent round. */
  private double longestRound;

  /** The round from which the final parameters are taken; later rounds do not count. */
  private long lastRound = -1;

  /** Whether workers have completed rounds since they answered. */
  private boolean outdated = true;

  /** Whether any worker had parameters when they were asked last. */
  private boolean answered;

  private @Nullable Lease mean;
  private @Nullable ServerState state;

  MeanModel(
      ActorContext<ServerMessage> context,
      TimerScheduler<ServerMessage> timers,
      PausableTimers<ServerMessage> pausable,
      RunActor.Setup setup,
      WorkerRegistry workers) {
    this.context = context;
    this.pausable = pausable;
    this.setup = setup;
    this.config = setup.config();
    this.monitor = setup.log().monitor();
    this.workers = workers;
    this.peers =
        new PeerGroup(
            context,
            timers,
            pausable,
            setup.start().run(),
            setup.port(),
            setup.log().clock(),
            config,
            monitor,
            setup.start().resume(),
            workers);
    this.paces = setup.parts().peers().newPaces();
    this.budget = setup.budget().steps();
    ServerState resume = setup.start().resume();
    if (resume != null) {
      FlatVector saved = Objects.requireNonNull(resume.vectors().get(ServerState.PARAMETERS));
      setMean(VectorPool.adopt("resumed model", saved));
    } else if (!setup.model().seeded()) {
      // Workers cannot derive them from the seed.
      setMean(VectorPool.adopt("initial model", setup.model().initialParameters()));
    }
  }

  @Override
  public void start() {
    peers.open();
  }

  // Workers.

  @Override
  public void welcome(RegisteredWorker worker) {
    peers.welcome(worker, mean);
  }

  @Override
  public void joined(RegisteredWorker worker) {
    peers.joined(worker);
  }

  @Override
  public void left(RegisteredWorker worker) {
    rounds.remove(worker.id().slot());
    paces.left(worker.id());
    if (ending == null) {
      peers.left(worker);
    }
    if (collection != null) {
      collection.skip(worker.id().slot(), worker.incarnation());
      closeCollection();
    }
  }

  @Override
  public List<PeerId> busy() {
    TreeMap<Long, List<PeerId>> byRound =
        workers.all().stream()
            .map(RegisteredWorker::id)
            .collect(
                Collectors.groupingBy(
                    id -> rounds.getOrDefault(id.slot(), 0L), TreeMap::new, Collectors.toList()));
    return byRound.isEmpty() ? List.of() : byRound.firstEntry().getValue();
  }

  @Override
  public String awaited() {
    if (ending != null) {
      return collection == null
          ? ""
          : "the parameters of "
              + monitor.machines().names(collection.missing().stream().map(PeerId::worker).toList())
              + ", because the final model is the mean of all workers";
    }
    return peers.started()
        ? ""
        : "more workers to join: a run without a server begins with all of its --workers "
            + config.workers().count()
            + ", and has "
            + workers.all().size();
  }

  // Messages.

  @Override
  public void on(ServerMessage message) {
    switch (message) {
      case ServerMessage.Mixed m -> onMixed(m);
      case ServerMessage.NeighbourRefused m -> onRefused(m);
      case ServerMessage.Rewired m -> onRewired(m);
      case ServerMessage.Deliver m -> onParameters(m.update());
      case ServerMessage.NoParameters m -> {
        if (collection != null && collection.id() == m.id()) {
          collection.skip(m.slot(), m.incarnation());
          closeCollection();
        }
      }
      case ServerMessage.TimerDue m -> onTimer(m.timer());
      case ServerMessage.Member m -> peers.onMember(m);
      case ServerMessage.NodeOverdue m -> peers.onNodeOverdue(m.node());
      default -> {}
    }
  }

  private void onMixed(ServerMessage.Mixed m) {
    PeerId worker = PeerId.worker(m.slot());
    boolean counts = ending == null || m.round() <= lastRound;
    if (!counts || !workers.holds(worker, m.incarnation())) {
      return;
    }
    rounds.put(m.slot(), m.round());
    longestRound = Math.max(m.seconds(), 0.9 * longestRound);
    outdated = true;
    monitor.superseded(m.superseded());
    RoundReport report =
        new RoundReport(m.steps(), m.tokens(), m.seconds(), m.meanLoss(), m.shard());
    decided(
        new Decision.Mixed(worker, report, m.round(), m.fresh(), m.held(), m.mass(), m.spread()));
    finished = budgetExhausted();
    paces.finished(worker, report, workers.all().size(), now()).forEach(this::tell);
  }

  private void tell(PeerId worker, RoundPace pace) {
    RegisteredWorker to = workers.find(worker);
    if (to != null) {
      long reached = monitor.now().localSteps();
      to.actor()
          .tell(new WorkerMessage.SetPace(pace.steps(), pace.length(), pace.stride(), reached));
    }
  }

  private void onRefused(ServerMessage.NeighbourRefused m) {
    if (ending == null) {
      Header h =
          new Header(
              setup.start().run(),
              new PeerId(m.sender()),
              m.senderIncarnation(),
              m.sequence(),
              m.generation(),
              m.version(),
              m.round());
      decided(new Decision.Refused(h, m.reason(), m.detail() + "; at " + PeerId.worker(m.slot())));
    }
  }

  private void onRewired(ServerMessage.Rewired m) {
    PeerId worker = PeerId.worker(m.slot());
    if (ending == null && workers.holds(worker, m.incarnation())) {
      List<PeerId> neighbours = m.neighbours().stream().map(PeerId::worker).toList();
      setup
          .log()
          .live()
          .exchanges(
              worker.toString(),
              neighbours.stream().map(PeerId::toString).toList(),
              m.generation());
      decided(new Decision.Rewired(worker, m.generation(), neighbours));
    }
  }

  private void decided(Decision decision) {
    monitor.decided(now(), decision);
  }

  private void onTimer(String timer) {
    pausable.fired(timer);
    if (timer.equals(GATHER) && collection != null) {
      context.getLog().warn("no parameters received from slots {}", collection.missing());
      collection.skipMissing();
      closeCollection();
    } else if (ending == null) {
      peers.onTimer(timer);
    }
  }

  // The mean.

  @Override
  public @Nullable ServerState current(boolean now) {
    if (now && pausable.paused() && collection != null && collection.awaitsRound()) {
      collection.close(); // A round that is paused does not end.
      collection = null;
    }
    if (outdated && collection == null) {
      gather(false, false);
    }
    return !outdated && answered ? state : null;
  }

  @Override
  public boolean settle() {
    if (collection != null && collection.awaitsRound()) {
      collection.close(); // That round will not come.
      collection = null;
    }
    if (outdated && collection == null) {
      gather(false, true);
    }
    return collection == null;
  }

  /**
   * Asks all workers for their parameters. Synchronous workers all answer after the same round: the
   * first one that no worker has completed yet or, at the end of the run, the latest one that any
   * worker has completed. Asynchronous workers, and those of a paused or stopped run, send their
   * current parameters.
   *
   * @param idle whether the workers take no more steps, so that they answer at once
   */
  private void gather(boolean last, boolean idle) {
    boolean stopped = last && !(ending instanceof RunEnd.Finished);
    boolean now = idle || stopped || pausable.paused() || ConfiguredPeers.asynchronous(config);
    ParameterCollection c = new ParameterCollection(++lastRequestId, !now, workers.all());
    collection = c;
    long newest = rounds.values().stream().mapToLong(Long::longValue).max().orElse(0);
    long common = last ? newest : newest + 1;
    lastRound = last && !now ? newest : -1;
    for (RegisteredWorker w : workers.all()) {
      long reached = rounds.getOrDefault(w.id().slot(), newest);
      long round = now ? 0 : Math.min(common, reached + 2);
      w.actor().tell(new WorkerMessage.ParametersWanted(c.id(), round));
    }
    Duration timeout = stopped ? STOP_TIMEOUT : config.workers().timeout();
    // A worker answers up to two rounds later, and a round of a large model takes minutes.
    double seconds = timeout.toNanos() / 1e9 + (now ? 0 : 3 * longestRound);
    pausable.start(GATHER, new ServerMessage.TimerDue(GATHER), seconds);
    closeCollection();
  }

  private void onParameters(Update update) {
    if (collection != null && update instanceof NeighbourModel answer && collection.take(answer)) {
      closeCollection();
    } else {
      update.discard();
    }
  }

  /** Computes the mean once all answers have arrived. */
  private void closeCollection() {
    ParameterCollection complete = collection;
    if (complete == null || !complete.missing().isEmpty()) {
      return;
    }
    collection = null;
    outdated = false;
    pausable.cancel(GATHER);
    if (ending != null) {
      lastRound = -1;
      if (setup.parts().engine().scores()) {
        workers.dismiss(ending.reason());
      }
      if (ending instanceof RunEnd.Finished) {
        RunMonitor.Snapshot now = monitor.now();
        decided(new Decision.Finished(now.version(), now.localSteps(), now.tokens()));
      }
    }
    ParameterMean.Result result = complete.result();
    answered = result != null;
    if (result != null) {
      monitor.consensus(now(), result.consensus());
      setMean(result.mean());
    }
  }

  /** Replaces the model and takes over the lease. */
  private void setMean(Lease parameters) {
    if (mean != null) {
      mean.close();
    }
    mean = parameters;
    RunMonitor.Snapshot now = monitor.now();
    SequencedMap<String, FlatVector> vectors = new LinkedHashMap<>();
    vectors.put(ServerState.PARAMETERS, parameters.vector());
    long[] progress = new long[setup.parts().dataset().shards()];
    Arrays.fill(progress, now.localSteps() / config.workers().count());
    List<WorkerRecord> records =
        workers.incarnations().entrySet().stream()
            .map(e ->
                new WorkerRecord(
                    e.getKey(), e.getValue(), 0, 0, Double.NaN, 0, false, false, 0, 0, 0))
            .toList();
    state =
        new ServerState(
            ServerState.SCHEMA,
            peers.generation(),
            now.version(),
            0,
            now.localSteps(),
            now.tokens(),
            0,
            budgetExhausted(),
            progress,
            records,
            List.of(),
            Double.NaN,
            vectors);
  }

  @Override
  public boolean atRest() {
    return true;
  }

  // Budget and end.

  private boolean budgetExhausted() {
    return monitor.now().localSteps() >= budget;
  }

  @Override
  public boolean finished() {
    return finished;
  }

  @Override
  public long tokens() {
    RunMonitor.Snapshot now = monitor.now();
    return setup.budget().spent(now.localSteps(), now.tokens());
  }

  @Override
  public void budget(long tokens) {
    budget = setup.budget().steps(tokens);
  }

  @Override
  public RunControl.Reply release(ServerMessage.ReleaseWorker request) {
    return new RunControl.Reply.Conflict(
        "this run has no server, and therefore no quarantine (expected strategy = async or sync)");
  }

  /** A mean never changes: the next one is another vector. */
  @Override
  public Lease hold(FlatVector vector) {
    return Objects.requireNonNull(mean).retain();
  }

  @Override
  public void end(RunEnd end) {
    ending = end;
    if (collection != null) {
      collection.close();
      collection = null;
    }
    if (peers.started()) {
      gather(true, false);
    } else {
      workers.dismiss(end.reason());
    }
  }

  @Override
  public boolean ended() {
    return ending != null && collection == null;
  }

  @Override
  public @Nullable ServerState last() {
    return state;
  }

  /** The mean that was gathered last. */
  @Override
  public @Nullable ServerState salvage() {
    return state;
  }

  @Override
  public void close() {
    if (collection != null) {
      collection.close();
    }
    if (mean != null) {
      mean.close();
    }
  }

  private double now() {
    return setup.log().clock().getAsDouble();
  }
}
