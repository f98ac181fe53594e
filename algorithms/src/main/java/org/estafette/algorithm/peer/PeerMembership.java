package org.estafette.algorithm.peer;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.guard.GuardPlan;
import org.estafette.algorithm.guard.Outliers;
import org.estafette.algorithm.peer.KnownPeer.Place;
import org.estafette.algorithm.scheduler.ExchangeTimes;
import org.estafette.algorithm.scheduler.Sketcher;
import org.estafette.algorithm.scheduler.Transfer;
import org.estafette.algorithm.scheduler.Wait;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Precision;

/**
 * Keeps track of who takes part in a run without a server. A worker is left out of the graph if its
 * updates are unusable, or if the {@code Roster} has it wait. Its trial steps show when it can
 * return.
 */
public final class PeerMembership {
  /** So many consecutive diverged rounds begin a quarantine, and so many good trials end one. */
  private static final int IN_A_ROW = 3;

  /** Carries the decisions out. An implementation must not call the membership or the ledger. */
  public interface Workers extends PeerLedger.Workers {
    /** Takes the worker out of the graph; see {@link CoordinatedPeer#leaveOut}. */
    void leaveOut(PeerId worker);

    /** Makes a worker that was left out join anew. */
    void callBack(PeerId worker);

    /** See {@link Peer#pace}. */
    void pace(PeerId worker, RoundPace pace);
  }

  private final PeerLedger ledger;
  private final PeerPaces paces;
  private final boolean usesAll;
  private final GuardPlan guard;
  private final Outliers outliers = new Outliers(Sketcher.MOST_COORDINATES, 0);
  private final FlatVector direction = Precision.FLOAT64.zeros(Sketcher.MOST_COORDINATES);
  private final Workers workers;

  private final Map<PeerId, KnownPeer> peers = new TreeMap<>();

  /**
   * @param usesAll whether every worker takes part, however slow it is
   */
  public PeerMembership(
      PeerLedger ledger, PeerPaces paces, boolean usesAll, GuardPlan guard, Workers workers) {
    this.guard = guard;
    this.ledger = ledger;
    this.paces = paces;
    this.usesAll = usesAll;
    this.workers = workers;
  }

  /**
   * A worker that the coordinator has admitted has joined; the time of its step is NaN if it is
   * unknown.
   */
  public void joined(PeerId worker, double secondsPerStep) {
    KnownPeer peer = new KnownPeer(worker, ledger.coordinator().members(), paces.roster.newLink());
    peer.times.set(secondsPerStep);
    if (peers.put(worker, peer) != null) {
      paces.changeSoon();
    }
    markDispensable();
  }

  /**
   * Marks the workers that may be told to wait. If any worker takes extra steps, the fastest worker
   * on the shared data must stay.
   */
  private void markDispensable() {
    KnownPeer needed =
        ledger.coordinator().members().anyTakesExtraSteps()
            ? those(p -> !p.hasOwnData() && p.usable()).stream()
                .max(Comparator.comparingDouble(p -> p.speed() > 0 ? p.speed() : 0))
                .orElse(null)
            : null;
    peers.values().forEach(p -> p.mayWait = !usesAll && !p.hasOwnData() && !p.equals(needed));
  }

  /**
   * These workers, who have joined, begin to train together.
   *
   * @param hasModel false for a worker that fetches the model from a neighbour
   */
  public void enter(List<PeerId> joined, Predicate<PeerId> hasModel, double at) {
    ledger.joined(joined.stream().map(peers::get).toList(), hasModel, at);
  }

  /**
   * Lets the first workers {@link #enter}. If their speeds are known already, they get their paces
   * before any round is assigned, and those that are too slow are left out at once.
   */
  public void start(double at) {
    review();
    List<KnownPeer> staying = those(peer -> peer.place == Place.IN && paces.review(peer) == null);
    if (paces.knowsSpeeds(staying)) {
      paces.change(staying, workers::pace);
    }
    enter(List.copyOf(peers.keySet()), _ -> true, at);
    peers.values().forEach(peer -> leaveOutIfSlow(peer, at));
  }

  /** A worker is gone, so slower ones may be needed. */
  public void left(PeerId worker, boolean orderly, double at) {
    ledger.left(worker, orderly, at);
    if (peers.remove(worker) != null) {
      paces.changeSoon();
    }
    outliers.gone(worker.slot());
    review();
  }

  /**
   * Hands a round to {@link PeerLedger#finished}, unless its fault puts the worker in quarantine.
   */
  public boolean finished(Decision.Mixed round, RoundReceipt receipt, double at) {
    KnownPeer peer = peers.get(round.worker());
    if (peer == null || !ledger.has(peer.id)) {
      return false;
    }
    Refusal fault = receipt.fault();
    peer.inARow = fault == null ? 0 : peer.inARow + 1;
    if (fault != null && quarantines(round, peer, fault, at)) {
      return false;
    }
    double share = receipt.share();
    if (ledger.isNewcomer(peer.id)) {
      // A slow newcomer is left out before its first round counts, because the others would have to
      // wait for it afterwards.
      peer.times.set(round.report().secondsPerStep() / share);
      review();
      leaveOutIfSlow(peer, at);
    }
    if (!ledger.finished(round, receipt, at)) {
      return false;
    }
    paces.sketched(peer, receipt.sketch());
    compare(peer.id, receipt.sketch());
    paces.finished(peer, round.report(), share, at);
    List<KnownPeer> heard = those(p -> p.place == Place.IN && p.rounds > 0);
    if (paces.isDue(heard, ledger.size(), round.fresh() == 0)) {
      review();
      // The averages lack workers that have not reported yet, so those get no share in the weights.
      paces.change(heard, workers::pace);
    }
    leaveOutIfSlow(peer, at);
    // This worker may be the first to hold a slow neighbour's last round, which frees that
    // neighbour to be left out.
    those(p -> receipt.averaged().containsKey(p.id.slot())).forEach(p -> leaveOutIfSlow(p, at));
    return true;
  }

