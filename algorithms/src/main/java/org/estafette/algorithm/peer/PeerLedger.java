package org.estafette.algorithm.peer;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.coordinator.RunCoordinator;
import org.estafette.algorithm.ledger.Loop;
import org.estafette.algorithm.ledger.Range;
import org.estafette.algorithm.ledger.Samples;
import org.estafette.algorithm.peer.ModelHolders.Counted;
import org.estafette.algorithm.server.OpenSamples;
import org.jspecify.annotations.Nullable;

/**
 * Reports the rounds of a run without a server to its {@link RunCoordinator}, and ensures that each
 * counted round is in the mean of the workers' models.
 *
 * <p>Rounds that only a dead worker had are withdrawn. A worker may leave once a worker who stays
 * has averaged its last model. If nobody stays, the coordinator takes the mean first. When the last
 * holder of the model is gone, the run rolls back to the last mean, and so do its counts.
 */
public final class PeerLedger {
  /** Takes the ledger's messages to the workers. An implementation must not call the ledger. */
  public interface Workers {
    /** See {@link CoordinatedPeer#assign}. */
    void assign(PeerId worker, List<AssignedRound> rounds, boolean reminder);

    /** Records a decision, such as a round that counts or is withdrawn. */
    void decided(Decision decision);

    /** Records a change of the count, for a history. */
    default void entered(LedgerEntry entry) {}

    /** The worker may go. */
    void release(PeerId worker);

    /**
     * The run goes on from its last mean.
     *
     * @param joining the remaining workers, who must join anew to get it
     */
    void goBack(PeerProgress to, List<PeerId> joining);
  }

  /** How the work of a worker that leaves reaches those who stay. */
  public enum HandOver {
    /** A neighbour averages one of the leaving worker's usual messages. */
    TO_NEIGHBOUR,
    /** The remaining workers restart from the mean of all models. */
    THROUGH_MEAN
  }

  private final RunCoordinator coordinator;
  private final HandOver handOver;
  private final Workers workers;
  private final Set<PeerId> members = new TreeSet<>();
  private final ModelHolders holders = new ModelHolders();

  /** Empty if each worker goes through a shard of its own. */
  private final Optional<RoundsAhead> ahead;

  /** See {@link PeerProgress#lost}. */
  private final Set<PeerId> lost = new TreeSet<>();

  private long rounds;
  private long tokens;
  private PeerProgress inMean;

  /**
   * Workers who have finished a round, or asked to leave, since they gave their model for a mean.
   */
  private final Set<PeerId> aheadOfMean = new TreeSet<>();

  /** Whether a mean was taken since the last worker said that it is leaving. */
  private boolean secured;

  /** Whether the latest round has given up waiting for a message. */
  private boolean timedOut;

  /** See {@link #allGo()}. */
  private boolean allGo;

  /** No sample from this one on has been assigned, unless samples are assigned in stretches. */
  private long reach;

  /** The rounds since a mean was begun; null if none is being taken. */
  private @Nullable List<Decision.Mixed> meanwhile;

  public PeerLedger(
      RunCoordinator coordinator,
      PeerProgress start,
      PeerPlan plan,
      HandOver handOver,
      Workers workers) {
    this.coordinator = coordinator;
    this.handOver = handOver;
    this.workers = workers;
    this.ahead =
        coordinator.sharesData()
            ? Optional.of(new RoundsAhead(plan, coordinator, workers))
            : Optional.empty();
    this.inMean = start;
    restore();
  }

  /**
   * The run's coordinator. Call {@link #assignToIdle} after a change that makes samples available.
   */
  public RunCoordinator coordinator() {
    return coordinator;
  }

  private void restore() {
    rounds = inMean.rounds();
    tokens = inMean.tokens();
    meanwhile = null;
    allGo = false;
    timedOut = false;
    members.clear();
    holders.clear();
    lost.clear();
    lost.addAll(inMean.lost());
    List<Range> open = OpenSamples.ranges(inMean.open(), coordinator.batch());
    coordinator.restore(inMean.steps(), inMean.samples(), open, 0);
    int shards = coordinator.sharesData() ? coordinator.ledger().shards() : 0;
    workers.entered(
        new LedgerEntry.Restored(rounds, inMean.samples(), open, coordinator.batch(), shards));
    reach =
        Math.max(
            coordinator.totalSamples(),
            inMean.samples() + open.stream().mapToLong(Range::count).sum());
    ahead.ifPresent(a -> a.restore(inMean));
    enterIfFinished();
  }

  private void enterIfFinished() {
    if (coordinator.finished()) {
      long total = coordinator.totalSamples();
      boolean inOrder =
          coordinator.sharesData() && !coordinator.ledger().endless() && reach <= total;
      workers.entered(new LedgerEntry.Finished(total, inOrder));
    }
  }

  /** Begins that loop of the users' scripts. */
  public void open(Loop loop, double at) {
    coordinator.open(loop);
    workers.entered(new LedgerEntry.Skipped(loop.start() * Loop.UNITS));
    assignToIdle(at);
  }

