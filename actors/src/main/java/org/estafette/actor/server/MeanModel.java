package org.estafette.actor.server;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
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
import org.estafette.actor.server.MeanGatherer.When;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.ledger.LoopLedger;
import org.estafette.algorithm.peer.PeerLedger;
import org.estafette.algorithm.peer.PeerProgress;
import org.estafette.algorithm.scheduler.ExchangeTimes;
import org.estafette.algorithm.server.ServerState;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.estafette.memory.VectorPool;
import org.estafette.training.config.RunConfig;
import org.estafette.training.exchange.DecentralizedExchange;
import org.estafette.training.method.ConfiguredPeers;
import org.estafette.training.monitor.RunControl;
import org.estafette.training.monitor.RunMonitor;
import org.jspecify.annotations.Nullable;

/**
 * The model of a run without a server: the mean of the workers' parameters. It keeps the last mean,
 * and decides when the {@link MeanGatherer} must fetch a new one: for a validation or a checkpoint,
 * before workers leave, and at the end. Until the end, the workers' reports go to the {@link
 * PeerDriver}.
 */
final class MeanModel implements ModelSource {
  /** How long to wait for the last parameters of a run that was stopped. */
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);

  private static final Duration LONGEST_ROUND = Duration.ofDays(30);

  private final PausableTimers<ServerMessage> pausable;
  private final RunActor.Setup setup;
  private final RunConfig config;
  private final RunMonitor monitor;
  private final WorkerRegistry workers;
  private final ModelSource.Run run;
  private final MeanGatherer gatherer;
  private final PeerDriver driver;
  private final PeerGroup peers;
  private final PeerLedger ledger;

  /** Rounds that ended after the run did. They count only if the final mean holds them. */
  private final List<ServerMessage.Mixed> lateRounds = new ArrayList<>();

  /** Workers that may leave as soon as the final mean is taken. */
  private final Set<PeerId> leavingAtEnd = new HashSet<>();

  private @Nullable RunEnd ending;

  /** The round from which the final parameters are taken; later rounds do not count. */
  private long lastRound;

  /** Whether workers have completed rounds since the last mean was taken. */
  private boolean outdated = true;

  /** Whether the pending mean must be saved, because it may soon be the only copy of the model. */
  private boolean handingIn;

  /** Whether any worker had parameters when they were asked last. */
  private boolean answered;

  private @Nullable Lease mean;
  private @Nullable ServerState state;

  MeanModel(Setup source) {
    this.pausable = source.pausable();
    this.setup = source.actor();
    this.config = setup.config();
    this.monitor = setup.monitor();
    this.workers = source.workers();
    this.run = source.run();
    this.gatherer = new MeanGatherer(source, this::takeMean);
    this.driver = new PeerDriver(source, this::backAtMean);
    this.peers = driver.group;
    this.ledger = driver.ledger;

    ServerState resume = setup.start().resume();
    if (resume != null) {
      FlatVector saved = Objects.requireNonNull(resume.vectors().get(ServerState.PARAMETERS));
      setMean(VectorPool.adopt("resumed model", saved));
    } else if (!setup.model().seeded()) {
      // The workers must be sent the initial parameters, since no seed gives them.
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
      gatherer.dropUnlessImmediate();
    }
    // The ledger releases the leaving workers whose work is safe. Any others need a new mean.
    if (!gatherer.isPending() && ledger.settle(pausable.paused(), setup.now())) {
      handingIn = true;
      gather(When.AT_ONCE);
    }
    driver.sendRejoiningAway();
  }

  @Override
  public void tick() {
    if (ending == null) {
      driver.tick();
    }
  }

  @Override
  public void welcome(RegisteredWorker worker) {
    peers.welcome(worker, mean);
  }

  @Override
  public void joined(RegisteredWorker worker) {
    driver.joined(worker);
  }

  @Override
  public void admit(PeerId worker, boolean ownData, boolean divides) {
    ledger.coordinator().members().admit(worker, ownData, divides);
  }

  @Override
  public void extraSteps(boolean extra) {
    ledger.coordinator().members().extraSteps(extra);
  }

  @Override
  public String whyUnused(PeerId worker) {
    return driver.membership.whyUnused(worker);
  }

  @Override
  public ExchangeTimes exchangeTimes() {
    return driver.membership.exchangeTimes();
  }

  @Override
  public void left(RegisteredWorker worker) {
    left(worker, false);
  }

  @Override
  public void left(RegisteredWorker worker, boolean orderly) {
    gatherer.left(worker);
    if (ending == null) {
      driver.left(worker, orderly);
    }
  }

  @Override
  public List<PeerId> busy() {
    TreeMap<Long, List<PeerId>> byRound =
        workers.all().stream()
            .map(RegisteredWorker::id)
            .filter(id -> !driver.membership.isLeftOut(id))
            .collect(Collectors.groupingBy(gatherer::round, TreeMap::new, Collectors.toList()));
    return byRound.isEmpty() ? List.of() : byRound.firstEntry().getValue();
  }

  @Override
  public String awaited() {
    if (ending != null) {
      return !gatherer.isPending()
          ? ""
          : "the parameters of "
              + monitor.machines().names(gatherer.missing())
              + ", because the final model is the mean of all workers";
    }
    return peers.started()
        ? ""
        : "more workers to join: a run without a server begins with all of its --workers "
            + config.workers().count()
            + ", and has "
            + workers.all().size();
  }

  @Override
  public void on(ServerMessage message) {
    switch (message) {
      case ServerMessage.Mixed m -> onMixed(m);
      case ServerMessage.WantsToLeave m -> onLeaving(m);
      case ServerMessage.StillTraining m -> driver.onStillTraining(m);
      case ServerMessage.Tried m when ending == null -> driver.onTried(m);
      case ServerMessage.NeighbourRefused m when ending == null -> driver.onRefused(m);
      case ServerMessage.Rewired m when ending == null -> driver.onRewired(m);
      case ServerMessage.Deliver m -> gatherer.onParameters(m.update());
      case ServerMessage.NoParameters m -> gatherer.onNoParameters(m);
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
    gatherer.reached(m.slot(), m.round());
    if (ending != null) {
      lateRounds.add(m);
    } else if (driver.count(m)) {
      gatherer.roundTook(m.seconds());
      outdated = true;
    }
    gatherer.check();
  }

  /** A guest can report any numbers, and they must be checked because timeouts follow from them. */
  private boolean isPlausible(ServerMessage.Mixed m) {
    return m.steps() > 0
        && driver.hasOrdered(m.steps())
        && m.tokens() >= 0
        && m.seconds() >= 0
        && m.seconds() < LONGEST_ROUND.toSeconds();
  }

  private void onLeaving(ServerMessage.WantsToLeave m) {
    PeerId worker = PeerId.worker(m.slot());
    if (!workers.holds(worker, m.incarnation())) {
      // A script that is out of data may leave at once, because it has handed in its work.
      workers.waiting().all().stream()
          .filter(w -> w.id().equals(worker) && w.incarnation() == m.incarnation())
          .forEach(w -> w.tell(new WorkerMessage.MayLeave()));
      return;
    }
    if (ending == null) {
      gatherer.dropUnlessImmediate();
      ledger.leaving(worker, m.idle(), setup.now());
    } else if (ended()) {
      driver.release(worker);
    } else {
      leavingAtEnd.add(worker);
    }
  }

  private void onTimer(String timer) {
    pausable.fired(timer);
    if (timer.equals(MeanGatherer.TIMER)) {
      gatherer.onTimeout();
    } else if (ending == null) {
      peers.onTimer(timer);
    }
  }

  @Override
  public @Nullable ServerState current(boolean now) {
    if (now && pausable.paused()) {
      gatherer.dropUnlessImmediate();
    }
    if (outdated && !gatherer.isPending()) {
      gather(canAwaitRound() ? When.AFTER_NEXT_ROUND : When.AT_ONCE);
    }
    return outdated ? null : state;
  }

  @Override
  public List<PeerId> settle(List<PeerId> going) {
    List<PeerId> safe = ledger.dispensable(going).orElseGet(() -> saveInMean() ? going : List.of());
    safe.forEach(driver::excuse);
    return safe;
  }

  /** Returns whether the mean holds all rounds, and asks for a new mean if it does not. */
  private boolean saveInMean() {
    gatherer.dropUnlessImmediate();
    outdated |= answered && ledger.inMean().rounds() != monitor.now().version();
    if (outdated && !gatherer.isPending()) {
      gather(When.AT_ONCE);
    }
    if (gatherer.isPending()) {
      return false;
    }
    ledger.allGo();
    return true;
  }

  /**
   * Whether all workers can answer after the same round. Asynchronous workers have no common
   * rounds, and a round may never end if the run is paused or a worker is leaving.
   */
  private boolean canAwaitRound() {
    return ledger.leaving().isEmpty()
        && !pausable.paused()
        && !ConfiguredPeers.asynchronous(config);
  }

  private void gather(When when) {
    lastRound = when == When.AT_ONCE ? -1 : gatherer.latestRound();
    gatherer.request(driver.beginMean(), when, config.workers().timeout());
  }

  /** A stopped run waits for no round, and counts every round that the answers hold. */
  private void gatherAfterStop() {
    lastRound = Long.MAX_VALUE;
    gatherer.request(driver.beginMean(), When.AT_ONCE, STOP_TIMEOUT);
  }

  private void takeMean(ParameterCollection from) {
    for (ServerMessage.Mixed m : lateRounds) {
      long averaged = from.answered().getOrDefault(PeerId.worker(m.slot()), 0L);
      if (m.round() <= Math.min(lastRound, averaged) && driver.countLate(m)) {
        gatherer.roundTook(m.seconds());
      }
    }
    outdated = false;

    PeerProgress progress = ledger.endMean(from.answered());
    ParameterMean.Result result = from.result();
    answered = result != null;
    if (result != null) {
      monitor.consensus(setup.now(), result.consensus());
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
    monitor.goBackToMean(setup.now(), progress, setup.parts().peers().batches(progress));
    if (setup.parts().engine().scores()) {
      workers.dismiss(end.reason());
    }
    leavingAtEnd.forEach(driver::release);
    if (end instanceof RunEnd.Finished) {
      monitor.decided(
          setup.now(),
          new Decision.Finished(progress.rounds(), progress.steps(), progress.tokens()));
    }
  }

  /** The run goes back to its last mean, so the workers' newer models are of no use. */
  private void backAtMean() {
    gatherer.drop();
    outdated = false;
  }

  /** Replaces the model and takes over the lease. */
  private void setMean(Lease parameters) {
    if (mean != null) {
      mean.close();
    }
    mean = parameters;
    DecentralizedExchange exchange = setup.parts().peers();
    state =
        exchange.state(
            parameters.vector(),
            ledger.inMean(),
            ledger.coordinator().length(),
            peers.generation(),
            workers.incarnations());
  }

  @Override
  public boolean atRest() {
    return true;
  }

  @Override
  public boolean finished() {
    return ledger.coordinator().finished();
  }

  @Override
  public long tokens() {
    RunMonitor.Snapshot now = monitor.now();
    return setup.budget().spent(now.localSteps(), now.tokens());
  }

  @Override
  public void budget(long tokens) {
    ledger.resize(setup.budget().steps(tokens), setup.now());
  }

  @Override
  public Optional<LoopLedger> loops() {
    return driver.loops();
  }

  @Override
  public RunControl.Reply release(ServerMessage.ReleaseWorker request) {
    return new RunControl.Reply.Conflict(
        "this run has no server, so a worker leaves quarantine only by its own sound steps"
            + " (expected strategy = async or sync)");
  }

  /** No copy is needed, because each new mean gets a vector of its own. */
  @Override
  public Lease hold(FlatVector vector) {
    return Objects.requireNonNull(mean).retain();
  }

  @Override
  public void end(RunEnd end) {
    ending = end;
    leavingAtEnd.addAll(ledger.leaving());
    gatherer.drop();
    if (!peers.started()) {
      workers.dismiss(end.reason());
    } else if (end instanceof RunEnd.Finished) {
      gather(canAwaitRound() ? When.AFTER_LATEST_ROUND : When.AT_ONCE);
    } else {
      gatherAfterStop();
    }
  }

  @Override
  public boolean ended() {
    return ending != null && !gatherer.isPending();
  }

  @Override
  public @Nullable ServerState last() {
    return state;
  }

  @Override
  public @Nullable ServerState salvage() {
    return state;
  }

  @Override
  public void close() {
    gatherer.drop();
    if (mean != null) {
      mean.close();
    }
  }
}
