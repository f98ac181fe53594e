package org.estafette.training.simulation;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.peer.AssignedRound;
import org.estafette.algorithm.peer.CoordinatedPeer;
import org.estafette.algorithm.peer.LedgerEntry;
import org.estafette.algorithm.peer.Peer;
import org.estafette.algorithm.peer.PeerLedger;
import org.estafette.algorithm.peer.PeerMembership;
import org.estafette.algorithm.peer.PeerProgress;
import org.estafette.algorithm.peer.RoundPace;
import org.estafette.algorithm.peer.RoundReceipt;
import org.estafette.algorithm.scheduler.ExchangeTimes;
import org.estafette.algorithm.server.ServerState;
import org.estafette.algorithm.train.TrainedRound;
import org.estafette.history.HistoryListener;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.simulation.Consensus;
import org.estafette.simulation.PeerSimulator;
import org.estafette.simulation.SimulationListener;
import org.estafette.training.method.PeerNotes;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.record.EventTopic;
import org.estafette.training.record.Metric;
import org.estafette.training.run.RunParts;
import org.jspecify.annotations.Nullable;

/**
 * The coordinator of a simulated run without a server. Its messages take no time. The models that
 * it gets and sends load the lines, but only the final ones are waited for.
 */
final class SimulatedPeers implements SimulationListener, PeerMembership.Workers {
  private final RunParts parts;
  private final RunMonitor monitor;
  private final Supplier<PeerSimulator> simulator;
  private final HistoryListener history;
  private final PeerLedger ledger;

  private final PeerMembership membership;
  private final PeerNotes notes;
  private final Consensus consensus;
  private final Float32Vector mean;
  private final Map<PeerId, CoordinatedPeer> peers = new TreeMap<>();
  private final Set<PeerId> leaving = new HashSet<>();
  private boolean started;
  private boolean ticking;
  private long stepsBefore;
  private long graph;

  /** Whether a worker has gone since the last graph, so that the next one is a repair. */
  private boolean lost;

  /** Whether a worker that finds no neighbour with the model gets it from the coordinator. */
  private boolean sendsModel;

  /** The version of the run when the workers last sent their models. */
  private long carriedVersion;

  private double checkpointAt;

  /** {@code resume} is null for a new run. */
  SimulatedPeers(
      RunParts parts,
      RunMonitor monitor,
      @Nullable ServerState resume,
      HistoryListener history,
      Supplier<PeerSimulator> simulator) {
    this.parts = parts;
    this.monitor = monitor;
    this.simulator = simulator;
    this.history = history;
    this.ledger = parts.peers().newLedger(resume, this);
    this.membership = parts.peers().newMembership(ledger, this);

    this.notes =
        new PeerNotes(
            parts.config(),
            text -> monitor.event(now(), Metric.RunKind.NOTE, EventTopic.ADVICE.text(text)));
    this.mean = parts.model().initialParameters();
    this.consensus = new Consensus(mean);
    this.sendsModel = resume != null || !parts.model().seeded();
    if (resume != null) {
      mean.copyFrom(Objects.requireNonNull(resume.vectors().get(ServerState.PARAMETERS)));
    }
  }

  /** A worker that is about to start, and whose speed is unknown if it is NaN. */
  Peer newPeer(int slot, double secondsPerStep) {
    PeerId id = PeerId.worker(slot);
    boolean fetches = ledger.hasHolder();
    if (!fetches) {
      stepsBefore = parts.peers().stepsBefore(ledger.inMean());
      if (sendsModel) {
        simulator.get().carry(PeerId.SERVER, id, modelBytes());
      }
    }
    Float32Vector first = Float32Vector.allocate(mean.length());
    first.copyFrom(mean);
    double longestStep = parts.peers().longestStep();
    CoordinatedPeer peer =
        parts
            .peers()
            .newPeer(SimulatedRun.RUN, first, fetches, stepsBefore, longestStep, new Reports(id));
    peer.observedBy(history.observer(id));
    peers.put(id, peer);
    if (started) {
      monitor.decided(now(), new Decision.Joined(id, simulator.get().incarnation(slot)));
    } else {
      monitor.present(id);
    }
    ledger.coordinator().members().admit(id, false, parts.engine().divides());
    membership.joined(id, secondsPerStep);
    if (started) {
      membership.enter(List.of(id), _ -> !fetches, now());
      noteGraph();
      keepTicking();
    }
    return peer;
  }