  /** Gives the run another length, in batches. */
  public void resize(long batches, double at) {
    coordinator.resize(batches);
    reach = Math.max(reach, coordinator.totalSamples());
    assignToIdle(at);
  }

  void joined(List<KnownPeer> joined, Predicate<PeerId> hasModel, double at) {
    joined.forEach(m -> members.add(m.id));
    joined.stream().map(m -> m.id).filter(hasModel).forEach(holders::add);
    ahead.ifPresent(a -> a.joined(joined, at));
  }

  /** Whether the worker has joined, and has neither left nor been sent away. */
  public boolean has(PeerId worker) {
    return members.contains(worker);
  }

  /**
   * Whether the worker has fetched its model from a neighbour, and has no round that counts yet.
   */
  boolean isNewcomer(PeerId worker) {
    return !holders.all().contains(worker);
  }

  /** Whether the others have all counted work of this worker, and nobody is about to leave. */
  boolean canSpare(PeerId worker) {
    return holders.passedOn(worker) && leaving().isEmpty() && hasHolderBesides(List.of(worker));
  }

  int size() {
    return members.size();
  }

  /** Whether a new worker can fetch the model from a neighbour. */
  public boolean hasHolder() {
    return !holders.all().isEmpty();
  }

  /** Whether a holder of the model remains once these workers have gone. */
  boolean hasHolderBesides(List<PeerId> going) {
    return !going.containsAll(holders.all());
  }

  /**
   * Which of these workers, who are out of data, can go without the loss of a round. Empty if
   * nobody else trains on, so that only a mean can save their rounds.
   */
  public Optional<List<PeerId>> dispensable(List<PeerId> going) {
    if (!holders.anyStaysBesides(going)) {
      return Optional.empty();
    }
    // Workers may go at once if lost samples can be assigned again, or if their neighbours already
    // time out waiting for them.
    return Optional.of(
        ahead.isPresent() || timedOut
            ? going
            : going.stream().filter(worker -> holders.passedOn(worker, going)).toList());
  }

  /**
   * A worker has finished a round; returns whether it counts. The samples of a round whose update
   * the worker has discarded are assigned again.
   */
  public boolean finished(Decision.Mixed round, RoundReceipt receipt, double at) {
    PeerId worker = round.worker();
    RoundReport report = round.report();
    AssignedRound assigned = has(worker) ? assignmentOf(round, receipt, at) : null;
    if (assigned == null) {
      return false;
    }
    holders.averaged(round, receipt);
    timedOut = receipt.timedOut();
    aheadOfMean.add(worker);
    Samples samples = assigned.samples(coordinator.batch());
    boolean sound = receipt.fault() == null;
    if (sound) {
      Samples done = coordinator.count(worker, assigned.shard(), samples, report.steps());
      long counted = done.steps() == 0 ? 0 : report.tokens();
      rounds++;
      allGo = false;
      tokens += counted;
      ModelHolders.Holder author = holders.add(worker);
      Counted entry =
          new Counted(author, round.round(), receipt.sequence(), assigned.shard(), done, counted);
      holders.counted(entry);
      workers.entered(new LedgerEntry.Counted(entry.entry()));
      enterIfFinished();
      if (meanwhile != null) {
        meanwhile.add(round);
      } else if (holders.all().size() == members.size()) {
        holders.forgetSpread();
      }
      ahead.ifPresent(a -> a.counted(worker, at));
      workers.decided(round);
    } else {
      coordinator.takeBack(assigned.shard(), samples, false);
      ahead.ifPresent(a -> a.failed(worker, at));
    }
    releaseRelieved(at);
    return sound;
  }

  /** Null if the report is a repetition, or comes too late. */
  private @Nullable AssignedRound assignmentOf(
      Decision.Mixed round, RoundReceipt receipt, double at) {
    if (ahead.isPresent()) {
      return ahead.get().finished(round.worker(), receipt.assigned(), round.report(), at);
    }
    // A worker on a shard of its own has chosen its samples itself.
    AssignedRound own = new AssignedRound(0, 0, 0, round.report().steps(), 0, receipt.share());
    coordinator.hold(own.samples(coordinator.batch()));
    return own;
  }

  /**
   * A worker that has the model wants to leave.
   *
   * @param idle whether it has reported its last round, or is not to finish it
   */
  public void leaving(PeerId worker, boolean idle, double at) {
    if (!has(worker)) {
      workers.release(worker);
      return;
    }
    secured &= holders.allLeave();
    aheadOfMean.add(worker);
    holders.leaving(worker, idle);
    if (idle) {
      ahead.ifPresent(a -> a.left(worker, at));
    }
    releaseRelieved(at);
  }

