package org.estafette.actor.server;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.estafette.actor.control.RegisteredWorker;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.ledger.Loop;
import org.estafette.algorithm.ledger.LoopLedger;
import org.estafette.algorithm.peer.AssignedRound;
import org.estafette.algorithm.peer.LedgerEntry;
import org.estafette.algorithm.peer.PeerLedger;
import org.estafette.algorithm.peer.PeerMembership;
import org.estafette.algorithm.peer.PeerProgress;
import org.estafette.algorithm.peer.RoundPace;
import org.estafette.history.HistoryListener;
import org.estafette.training.method.PeerNotes;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.record.EventTopic;
import org.estafette.training.record.Metric;

/**
 * Connects the {@link PeerLedger} and the {@link PeerMembership} to the worker actors: it passes
 * the workers' reports in, and the decisions out. Used by the actor's thread.
 */
final class PeerDriver {
  private final RunActor.Setup setup;
  private final RunMonitor monitor;
  private final WorkerRegistry workers;
  private final ModelSource.Run run;
  private final Runnable backAtMean;
  private final HistoryListener history;
  final PeerLedger ledger;
  final PeerMembership membership;
  final PeerGroup group;
  private final PeerNotes notes;

  /**
   * Workers that must join again to get the last mean. They wait here because the ledger and the
   * membership must not be called back while they decide.
   */
  private final Deque<RegisteredWorker> rejoining = new ArrayDeque<>();

  /** The most steps that any round has been assigned. */
  private int mostSteps;

  /**
   * @param backAtMean is called when the run gives up the workers' models for its last mean
   */
  PeerDriver(ModelSource.Setup source, Runnable backAtMean) {
    this.setup = source.actor();
    this.monitor = setup.monitor();
    this.workers = source.workers();
    this.run = source.run();
    this.backAtMean = backAtMean;
    this.history = setup.port().history().newPeerListener();
    this.ledger = setup.parts().peers().newLedger(setup.start().resume(), new ToWorkers());
    this.membership = setup.parts().peers().newMembership(ledger, new ToWorkers());
    this.notes =
        new PeerNotes(
            setup.config(),
            text -> monitor.event(setup.now(), Metric.RunKind.NOTE, EventTopic.ADVICE.text(text)));
    this.group = new PeerGroup(source, notes, ledger, membership);
    this.mostSteps = setup.config().localSteps().count();
  }

  /** Call this every few seconds while the run trains. */
  void tick() {
    ledger.tick(setup.now());
    // A worker that is left out is told so again, because the message may have been lost.
    workers.all().stream()
        .filter(w -> membership.isLeftOut(w.id()))
        .forEach(PeerDriver::tellLeftOut);
  }

  void joined(RegisteredWorker worker) {
    membership.joined(worker.id(), Double.NaN);
    group.joined(worker);
  }

  void release(PeerId worker) {
    workers.tell(worker, new WorkerMessage.MayLeave());
  }

  /** Tells a script with a fixed share of the batches that it can stop taking empty rounds. */
  void excuse(PeerId id) {
    RegisteredWorker worker = workers.find(id);
    if (worker != null && !setup.parts().feed().queued()) {
      worker.tell(new WorkerMessage.Excused(worker.incarnation()));
    }
  }

  void left(RegisteredWorker worker, boolean orderly) {
    group.left(worker);
    membership.left(worker.id(), orderly, setup.now());
  }

  /** Has the workers that need the last mean register again. */
  void sendRejoiningAway() {
    while (!rejoining.isEmpty()) {
      RegisteredWorker worker = rejoining.remove();
      run.sendAway(worker, "it joins again, to go on from the workers' mean");
      worker.tell(new WorkerMessage.RegisterAgain());
    }
  }

  /** Whether a round can have had that many steps, judged by the longest that was ordered. */
  boolean hasOrdered(int steps) {
    return steps <= mostSteps;
  }

  /** Offers a round to the membership; returns whether it counts. */
  boolean count(ServerMessage.Mixed m) {
    monitor.superseded(m.superseded());
    if (!membership.finished(round(m), m.receipt(), setup.now())) {
      return false;
    }
    notes.round(PeerId.worker(m.slot()), m.receipt());
    return true;
  }

  /**
   * Offers a round that ended after the run did; returns whether it counts. It bypasses the
   * membership, because no worker needs a new pace or place any more.
   */
  boolean countLate(ServerMessage.Mixed m) {
    monitor.superseded(m.superseded());
    return ledger.finished(round(m), m.receipt(), setup.now());
  }

  private static Decision.Mixed round(ServerMessage.Mixed m) {
    RoundReport report =
        new RoundReport(m.steps(), m.tokens(), m.seconds(), m.meanLoss(), m.shard());
    return new Decision.Mixed(
        PeerId.worker(m.slot()),
        report,
        m.round(),
        m.fresh(),
        m.held(),
        m.mass(),
        m.spread(),
        m.receipt().share());
  }