  /** The first workers have all started. */
  void started() {
    started = true;
    membership.start(now());
    keepTicking();
  }

  private void keepTicking() {
    if (!ticking && parts.peers().assigns()) {
      scheduleTick();
    }
  }

  /** No message of the ledger is lost here, so ticks only serve to find stuck workers. */
  private void scheduleTick() {
    ticking = !peers.isEmpty();
    if (ticking) {
      double seconds = parts.config().peers().timeout().toNanos() / 1e9;
      simulator.get().call(now() + seconds, PeerId.SERVER, _ -> tick());
    }
  }

  private void tick() {
    ledger.tick(now());
    scheduleTick();
  }

  /** Asks a worker to leave in good order, as a signal does. */
  void leave(PeerId worker) {
    tell(
        worker,
        (peer, effects) -> {
          if (peer.hasModel()) {
            leaving.add(worker);
            peer.leave(false, effects);
          } else {
            release(worker);
          }
        });
  }

  private void tell(PeerId worker, BiConsumer<CoordinatedPeer, Effects> message) {
    CoordinatedPeer peer = peers.get(worker);
    if (peer != null) {
      simulator.get().call(now(), worker, effects -> message.accept(peer, effects));
    }
  }

  @Override
  public void assign(PeerId worker, List<AssignedRound> rounds, boolean reminder) {
    tell(worker, (peer, effects) -> peer.assign(rounds, reminder, effects));
  }

  @Override
  public void entered(LedgerEntry entry) {
    history.entered(started ? now() : 0, entry);
  }

  @Override
  public void release(PeerId worker) {
    simulator.get().remove(worker, Double.POSITIVE_INFINITY);
  }

  @Override
  public void leaveOut(PeerId worker) {

    tell(worker, CoordinatedPeer::leaveOut);
    simulator.get().leaveOut(worker);
    noteGraph();
  }

  private void noteGraph() {
    notes.graphOf(peers.keySet().stream().filter(id -> !membership.isLeftOut(id)).toList());
  }

  @Override
  public void callBack(PeerId worker) {
    simulator.get().remove(worker, 0);
  }

  @Override
  public void pace(PeerId worker, RoundPace pace) {
    double reached = position() - parts.peers().positionAfter(stepsBefore);
    if (parts.config().server().outer().byAgreement()) {
      // As a message, so that the last worker to report does not change a round before the others.
      tell(worker, (peer, _) -> peer.pace(pace, reached));
    } else {
      Objects.requireNonNull(peers.get(worker)).pace(pace, reached);
    }
  }

  /** The steps of the budget that are done. */
  long position() {
    return ledger.coordinator().position();
  }

  ExchangeTimes exchangeTimes() {
    return membership.exchangeTimes();
  }

  String whyUnused(PeerId worker) {
    return membership.whyUnused(worker);
  }

  @Override
  public void goBack(PeerProgress to, List<PeerId> joining) {
    monitor.goBackToMean(now(), to, parts.peers().batches(to));
    joining.forEach(worker ->
        simulator.get().remove(worker, leaving.contains(worker) ? Double.POSITIVE_INFINITY : 0));
  }

  @Override
  public void died(double at, PeerId who) {
    lost = true;
    peers.remove(who);
    if (leaving.remove(who)) {
      monitor.workers().departs(who, "left gracefully", true);
    }
    int stepsLost = ledger.has(who) ? parts.config().localSteps().count() : 0;
    monitor.decided(at, new Decision.Left(who, simulator.get().incarnation(who.slot()), stepsLost));
    membership.left(who, false, at);
    noteGraph();
    settle();
  }

