package org.estafette.actor.server;

import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.TimerScheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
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
import org.estafette.algorithm.peer.DealtRound;
import org.estafette.algorithm.peer.PeerLedger;
import org.estafette.algorithm.peer.PeerProgress;
import org.estafette.algorithm.peer.PeerRoster;
import org.estafette.algorithm.peer.RoundPace;
import org.estafette.algorithm.peer.RoundReceipt;
import org.estafette.algorithm.server.ServerState;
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

  private static final Duration LONGEST_ROUND = Duration.ofDays(30);
  private static final String GATHER = "gather";

  private final ActorContext<ServerMessage> context;
  private final PausableTimers<ServerMessage> pausable;
  private final RunActor.Setup setup;
  private final RunConfig config;
  private final RunMonitor monitor;
  private final WorkerRegistry workers;
  private final PeerGroup peers;

  private final PeerLedger ledger;
  private final PeerRoster roster;
  private final Set<PeerId> withOwnData = new HashSet<>();
  private final ModuleDriver.Run run;
  private final Map<Integer, Long> rounds = new HashMap<>();

  /** Rounds that ended after the run did. They count only if the final mean holds them. */
  private final List<ServerMessage.Mixed> lateRounds = new ArrayList<>();

  /** Workers that may leave as soon as the final mean is taken. */
  private final Set<PeerId> leavingAtEnd = new HashSet<>();

  /** Workers that must join again, to get the last mean. */
  private final Deque<RegisteredWorker> stranded = new ArrayDeque<>();

  private long lastRequestId;
  private long budget;
  private boolean finished;
  private @Nullable RunEnd ending;

  /** The pending request for parameters; null if there is none. */
  private @Nullable ParameterCollection collection;

  /** Seconds of the longest recent round. */
  private double longestRound;

  /** The round from which the final parameters are taken; later rounds do not count. */
  private long lastRound;

  /** Whether workers have completed rounds since they answered. */
  private boolean outdated = true;

  /** Whether the mean that is being taken may soon be the only copy of the model. */
  private boolean handingIn;

  /** Whether any worker had parameters when they were asked last. */
  private boolean answered;

  private @Nullable Lease mean;
  private @Nullable ServerState state;

  MeanModel(
      ActorContext<ServerMessage> context,
      TimerScheduler<ServerMessage> timers,
      PausableTimers<ServerMessage> pausable,
      RunActor.Setup setup,
      WorkerRegistry workers,
      ModuleDriver.Run run) {
    this.context = context;
    this.pausable = pausable;
    this.setup = setup;
    this.config = setup.config();
    this.monitor = setup.log().monitor();
    this.workers = workers;
    this.run = run;
    this.ledger = setup.parts().peers().newLedger(setup.start().resume(), new ToWorkers());
    this.roster = setup.parts().peers().newRoster(ledger, new ToWorkers());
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
            workers,
            ledger,
            roster,
            setup.parts().peers());

    this.budget = setup.budget().steps();
    // A run that was killed during its last validation has no steps left to deal.
    this.finished = setup.budget().byEpochs() && ledger.inMean().steps() >= budget;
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
  public void start() {}

  @Override
  public void holdStart(boolean hold) {
    peers.holdStart(hold);
  }

  @Override
  public void advance() {
    if (ending != null) {
      return;
    }
    if (!ledger.leaving().isEmpty() && pausable.paused()) {
      dropUnlessImmediate();
    }
    if (collection == null && ledger.settle(pausable.paused(), now())) {
      handingIn = true;
      gather(false, true);
    }
    while (!stranded.isEmpty()) {
      RegisteredWorker worker = stranded.remove();
      run.sendAway(worker, "it joins again, to go on from the workers' mean");
      worker.actor().tell(new WorkerMessage.RegisterAgain());
    }
  }

  @Override
  public void tick() {
    if (ending == null) {
      ledger.tick(now());
      // The message may have been lost.
      workers.all().stream().filter(w -> roster.isLeftOut(w.id())).forEach(MeanModel::tellLeftOut);
    }
  }

  // Workers.

  @Override
  public void welcome(RegisteredWorker worker) {
    peers.welcome(worker, mean);
  }

  @Override
  public void joined(RegisteredWorker worker) {
    roster.joined(
        worker.id(), workers.takesDeals(worker), withOwnData.contains(worker.id()), Double.NaN);
    peers.joined(worker);
  }

  @Override
  public void ownData(PeerId worker, boolean own) {
    if (own) {
      withOwnData.add(worker);
    } else {
      withOwnData.remove(worker);
    }
  }

  @Override
  public String whyUnused(PeerId worker) {
    return roster.whyUnused(worker);
  }

  private static void tellLeftOut(RegisteredWorker worker) {
    worker.actor().tell(new WorkerMessage.LeftOut(worker.incarnation()));
  }

  @Override
  public void left(RegisteredWorker worker) {
    left(worker, false);
  }

  @Override
  public void left(RegisteredWorker worker, boolean orderly) {
    rounds.remove(worker.id().slot());

    if (collection != null) {
      collection.skip(worker.id().slot(), worker.incarnation());
      closeCollection();
    }
    if (ending == null) {
      peers.left(worker);
      ledger.left(worker.id(), orderly, now());
      roster.left(worker.id());
    }
  }

  @Override
  public List<PeerId> busy() {
    TreeMap<Long, List<PeerId>> byRound =
        workers.all().stream()
            .map(RegisteredWorker::id)
            .filter(id -> !roster.isLeftOut(id))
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
      case ServerMessage.WantsToLeave m -> onLeaving(m);
      case ServerMessage.Tried m -> {
        if (ending == null
            && m.secondsPerStep() > 0
            && workers.holds(PeerId.worker(m.slot()), m.incarnation())) {
          roster.tried(PeerId.worker(m.slot()), m.secondsPerStep(), m.sound());
        }
      }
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
    if (ended() || !isPlausible(m) || !workers.holds(PeerId.worker(m.slot()), m.incarnation())) {
      return;
    }
    rounds.merge(m.slot(), m.round(), Math::max);
    if (ending == null) {
      count(m);
    } else {
      lateRounds.add(m);
    }
    closeCollection();
  }

  /** Nobody vouches for a guest's numbers, and timers follow from them. */
  private static boolean isPlausible(ServerMessage.Mixed m) {
    return m.steps() > 0
        && m.tokens() >= 0
        && m.seconds() >= 0
        && m.seconds() < LONGEST_ROUND.toSeconds();
  }

  private void count(ServerMessage.Mixed m) {
    PeerId worker = PeerId.worker(m.slot());
    RoundReport report =
        new RoundReport(m.steps(), m.tokens(), m.seconds(), m.meanLoss(), m.shard());
    Decision.Mixed round =
        new Decision.Mixed(worker, report, m.round(), m.fresh(), m.held(), m.mass(), m.spread());
    monitor.superseded(m.superseded());
    RoundReceipt receipt = m.receipt();
    if (!(ending == null
        ? roster.finished(round, receipt, now())
        : ledger.finished(round, receipt, now()))) {
      return;
    }
    longestRound = Math.max(m.seconds(), 0.9 * longestRound);
    outdated = true;
    if (ending != null) {
      decided(round);
    }
    finished = position() >= budget;
  }

  /** The steps of the budget that are done. */
  private long position() {
    return setup.budget().wholeSteps(monitor.now().localSteps(), monitor.now().tokens());
  }

  private void onLeaving(ServerMessage.WantsToLeave m) {
    PeerId worker = PeerId.worker(m.slot());
    if (!workers.holds(worker, m.incarnation())) {
      // A script that is out of data has handed in its work already.
      workers.waiting().all().stream()
          .filter(w -> w.id().equals(worker) && w.incarnation() == m.incarnation())
          .forEach(w -> w.actor().tell(new WorkerMessage.MayLeave()));
      return;
    }
    if (ending == null) {
      dropUnlessImmediate();
      ledger.leaving(worker, m.idle(), m.sequence(), now());
    } else if (ended()) {
      tell(worker, new WorkerMessage.MayLeave());
    } else {
      leavingAtEnd.add(worker);
    }
  }

  private void tell(PeerId worker, WorkerMessage message) {
    RegisteredWorker to = workers.find(worker);
    if (to != null) {
      to.actor().tell(message);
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
      List<PeerId> neighbours =
          m.neighbours().stream().filter(slot -> slot >= 0).map(PeerId::worker).toList();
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
      if (!collection.missing().isEmpty()) {
        context.getLog().warn("no parameters received from slots {}", collection.missing());
      }
      takeMean(collection);
    } else if (ending == null) {
      peers.onTimer(timer);
    }
  }

  // The mean.

  @Override
  public @Nullable ServerState current(boolean now) {
    if (now && pausable.paused()) {
      dropUnlessImmediate();
    }
    if (outdated && collection == null) {
      gather(false, false);
    }
    return outdated ? null : state;
  }

  /** Gives up a request that waits for a round, which may not come in time. */
  private void dropUnlessImmediate() {
    if (collection != null && collection.awaitsRound()) {
      dropCollection();
    }
  }

  private void dropCollection() {
    if (collection != null) {
      collection.close();
      collection = null;
    }
  }

  @Override
  public boolean settle(List<PeerId> going) {
    if (ledger.hasHolderBesides(going)) {
      return true;
    }
    dropUnlessImmediate();
    outdated |= answered && ledger.inMean().rounds() != monitor.now().version();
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
    boolean now =
        idle
            || !ledger.leaving().isEmpty()
            || stopped
            || pausable.paused()
            || ConfiguredPeers.asynchronous(config);
    List<RegisteredWorker> asked =
        workers.all().stream().filter(w -> !peers.started() || ledger.has(w.id())).toList();
    ledger.beginMean();
    ParameterCollection c = new ParameterCollection(++lastRequestId, !now, asked);
    collection = c;
    long newest = rounds.values().stream().mapToLong(Long::longValue).max().orElse(0);
    long common = last ? newest : newest + 1;
    lastRound = stopped ? Long.MAX_VALUE : now ? -1 : newest;
    for (RegisteredWorker w : asked) {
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

  /** Takes the mean once all answers have arrived, and the reports of the rounds in them. */
  private void closeCollection() {
    if (collection != null
        && collection.missing().isEmpty()
        && collection.answered().entrySet().stream()
            .allMatch(e -> reported(e.getKey(), e.getValue()))) {
      takeMean(collection);
    }
  }

  /**
   * Reports and parameters take different routes. Earlier releases may name a round that they
   * skipped.
   */
  private boolean reported(PeerId id, long round) {
    RegisteredWorker worker = workers.find(id);
    return worker == null
        || !workers.takesDeals(worker)
        || rounds.getOrDefault(id.slot(), 0L) >= round;
  }

  private void takeMean(ParameterCollection from) {
    collection = null;
    pausable.cancel(GATHER);
    for (ServerMessage.Mixed m : lateRounds) {
      if (m.round()
          <= Math.min(lastRound, from.answered().getOrDefault(PeerId.worker(m.slot()), 0L))) {
        count(m);
      }
    }
    outdated = false;
    PeerProgress progress = ledger.endMean(from.answered());
    ParameterMean.Result result = from.result();
    answered = result != null;
    if (result != null) {
      monitor.consensus(now(), result.consensus());
      monitor.gaps().inMean(progress);
      setMean(result.mean());
      if (handingIn && ending == null) {
        run.save(new CompletableFuture<>());
      }
    }
    handingIn = false;
    if (ending != null) {
      endWith(progress, ending);
    }
  }

  private void endWith(PeerProgress progress, RunEnd end) {
    monitor.goBackToMean(now(), progress);
    if (setup.parts().engine().scores()) {
      workers.dismiss(end.reason());
    }
    leavingAtEnd.forEach(worker -> tell(worker, new WorkerMessage.MayLeave()));
    if (end instanceof RunEnd.Finished) {
      decided(new Decision.Finished(progress.rounds(), progress.steps(), progress.tokens()));
    }
  }

  /** Replaces the model and takes over the lease. */
  private void setMean(Lease parameters) {
    if (mean != null) {
      mean.close();
    }
    mean = parameters;
    state =
        setup
            .parts()
            .peers()
            .state(
                parameters.vector(),
                ledger.inMean(),
                budget,
                peers.generation(),
                workers.incarnations());
  }

  @Override
  public boolean atRest() {
    return true;
  }

  // Budget and end.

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
    ledger.budget(budget, now());
  }

  @Override
  public RunControl.Reply release(ServerMessage.ReleaseWorker request) {
    return new RunControl.Reply.Conflict(
        "this run has no server, so a worker leaves quarantine only by its own sound steps"
            + " (expected strategy = async or sync)");
  }

  /** A mean never changes: the next one is another vector. */
  @Override
  public Lease hold(FlatVector vector) {
    return Objects.requireNonNull(mean).retain();
  }

  @Override
  public void end(RunEnd end) {
    ending = end;
    leavingAtEnd.addAll(ledger.leaving());
    dropCollection();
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

  private final class ToWorkers implements PeerLedger.Workers, PeerRoster.Workers {
    @Override
    public void leaveOut(PeerId id) {
      RegisteredWorker worker = Objects.requireNonNull(workers.find(id));
      tellLeftOut(worker);

      peers.publish(false);
    }

    @Override
    public void pace(PeerId id, RoundPace pace) {
      tell(
          id,
          new WorkerMessage.SetPace(
              pace.steps(), pace.length(), pace.stride(), position(), pace.share()));
    }

    @Override
    public void callBack(PeerId id) {
      Optional.ofNullable(workers.find(id)).ifPresent(stranded::add);
    }

    @Override
    public void decided(Decision decision) {
      MeanModel.this.decided(decision);
    }

    @Override
    public void deal(PeerId worker, List<DealtRound> dealt, boolean reminder) {
      RegisteredWorker to = workers.find(worker);
      if (to != null) {
        to.actor().tell(new WorkerMessage.Deal(to.incarnation(), dealt, reminder));
      }
    }

    @Override
    public void release(PeerId worker) {
      tell(worker, new WorkerMessage.MayLeave());
    }

    @Override
    public void goBack(PeerProgress to, List<PeerId> joining) {
      dropCollection();
      outdated = false;
      if (monitor.goBackToMean(now(), to)) {
        run.wentBack();
      }
      joining.stream().map(workers::find).filter(Objects::nonNull).forEach(stranded::add);
    }
  }
}