  /**
   * Releases the leaving workers whose work is safe, and returns whether the other leaving workers
   * need a mean first. Call it after each change, unless a mean is being taken.
   *
   * @param paused whether the run is paused, so that waiting for a round to end is of no use
   */
  public boolean settle(boolean paused, double at) {
    boolean current = inMean.rounds() == rounds;
    if (!holders.allLeave()) {
      secured = false;
      releaseRelieved(at);
      return handInThroughMean(
          paused
              ? holders.leaving()
              : handOver == HandOver.THROUGH_MEAN ? holders.readyToGo() : List.of());
    }
    if (!paused && !holders.allReadyToGo()) {
      // A mean is taken now, since the workers may be stopped before their rounds end.
      return !current && !secured;
    }
    if (current) {
      releaseToMean(holders.leaving());
    }
    return !current;
  }

  /** Releases these workers if the last mean has their rounds; returns true if it lacks some. */
  private boolean handInThroughMean(List<PeerId> leaving) {
    if (!Collections.disjoint(leaving, aheadOfMean)) {
      return true;
    }
    if (!leaving.isEmpty()) {
      releaseToMean(leaving);
    }
    return false;
  }

  /** Lets workers go whose rounds are in the last mean, from which the others then go on. */
  private void releaseToMean(List<PeerId> leaving) {
    leaving.forEach(workers::release);
    leaving.forEach(members::remove);
    goBack();
  }

  private void releaseRelieved(double at) {
    if (handOver == HandOver.TO_NEIGHBOUR) {
      for (PeerId worker : holders.relieved()) {
        workers.release(worker);
        left(worker, true, at);
      }
    }
  }

  private void goBack() {
    List<PeerId> others = List.copyOf(members);
    restore();
    workers.goBack(inMean, others);
  }

  /**
   * Says that all holders are about to go, one after another. The run then goes on from its last
   * mean, so their rounds need not be withdrawn if that mean has them.
   */
  public void allGo() {
    allGo = true;
  }

  public List<PeerId> leaving() {
    return holders.leaving();
  }

  /** A worker is gone. */
  void left(PeerId worker, boolean orderly, double at) {
    if (!members.remove(worker)) {
      return;
    }
    if (!orderly && handOver == HandOver.THROUGH_MEAN && !isNewcomer(worker)) {
      lost.add(worker);
    }
    holders.remove(worker);
    if (!hasHolder()) {
      goBack();
      return;
    }
    List<Counted> gone = allGo && inMean.rounds() == rounds ? List.of() : holders.takeLost();
    gone.stream()
        .filter(round -> round.samples().steps() > 0)
        .collect(Collectors.groupingBy(round -> round.by().id, TreeMap::new, Collectors.toList()))
        .forEach(this::withdraw);
    ahead.ifPresent(a -> a.left(worker, at));
  }

  private void withdraw(PeerId author, List<Counted> gone) {
    gone.forEach(round -> coordinator.withdraw(round.shard(), round.samples()));
    gone.forEach(round -> workers.entered(new LedgerEntry.Withdrawn(round.entry())));
    long theirTokens = sum(gone, Counted::tokens);
    tokens -= theirTokens;
    workers.decided(
        new Decision.Withdrawn(
            author,
            0,
            gone.getFirst().sequence(),
            gone.getLast().sequence(),
            (int) sum(gone, round -> round.samples().steps()),
            theirTokens,
            (double) sum(gone, round -> round.samples().count()) / coordinator.batch()));
  }

  private static long sum(List<Counted> rounds, ToLongFunction<Counted> part) {
    return rounds.stream().mapToLong(part).sum();
  }

  /** Begins a mean: the workers are asked for their models, and go on training. */
  public void beginMean() {
    meanwhile = new ArrayList<>();
    holders.beginMean();
    secured = holders.allLeave();
  }

  /**
   * The mean is complete; returns the work that is in it.
   *
   * @param averaged for each model in it, the last round that its worker had reported; empty if the
   *     former mean stays
   */
  public PeerProgress endMean(Map<PeerId, Long> averaged) {
    List<PeerId> later =
        Objects.requireNonNull(meanwhile).stream()
            .filter(round -> round.round() > averaged.getOrDefault(round.worker(), 0L))
            .map(Decision.Mixed::worker)
            .toList();
    meanwhile = null;
    if (!averaged.isEmpty()) {
      aheadOfMean.removeAll(averaged.keySet());
      aheadOfMean.addAll(later);
      List<Counted> missing = holders.missingFrom(averaged);
      inMean =
          new PeerProgress(
              rounds - later.size(),
              coordinator.stepsDone() - sum(missing, round -> round.samples().steps()),
              tokens - sum(missing, Counted::tokens),
              coordinator.samplesDone() - sum(missing, round -> round.samples().count()),
              ahead.map(a -> a.open(missing)).orElse(List.of()),
              Set.copyOf(lost),
              ahead.map(RoundsAhead::irregular).orElse(0L));
      workers.entered(
          new LedgerEntry.Mean(inMean.rounds(), missing.stream().map(Counted::entry).toList()));
    }
    return inMean;
  }

  public PeerProgress inMean() {
    return inMean;
  }

  public void assignToIdle(double at) {
    ahead.ifPresent(a -> a.assignToIdle(at));
  }

  /** Repeats assignments and reassigns overdue rounds. Call it every few seconds. */
  public void tick(double at) {
    ahead.ifPresent(a -> a.tick(at));
  }
}