  private void settle() {
    while (ledger.settle(false, now())) {
      carryModels();
      takeMean();
    }
  }

  /**
   * Loads the lines as a validation does. A real coordinator asks for no models while it waits for
   * earlier ones, except at the end.
   *
   * @param last whether the run is over once the models have arrived
   */
  void carryForValidation(boolean last) {
    if (last || !simulator.get().carriesToCoordinator()) {

      carryModels();
    }
    if (last) {
      simulator.get().finishCarrying();
    }
  }

  /** Loads the lines if a real run would save a checkpoint now. */
  void carryForCheckpoint() {

    if (now() - checkpointAt >= parts.config().output().checkpoint().every().toNanos() / 1e9) {
      checkpointAt = now();
      carryForValidation(false);
    }
  }

  private void carryModels() {
    if (carriedVersion == monitor.now().version()) {
      return;
    }
    carriedVersion = monitor.now().version();
    List<PeerId> senders =
        peers.entrySet().stream()
            .filter(e -> ledger.has(e.getKey()) && e.getValue().hasModel())
            .map(Map.Entry::getKey)
            .toList();
    senders.forEach(id -> simulator.get().carry(id, PeerId.SERVER, modelBytes()));
    sendsModel |= !senders.isEmpty();
  }

  private long modelBytes() {
    return (long) Float.BYTES * mean.length();
  }

  @Override
  public void decided(Decision decision) {
    monitor.decided(now(), decision);
  }

  @Override
  public void decided(double at, PeerId who, Decision decision) {
    if (decision instanceof Decision.Rewired r && r.generation() > graph) {
      graph = r.generation();
      monitor.graph(at, graph, lost);
      lost = false;
    }
    if (decision instanceof Decision.Figure(String name, double value)) {
      monitor.figures(at, who, Map.of(name, value));
    }
    if (decision instanceof Decision.Rewired || decision instanceof Decision.Refused) {
      monitor.decided(at, decision);
    }
  }

  @Override
  public void trained(double at, PeerId who, TrainedRound round) {
    monitor.figures(at, who, round.figures());
  }

  /** The mean of the workers that have the model, or else the last one. It is not a copy. */
  ServerState takeMean() {
    Map<PeerId, Long> rounds = new TreeMap<>();
    List<FlatVector> models = new ArrayList<>();
    peers.forEach((id, peer) -> {
      if (ledger.has(id) && peer.hasModel()) {
        rounds.put(id, peer.reportedRound());
        models.add(peer.parameters());
      }
    });
    if (!models.isEmpty()) {
      monitor.consensus(now(), Math.sqrt(consensus.distance2(models)));
      mean.copyFrom(consensus.mean(models));
      ledger.beginMean();
      monitor.gaps().inMean(ledger.endMean(rounds));
    }
    return parts.peers().state(mean, ledger.inMean(), parts.budget().steps(), graph, Map.of());
  }

  private double now() {
    return simulator.get().now();
  }

  private final class Reports implements CoordinatedPeer.Reports {
    private final PeerId worker;

    Reports(PeerId worker) {
      this.worker = worker;
    }

    @Override
    public void finished(Decision.Mixed round, RoundReceipt receipt) {
      if (membership.finished(round.withShare(receipt.share()), receipt, now())) {
        notes.round(worker, receipt);
      }
    }

    @Override
    public void stillTraining() {
      if (membership.isAwaited(worker)) {
        peers.keySet().forEach(each -> tell(each, CoordinatedPeer::keepWaiting));
      }
    }

    @Override
    public void tried(double secondsPerStep, boolean sound) {
      membership.tried(worker, secondsPerStep, sound);
    }

    @Override
    public void leaving(boolean idle) {
      ledger.leaving(worker, idle, now());
      settle();
    }
  }
}
