package org.estafette.algorithm.peer;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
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
import org.estafette.algorithm.peer.PeerMember.Place;
import org.estafette.algorithm.scheduler.ExchangeTimes;
import org.estafette.algorithm.scheduler.Sketcher;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Precision;
import org.jspecify.annotations.Nullable;

/**
 * Decides who takes part in a run without a server. A worker is left out of the graph if its
 * updates are unusable, or if it or its line is too slow for the scheduler's rounds. Its trial
 * steps and the probes of its line show when it can return.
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

  /**
   * What a worker can do.
   *
   * @param coordinated whether it is a {@link CoordinatedPeer}; those of earlier releases are not
   * @param ownData whether nobody else has its data
   * @param divides whether it can train on parts of batches
   */
  public record Abilities(boolean coordinated, boolean ownData, boolean divides) {}

  private final PeerLedger ledger;
  private final PeerPaces paces;
  private final boolean usesAll;
  private final int places;
  private final GuardPlan guard;
  private final Outliers outliers = new Outliers(Sketcher.MOST_COORDINATES, 0);
  private final FlatVector direction = Precision.FLOAT64.zeros(Sketcher.MOST_COORDINATES);
  private final Workers workers;
  private final Map<PeerId, PeerMember> members = new TreeMap<>();

  /** The workers for which the graph has no place. */
  private Set<PeerMember> surplus = Set.of();

  /** The workers whose lines are too slow. */
  private Set<PeerMember> far = Set.of();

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

  /** A worker has joined; the time of its step is NaN if it is unknown. */
  public void joined(PeerId worker, Abilities abilities, double secondsPerStep) {
    boolean mayWait = !usesAll && abilities.coordinated() && !abilities.ownData();
    PeerMember member = new PeerMember(worker, abilities, mayWait);
    member.times.set(secondsPerStep);
    if (members.put(worker, member) != null) {
      paces.changeSoon();
    }
  }

  /** Says into how many parts a worker that has joined can divide a batch. */
  public void parts(PeerId worker, int parts) {
    PeerMember member = members.get(worker);
    if (member != null) {
      member.parts = parts;
    }
  }

  /**
   * These workers, who have joined, begin to train together.
   *
   * @param hasModel false for a worker that fetches the model from a neighbour
   */
  public void enter(List<PeerId> joined, Predicate<PeerId> hasModel, double at) {
    ledger.joined(joined.stream().map(members::get).toList(), hasModel, at);
  }

  /**
   * The first workers {@link #enter}. If their speeds are known already, they get their paces
   * before any round is dealt, and those that are too slow are left out at once.
   */
  public void start(double at) {
    review();
    List<PeerMember> staying = those(member -> member.place == Place.IN && !mustWait(member));
    if (paces.knowsSpeeds(staying)) {
      paces.change(staying, workers::pace);
    }
    enter(List.copyOf(members.keySet()), _ -> true, at);
    members.values().forEach(member -> leaveOutIfSlow(member, at));
  }

  /** A worker is gone, so slower ones may be needed. */
  public void left(PeerId worker, boolean orderly, double at) {
    ledger.left(worker, orderly, at);
    if (members.remove(worker) != null) {
      paces.changeSoon();
    }
    outliers.gone(worker.slot());
    review();
  }

  /** Hands a round to {@link PeerLedger#finished}, unless it has cost its worker its place. */
  public boolean finished(Decision.Mixed round, @Nullable RoundReceipt receipt, double at) {
    PeerMember member = members.get(round.worker());
    if (member == null || !ledger.has(member.id)) {
      return false;
    }
    Refusal fault = receipt == null ? null : receipt.fault();
    member.inARow = fault == null ? 0 : member.inARow + 1;
    if (fault != null && quarantines(round, member, fault, at)) {
      return false;
    }
    double share = receipt == null ? 1 : receipt.share();
    if (ledger.isNewcomer(member.id)) {
      // Once a round counts, the others would have to wait for it.
      member.times.set(round.report().secondsPerStep() / share);
      review();
      leaveOutIfSlow(member, at);
    }
    if (!ledger.finished(round, receipt, at)) {
      return false;
    }
    workers.decided(round);
    if (receipt != null && fault == null) {
      paces.sketched(member, receipt.sketch());
      compare(member.id, receipt.sketch());
    }
    member.transfer = receipt == null ? null : receipt.transfer();
    paces.finished(member, round.report(), share, at);
    List<PeerMember> heard = those(m -> m.place == Place.IN && m.rounds > 0);
    if (paces.isDue(heard, ledger.size(), round.fresh() == 0)) {
      review();
      // The averages lack those who are not heard yet, so they must have no share in the weights.
      paces.change(heard, workers::pace);
    }
    leaveOutIfSlow(member, at);
    if (receipt != null) { // It may have been the first to get a slow neighbour's last round.
      those(m -> receipt.averaged().containsKey(m.id.slot())).forEach(m -> leaveOutIfSlow(m, at));
    }
    return true;
  }

  private List<PeerMember> those(Predicate<PeerMember> condition) {
    return members.values().stream().filter(condition).toList();
  }

  private boolean mustWait(PeerMember member) {
    return paces.isTooSlow(member) || surplus.contains(member) || far.contains(member);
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

  private boolean quarantines(Decision.Mixed round, PeerMember member, Refusal fault, double at) {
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
    leaveOut(member, Place.QUARANTINED, at);
    review();
    return true;
  }

  private void leaveOutIfSlow(PeerMember member, double at) {
    if (member.place == Place.IN
        && member.mayWait
        && mustWait(member)
        && ledger.canSpare(member.id)) {
      leaveOut(member, Place.SLOW, at);
    }
  }

  private void leaveOut(PeerMember member, Place place, double at) {
    member.place = place;
    member.inARow = 0;
    paces.changeSoon();
    outliers.gone(member.id.slot());
    workers.leaveOut(member.id);
    ledger.left(member.id, true, at);
  }

  /** A worker that is left out has taken a trial step. */
  public void tried(PeerId worker, double secondsPerStep, boolean sound) {
    PeerMember member = members.get(worker);
    if (member == null || member.place == Place.IN) {
      return;
    }
    member.times.set(secondsPerStep);
    member.inARow = sound ? member.inARow + 1 : 0;
    if (member.place == Place.QUARANTINED && member.inARow >= IN_A_ROW) {
      workers.decided(new Decision.Released(worker, IN_A_ROW, ""));
      callBack(member);
    }
    review();
  }

  /** The coordinator has measured the line between a worker and itself. */
  public void probed(PeerId worker, double bytesPerSecond) {
    paces.lines.probed(worker, bytesPerSecond);
  }

  /** What the workers' exchanges take, or would take. */
  public ExchangeTimes exchangeTimes() {
    return paces.exchangeTimes(those(member -> member.place == Place.IN), far);
  }

  /** Plans anew, and calls those back that the plan has use for. */
  private void review() {
    // A fast worker whose updates are unusable must not displace the sound ones.
    List<PeerMember> sound =
        those(m -> m.place == Place.CALLED_BACK || (m.place == Place.IN && m.inARow == 0));
    List<PeerMember> slow = those(m -> m.place == Place.SLOW);
    List<PeerMember> usable = Stream.concat(sound.stream(), slow.stream()).toList();
    ToDoubleFunction<PeerMember> merit = member -> member.speed() / PeerPaces.margin(member);
    surplus =
        usable.stream()
            .filter(member -> member.speed() > 0)
            .sorted(Comparator.comparingDouble(merit).reversed())
            .skip(places)
            .collect(Collectors.toSet());
    List<PeerMember> placed = usable.stream().filter(member -> !surplus.contains(member)).toList();
    far = paces.tooFar(placed);
    paces.replan(placed, far);
    slow.stream().filter(member -> !mustWait(member)).forEach(this::callBack);
  }

  private void callBack(PeerMember member) {
    member.place = Place.CALLED_BACK;
    workers.callBack(member.id);
  }

  /** Whether the worker is in the run, but not in the graph. */
  public boolean isLeftOut(PeerId worker) {
    PeerMember member = members.get(worker);
    return member != null && member.place != Place.IN;
  }

  /** Why the worker is too slow to take part, and what would help; otherwise empty. */
  public String whyUnused(PeerId worker) {
    PeerMember member = members.get(worker);
    if (member == null || member.place != Place.SLOW) {
      return "";
    }
    return surplus.contains(member)
        ? "the run's graph was chosen for a few workers, and takes only the "
            + places
            + " fastest; start it with --job, or with --nodes-only and the number of --workers"
        : far.contains(member) ? paces.lines.why(member) : paces.whyTooSlow(member);
  }
}
