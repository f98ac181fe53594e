package org.estafette.algorithm.peer;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.guard.GuardPlan;
import org.estafette.algorithm.guard.Outliers;
import org.estafette.algorithm.pace.CommonRounds;
import org.estafette.algorithm.pace.CrowdLimit;
import org.estafette.algorithm.pace.Sketcher;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Precision;
import org.jspecify.annotations.Nullable;

/**
 * Decides who takes part in a run without a server. A worker is left out of the graph if its
 * updates are unusable, or if it is too slow for {@link CommonRounds}. Its trial steps show when it
 * can return.
 */
public final class PeerRoster {
  /**
   * So many rounds in a row decide on NaN, which may be bad luck, and on the end of a quarantine.
   */
  private static final int IN_A_ROW = 3;

  /** A worker that is only just fast enough would come and go. */
  private static final double MARGIN = 1.2;

  /** Carries the decisions out, and must not call the roster back. */
  public interface Workers {
    /** Takes the worker out of the graph; see {@link CoordinatedPeer#leaveOut}. */
    void leaveOut(PeerId worker);

    /** Has the worker leave, and join anew. */
    void callBack(PeerId worker);

    /** See {@link Peer#pace}. */
    void pace(PeerId worker, RoundPace pace);

    /** Records a round that counts, a refusal, a suspicion, a quarantine or its end. */
    void decided(Decision decision);
  }

  private enum Place {
    IN,
    SLOW,
    QUARANTINED,
    CALLED_BACK
  }

  private static final class Member {
    Place place = Place.IN;
    int slot;
    boolean mayWait;
    double speed;
    int parts;
    int rounds;

    /** Bad rounds while it is in, and good trials while it is quarantined. */
    int inARow;

    /** Steps per second at its smallest batch. */
    double pace() {
      return speed * parts;
    }

    double ranked() {
      return CrowdLimit.ranked(speed, slot);
    }
  }

  private final PeerLedger ledger;
  private final PeerPaces paces;
  private final boolean usesAll;
  private final GuardPlan guard;
  private final Outliers outliers = new Outliers(Sketcher.MOST_COORDINATES, 0);
  private final FlatVector direction = Precision.FLOAT64.zeros(Sketcher.MOST_COORDINATES);
  private final Workers workers;
  private final Map<PeerId, Member> members = new TreeMap<>();
  private double fastest;
  private double leastPace;
  private double leastSpeed;
  private int sinceReview;

  /**
   * @param usesAll whether no worker is too slow
   */
  public PeerRoster(
      PeerLedger ledger, PeerPaces paces, boolean usesAll, GuardPlan guard, Workers workers) {
    this.guard = guard;
    this.ledger = ledger;
    this.paces = paces;
    this.usesAll = usesAll;
    this.workers = workers;
  }

  /**
   * A worker has joined.
   *
   * @param coordinated see {@link PeerLedger.Member}
   * @param ownData whether nobody else has its data
   * @param secondsPerStep NaN if unknown
   */
  public void joined(PeerId worker, boolean coordinated, boolean ownData, double secondsPerStep) {
    Member member = new Member();
    member.mayWait = coordinated && !ownData;
    member.slot = worker.slot();
    member.parts = paces.parts();
    if (!members.isEmpty()) {
      paces.hasCompany();
    }
    if (ownData) {
      paces.ownData(worker);
    }
    member.speed = 1 / secondsPerStep;
    members.put(worker, member);
  }

  /** Leaves out those of the first workers that are already known to be too slow. */
  public void started(double at) {
    review();
    members.forEach((worker, member) -> leaveOutIfSlow(worker, member, at));
  }

  /** A worker is gone, so slower ones may be needed. */
  public void left(PeerId worker) {
    members.remove(worker);
    paces.left(worker);
    outliers.gone(worker.slot());
    review();
  }

  /** Hands a round to {@link PeerLedger#finished}, unless it has cost its worker its place. */
  public boolean finished(Decision.Mixed round, @Nullable RoundReceipt receipt, double at) {
    PeerId worker = round.worker();
    Member member = members.get(worker);
    if (member == null || !ledger.has(worker)) {
      return false;
    }
    Refusal fault = receipt == null ? null : receipt.fault();
    member.inARow = fault == null ? 0 : member.inARow + 1;
    if (fault != null && quarantines(round, member, fault, at)) {
      return false;
    }
    if (ledger.isNewcomer(worker)) {
      // Once a round counts, the others would have to wait for it.
      member.speed = 1 / round.report().secondsPerStep();
      review();
      leaveOutIfSlow(worker, member, at);
    }
    if (!ledger.finished(round, receipt, at)) {
      return false;
    }
    workers.decided(round);
    if (receipt != null && fault == null) {
      paces.sketched(worker, receipt.sketch());
      compare(worker, receipt.sketch());
    }
    paces
        .finished(worker, round.report(), ledger.size(), at)
        .forEach((id, pace) -> {
          ledger.pace(id, pace);
          workers.pace(id, pace);
        });
    member.parts = paces.parts(worker);
    // Speed is believed at once, and slowness only if it lasts.
    double speed = paces.speed(worker);
    member.speed = member.speed > speed ? Math.sqrt(member.speed * speed) : speed;
    member.rounds++;
    if (++sinceReview >= members.size()) {
      review();
    }
    leaveOutIfSlow(worker, member, at);
    if (receipt != null) { // It may have been the first to get a slow neighbour's last round.
      for (int slot : new TreeSet<>(receipt.averaged().keySet()).tailSet(0)) {
        Member neighbour = members.get(PeerId.worker(slot));
        if (neighbour != null) {
          leaveOutIfSlow(PeerId.worker(slot), neighbour, at);
        }
      }
    }
    return true;
  }

