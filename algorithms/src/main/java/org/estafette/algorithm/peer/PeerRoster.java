package org.estafette.algorithm.peer;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.guard.GuardPlan;
import org.estafette.algorithm.guard.Outliers;
import org.estafette.algorithm.scheduler.Sketcher;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Precision;
import org.jspecify.annotations.Nullable;

/**
 * Decides who takes part in a run without a server. A worker is left out of the graph if its
 * updates are unusable, or if it is too slow for the scheduler's rounds. Its trial steps show when
 * it can return.
 */
public final class PeerRoster {
  /**
   * So many rounds in a row decide on NaN, which may be bad luck, and on the end of a quarantine.
   */
  private static final int IN_A_ROW = 3;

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
    boolean mayWait;

    /** Bad rounds while it is in, and good trials while it is quarantined. */
    int inARow;
  }

  private final PeerLedger ledger;
  private final PeerPaces paces;
  private final boolean usesAll;
  private final int places;
  private final GuardPlan guard;
  private final Outliers outliers = new Outliers(Sketcher.MOST_COORDINATES, 0);
  private final FlatVector direction = Precision.FLOAT64.zeros(Sketcher.MOST_COORDINATES);
  private final Workers workers;
  private final Map<PeerId, Member> members = new TreeMap<>();

  /** The workers for which the graph has no place. */
  private Set<PeerId> surplus = Set.of();

  /**
   * @param usesAll whether no worker is too slow
   * @param places the most workers that the graph mixes well
   */
  public PeerRoster(
      PeerLedger ledger,
      PeerPaces paces,
      boolean usesAll,
      int places,
      GuardPlan guard,
      Workers workers) {
    this.places = places;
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
   * @param divides whether it can train on parts of batches
   * @param secondsPerStep NaN if unknown
   */
  public void joined(
      PeerId worker, boolean coordinated, boolean ownData, boolean divides, double secondsPerStep) {
    Member member = new Member();
    member.mayWait = !usesAll && coordinated && !ownData;
    members.put(worker, member);
    paces.joined(worker, new PeerPaces.Abilities(divides, member.mayWait, ownData), secondsPerStep);
    ledger.dividesSteps(worker, divides);
  }

  /** Gives the first workers their paces before any round is dealt, if their speeds are known. */
  public void starting() {
    review();
    List<PeerId> staying = inGraph().stream().filter(worker -> !mustWait(worker)).toList();
    if (paces.knowsSpeeds(staying)) {
      changePaces(staying);
    }
  }

  /** Leaves out those of the first workers that are already known to be too slow. */
  public void started(double at) {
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
    double share = receipt == null ? 1 : receipt.share();
    if (ledger.isNewcomer(worker)) {
      // Once a round counts, the others would have to wait for it.
      paces.tried(worker, round.report().secondsPerStep() / share);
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
    if (paces.finished(worker, round.report(), share, ledger.size(), at)) {
      review();
      changePaces(inGraph());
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

  private List<PeerId> workersThat(Predicate<Member> condition) {
    return members.entrySet().stream()
        .filter(e -> condition.test(e.getValue()))
        .map(Map.Entry::getKey)
        .toList();
  }

  private List<PeerId> inGraph() {
    return workersThat(member -> member.place == Place.IN);
  }

  private void changePaces(List<PeerId> of) {
    paces
        .changes(of)
        .forEach((worker, pace) -> {
          ledger.pace(worker, pace);
          workers.pace(worker, pace);
        });
  }

  private boolean mustWait(PeerId worker) {
    return paces.isTooSlow(worker) || surplus.contains(worker);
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
        && mustWait(worker)
        && ledger.passedOn(worker)
        && ledger.leaving().isEmpty()
        && ledger.hasHolderBesides(List.of(worker))) {
      leaveOut(worker, member, Place.SLOW, at);
    }
  }

  private void leaveOut(PeerId worker, Member member, Place place, double at) {
    member.place = place;
    paces.leftOut(worker);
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
    paces.tried(worker, secondsPerStep);
    member.inARow = sound ? member.inARow + 1 : 0;
    if (member.place == Place.QUARANTINED && member.inARow >= IN_A_ROW) {
      workers.decided(new Decision.Released(worker, IN_A_ROW, ""));
      callBack(worker, member);
    }
    review();
  }

  /** Plans anew, and calls those back that the plan has use for. */
  private void review() {
    // A fast worker whose updates are unusable must not displace the sound ones.
    List<PeerId> sound =
        workersThat(m -> m.place == Place.CALLED_BACK || (m.place == Place.IN && m.inARow == 0));
    List<PeerId> slow = workersThat(m -> m.place == Place.SLOW);
    surplus = surplusAmong(sound, slow);
    paces.replan(
        sound.stream().filter(worker -> !surplus.contains(worker)).toList(),
        slow.stream().filter(worker -> !surplus.contains(worker)).toList());
    for (PeerId worker : slow) {
      if (!surplus.contains(worker) && paces.whyTooSlow(worker).isEmpty()) {
        callBack(worker, Objects.requireNonNull(members.get(worker)));
      }
    }
  }

  /** A worker that is outside must be clearly faster than one inside to take its place. */
  private Set<PeerId> surplusAmong(List<PeerId> inside, List<PeerId> outside) {
    if (inside.size() + outside.size() <= places) {
      return Set.of();
    }
    ToDoubleFunction<PeerId> merit =
        worker -> paces.speed(worker) / (outside.contains(worker) ? PeerPaces.MARGIN : 1);
    return Stream.concat(inside.stream(), outside.stream())
        .filter(worker -> paces.speed(worker) > 0)
        .sorted(Comparator.comparingDouble(merit).reversed())
        .skip(places)
        .collect(Collectors.toSet());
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
    return surplus.contains(worker)
        ? "the run's graph was chosen for a few workers, and takes only the "
            + places
            + " fastest; start it with --job, or with --nodes-only and the number of --workers"
        : paces.whyTooSlow(worker);
  }
}