  /** A worker is still in a long round, so its neighbours should not take its message as lost. */
  void onStillTraining(ServerMessage.StillTraining m) {
    PeerId worker = PeerId.worker(m.slot());
    if (workers.holds(worker, m.incarnation()) && membership.isAwaited(worker)) {
      workers.tellAll(new WorkerMessage.KeepWaiting());
    }
  }

  /** A worker that is left out has taken a trial step. */
  void onTried(ServerMessage.Tried m) {
    PeerId worker = PeerId.worker(m.slot());
    if (m.secondsPerStep() > 0 && workers.holds(worker, m.incarnation())) {
      membership.tried(worker, m.secondsPerStep(), m.sound());
    }
  }

  /** Records that a worker has refused the model of a neighbour. */
  void onRefused(ServerMessage.NeighbourRefused m) {
    RegisteredWorker from = workers.find(PeerId.worker(m.slot()));
    if ((from == null || from.guest()) && m.sender() != m.slot() && m.reason().badTraining()) {
      return; // A run ends if all workers diverge, and a guest may say that only of itself.
    }
    Header h = m.header(setup.start().run());
    decided(new Decision.Refused(h, m.reason(), m.detail() + "; at " + PeerId.worker(m.slot())));
  }

  /** Records the new neighbours of a worker. */
  void onRewired(ServerMessage.Rewired m) {
    PeerId worker = PeerId.worker(m.slot());
    if (workers.holds(worker, m.incarnation())) {
      List<PeerId> neighbours =
          m.neighbours().stream().filter(slot -> slot >= 0).map(PeerId::worker).toList();
      if (m.generation() == group.generation()) {
        List<String> names = neighbours.stream().map(PeerId::toString).toList();
        setup.live().exchanges(worker.toString(), names, m.generation());
      }
      decided(new Decision.Rewired(worker, m.generation(), neighbours));
    }
  }

  /** Tells the ledger that a mean is being gathered; returns the workers to ask for it. */
  List<RegisteredWorker> beginMean() {
    List<RegisteredWorker> asked =
        workers.all().stream().filter(w -> !group.started() || ledger.has(w.id())).toList();
    ledger.beginMean();
    return asked;
  }

  Optional<LoopLedger> loops() {
    return setup.parts().feed().queued() ? Optional.of(new OfScripts()) : Optional.empty();
  }

  private static void tellLeftOut(RegisteredWorker worker) {
    worker.tell(new WorkerMessage.LeftOut(worker.incarnation()));
  }

  private void decided(Decision decision) {
    monitor.decided(setup.now(), decision);
  }

  private final class OfScripts implements LoopLedger {
    @Override
    public void open(Loop loop) {
      ledger.open(loop, setup.now());
    }

    @Override
    public void parts(PeerId worker, int parts) {
      ledger.coordinator().members().parts(worker, parts);
    }

    @Override
    public double done() {
      return (double) ledger.coordinator().samplesDone() / Loop.UNITS;
    }

    /** Estimates a worker's steps as the mean over all workers, since only the total is known. */
    @Override
    public long stepsOf(PeerId worker) {
      return monitor.now().localSteps() / setup.config().workers().count();
    }
  }

  private final class ToWorkers implements PeerMembership.Workers {
    @Override
    public void leaveOut(PeerId id) {
      RegisteredWorker worker = Objects.requireNonNull(workers.find(id));
      tellLeftOut(worker);
      group.publish(false);
    }

    @Override
    public void pace(PeerId id, RoundPace pace) {
      mostSteps = Math.max(mostSteps, pace.steps());
      long reached = ledger.coordinator().position();
      workers.tell(
          id,
          new WorkerMessage.SetPace(
              pace.steps(), pace.length(), pace.stride(), reached, pace.share()));
    }

    @Override
    public void callBack(PeerId id) {
      Optional.ofNullable(workers.find(id)).ifPresent(rejoining::add);
    }

    @Override
    public void decided(Decision decision) {
      PeerDriver.this.decided(decision);
    }

    @Override
    public void assign(PeerId worker, List<AssignedRound> assigned, boolean reminder) {
      RegisteredWorker to = workers.find(worker);
      if (to != null) {
        to.tell(new WorkerMessage.Assign(to.incarnation(), assigned, reminder));
      }
    }

    @Override
    public void entered(LedgerEntry entry) {
      history.entered(setup.port().history().now(), entry);
    }

    @Override
    public void release(PeerId worker) {
      PeerDriver.this.release(worker);
    }

    @Override
    public void goBack(PeerProgress to, List<PeerId> joining) {
      backAtMean.run();
      if (monitor.goBackToMean(setup.now(), to, setup.parts().peers().batches(to))) {
        run.wentBack();
      }
      joining.stream().map(workers::find).filter(Objects::nonNull).forEach(rejoining::add);
    }
  }
}