  /** A worker that opposes the others is only named, as by a server: its data may just differ. */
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

  private boolean quarantines(Decision.Mixed round, Member member, Refusal fault, double at) {
    PeerId worker = round.worker();
    boolean diverged = fault == Refusal.DIVERGED;
    String detail =
        diverged
            ? "its rounds produce NaN or infinity"
            : "its steps are far longer than the run's learning rate allows; check that machine and"
                + " its own settings, such as inner.rate";
    if (!diverged) { // A worker reports NaN itself.
      workers.decided(
          new Decision.Refused(new Header(0, worker, 0, 0, 0, 0, round.round()), fault, detail));
    }
    boolean othersPass =
        members.values().stream().anyMatch(m -> m.place == Place.IN && m.inARow == 0);
    if (guard.refusals() == 0
        || !othersPass
        || (diverged && member.inARow < IN_A_ROW)
        || !ledger.hasHolderBesides(List.of(worker))) {
      return false;
    }
    workers.decided(new Decision.Quarantined(worker, member.inARow, fault, detail));
    leaveOut(worker, member, Place.QUARANTINED, at);
    review();
    return true;
  }

  private void leaveOutIfSlow(PeerId worker, Member member, double at) {
    if (member.place == Place.IN
        && member.mayWait
        && (member.pace() < leastPace || member.ranked() < leastSpeed)
        && CommonRounds.isTelling(1 / member.pace(), member.rounds)
        && ledger.passedOn(worker)
        && ledger.leaving().isEmpty()
        && ledger.hasHolderBesides(List.of(worker))) {
      leaveOut(worker, member, Place.SLOW, at);
    }
  }

  private void leaveOut(PeerId worker, Member member, Place place, double at) {
    member.place = place;
    paces.left(worker);
    outliers.gone(worker.slot());
    member.inARow = 0;
    workers.leaveOut(worker);
    ledger.left(worker, true, at);
  }

  /** A worker that is left out has taken a trial step. */
  public void tried(PeerId worker, double secondsPerStep, boolean sound) {
    Member member = members.get(worker);
    if (member == null || member.place == Place.IN) {
      return;
    }
    member.speed = 1 / secondsPerStep;
    member.inARow = sound ? member.inARow + 1 : 0;
    if (member.place == Place.QUARANTINED && member.inARow >= IN_A_ROW) {
      workers.decided(new Decision.Released(worker, IN_A_ROW, ""));
      callBack(worker, member);
    }
    review();
  }

  private void review() {
    sinceReview = 0;
    if (usesAll) {
      return;
    }
    // A fast worker whose updates are unusable must not displace the sound ones.
    double[] speeds =
        members.values().stream()
            .filter(m -> m.place == Place.IN ? m.inARow == 0 : m.place != Place.QUARANTINED)
            .mapToDouble(Member::ranked)
            .filter(speed -> speed > 0 && Double.isFinite(speed))
            .sorted()
            .toArray();
    fastest = speeds.length == 0 ? 0 : speeds[speeds.length - 1];
    leastPace = speeds.length == 0 ? 0 : CommonRounds.leastPace(speeds, paces.parts());
    leastSpeed = paces.leastSpeed(speeds);
    long inside =
        members.values().stream()
            .filter(m -> m.place == Place.IN || m.place == Place.CALLED_BACK)
            .count();
    // An equal must be able to take a place that has become free.
    double enough = inside < CrowdLimit.FEW ? leastSpeed : MARGIN * leastSpeed;
    members.forEach((worker, member) -> {
      if (member.place == Place.SLOW
          && member.pace() >= MARGIN * leastPace
          && member.ranked() >= enough) {
        callBack(worker, member);
      }
    });
  }

  private void callBack(PeerId worker, Member member) {
    member.place = Place.CALLED_BACK;
    workers.callBack(worker);
  }

  /** Whether the worker is in the run, but not in the graph. */
  public boolean isLeftOut(PeerId worker) {
    Member member = members.get(worker);
    return member != null && member.place != Place.IN;
  }

  /** Why the worker is too slow to take part, and what would help; otherwise empty. */
  public String whyUnused(PeerId worker) {
    Member member = members.get(worker);
    if (member == null || member.place != Place.SLOW) {
      return "";
    }
    return member.pace() < leastPace || member.speed >= MARGIN * leastSpeed
        ? CommonRounds.whyTooSlow(member.pace(), MARGIN * leastPace, fastest)
        : paces.whySurplus();
  }
}