  private List<KnownPeer> those(Predicate<KnownPeer> condition) {
    return peers.values().stream().filter(condition).toList();
  }

  /**
   * Looks for outliers. As with a server, they are only reported, since their data may just differ.
   */
  private void compare(PeerId worker, byte[] sketch) {
    if (!guard.outliers() || sketch.length != direction.length()) {
      return;
    }
    for (int i = 0; i < sketch.length; i++) {
      direction.set(i, sketch[i]);
    }
    Outliers.Finding found = outliers.accepted(worker.slot(), direction, Double.NaN);
    if (found != null) {
      workers.decided(new Decision.Outlier(worker, found.marked(), found.reason()));
    }
  }

  private boolean quarantines(Decision.Mixed round, KnownPeer peer, Refusal fault, double at) {
    PeerId worker = round.worker();
    boolean diverged = fault == Refusal.DIVERGED;
    String detail =
        diverged
            ? "its rounds produce NaN or infinity"
            : "its steps are far longer than the run's learning rate allows; check that machine and"
                + " its own settings, such as inner.rate";
    if (!diverged) { // A worker reports its own NaN, so only other faults are reported here.
      refuse(worker, round.round(), fault, detail);
    }
    boolean othersPass =
        peers.values().stream().anyMatch(p -> p.place == Place.IN && p.inARow == 0);
    if (guard.refusals() == 0
        || !othersPass
        || (diverged && peer.inARow < IN_A_ROW)
        || !ledger.hasHolderBesides(List.of(worker))) {
      return false;
    }
    workers.decided(new Decision.Quarantined(worker, peer.inARow, fault, detail));
    leaveOut(peer, Place.QUARANTINED, at);
    review();
    return true;
  }

  private void refuse(PeerId worker, long round, Refusal reason, String detail) {
    workers.decided(new Decision.Refused(new Header(0, worker, 0, 0, 0, 0, round), reason, detail));
  }

  private void leaveOutIfSlow(KnownPeer peer, double at) {
    Wait wait = peer.place == Place.IN && peer.mayWait() ? paces.review(peer) : null;
    if (wait != null && ledger.canSpare(peer.id)) {
      peer.wait = wait;
      leaveOut(peer, Place.SLOW, at);
    }
  }

  private void leaveOut(KnownPeer peer, Place place, double at) {
    peer.place = place;
    peer.inARow = 0;
    paces.changeSoon();
    outliers.gone(peer.id.slot());
    workers.leaveOut(peer.id);
    ledger.left(peer.id, true, at);
  }

  /** A worker that is left out has taken a trial step. */
  public void tried(PeerId worker, double secondsPerStep, boolean sound) {
    KnownPeer peer = peers.get(worker);
    if (peer == null || peer.place == Place.IN) {
      return;
    }
    peer.times.set(secondsPerStep);
    peer.inARow = sound ? peer.inARow + 1 : 0;
    if (!sound) {
      // A run ends when all its workers keep failing, so a failed trial must be recorded too.
      refuse(worker, 0, Refusal.QUARANTINED, "its trial step was not sound");
    }
    if (peer.place == Place.QUARANTINED && peer.inARow >= IN_A_ROW) {
      workers.decided(new Decision.Released(worker, IN_A_ROW, ""));
      callBack(peer);
    }
    review();
  }

  /** What the exchange of whole models takes. Workers wait for each other, so all get one time. */
  public ExchangeTimes exchangeTimes() {
    Map<PeerId, Transfer> times = new TreeMap<>();
    List<KnownPeer> exchanging = those(peer -> peer.place == Place.IN && peer.rounds > 1);
    if (exchanging.size() > 1) {
      Transfer exchange = new Transfer(Float.SIZE, PeerPaces.exchangeSeconds(exchanging));
      exchanging.forEach(peer -> times.put(peer.id, exchange));
    }
    return new ExchangeTimes(paces.roster.plan().fastestStep(), times);
  }

  /** Plans anew, and calls back the slow workers that the new plan can use. */
  private void review() {
    markDispensable();
    paces.replan(peers.values());
    for (KnownPeer peer : those(p -> p.place == Place.SLOW)) {
      peer.wait = paces.review(peer);
      if (peer.wait == null) {
        callBack(peer);
      }
    }
  }

  private void callBack(KnownPeer peer) {
    peer.place = Place.CALLED_BACK;
    workers.callBack(peer.id);
  }

  /**
   * Whether the others wait for this worker's steps, however long they take. They do not wait for a
   * newcomer, nor for a worker that the run would leave out if it were too slow.
   */
  public boolean isAwaited(PeerId worker) {
    KnownPeer peer = peers.get(worker);
    return peer != null && peer.place == Place.IN && !peer.mayWait() && !ledger.isNewcomer(worker);
  }

  /** Whether the worker is in the run, but not in the graph. */
  public boolean isLeftOut(PeerId worker) {
    KnownPeer peer = peers.get(worker);
    return peer != null && peer.place != Place.IN;
  }

  /** Why the worker is too slow to take part, and what would help; otherwise empty. */
  public String whyUnused(PeerId worker) {
    KnownPeer peer = peers.get(worker);
    return peer == null || peer.wait == null ? "" : peer.wait.reason();
  }
}
