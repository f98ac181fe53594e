package org.estafette.algorithm.peer;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.ledger.Loop;
import org.estafette.algorithm.ledger.SampleLedger;
import org.jspecify.annotations.Nullable;

/**
 * The coordinator's account of a run without a server. It sees to it that the rounds that are
 * counted are in the mean of the workers' models, and that each shared sample is taken once.
 *
 * <p>A worker may leave once a worker who stays has averaged its last model. If nobody stays, the
 * coordinator takes the mean first. When the last holder of the model is gone, the run goes back to
 * the last mean, and so do its counts.
 */
public final class PeerLedger {
  /** Takes the ledger's messages to the workers, and must not call it back. */
  public interface Workers {
    /** See {@link CoordinatedPeer#deal}. */
    void deal(PeerId worker, List<DealtRound> rounds, boolean reminder);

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
    /** With one of its usual messages. */
    TO_NEIGHBOUR,
    /** They start anew from the mean of all. */
    THROUGH_MEAN
  }

  private record Counted(Decision.Mixed round, List<DealtRound> dealt, long steps, long tokens) {}

  private final HandOver handOver;
  private final Workers workers;
  private final Set<PeerId> members = new TreeSet<>();
  private final ModelHolders holders = new ModelHolders();
  private final Optional<StepDealer> dealer;
  private long rounds;
  private long steps;
  private long tokens;
  private PeerProgress inMean;

  /**
   * Workers who have finished a round, or asked to leave, since they gave their model for a mean.
   */
  private final Set<PeerId> aheadOfMean = new TreeSet<>();

  /** Whether a mean was taken since the last worker said that it is leaving. */
  private boolean secured;

  /** The rounds since a mean was begun; null if none is being taken. */
  private @Nullable List<Counted> meanwhile;

  private PeerLedger(
      PeerProgress start, Optional<StepDealer> dealer, HandOver handOver, Workers workers) {
    this.handOver = handOver;
    this.workers = workers;
    this.dealer = dealer;
    this.inMean = start;
    restore();
  }

  /** For workers who each go through a shard of their own. */
  public static PeerLedger ofOwnShards(PeerProgress start, HandOver handOver, Workers workers) {
    return new PeerLedger(start, Optional.empty(), handOver, workers);
  }

  /** For workers who share {@code budget} batches of these samples. */
  public static PeerLedger ofSharedData(
      PeerProgress start,
      PeerPlan plan,
      SampleLedger samples,
      long budget,
      HandOver handOver,
      Workers workers) {
    StepDealer dealer = new StepDealer(plan, samples, budget, workers);
    return new PeerLedger(start, Optional.of(dealer), handOver, workers);
  }

  private void restore() {
    rounds = inMean.rounds();
    steps = inMean.steps();
    tokens = inMean.tokens();
    meanwhile = null;
    members.clear();
    holders.restore(inMean);
    dealer.ifPresent(d -> d.restore(inMean));
  }

  /** See {@link PeerMembership#enter}. */
  void joined(List<KnownPeer> joined, Predicate<PeerId> hasModel, double at) {
    joined.forEach(m -> members.add(m.id));
    joined.stream().map(m -> m.id).filter(hasModel).forEach(holders::add);
    dealer.ifPresent(d -> d.joined(joined, at));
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

  /** The number of workers that it {@link #has}. */
  int size() {
    return members.size();
  }

  /** Whether a new worker can fetch the model from a neighbour. */
  public boolean hasHolder() {
    return !holders.all().isEmpty();
  }

  /** The same once these workers have gone. */
  public boolean hasHolderBesides(List<PeerId> going) {
    return !going.containsAll(holders.all());
  }

  /** A worker has finished a round; returns whether it counts. */
  public boolean finished(Decision.Mixed round, RoundReceipt receipt, double at) {
    if (!has(round.worker())) {
      return false;
    }
    RoundReport report = round.report();
    List<DealtRound> dealt = List.of();
    if (dealer.isPresent()) {
      dealt = dealer.get().finished(round.worker(), receipt.dealt(), report, at);
      if (dealt == null) {
        return false;
      }
    }
    boolean extra = dealer.isPresent() && dealt.isEmpty();
    Counted counted =
        new Counted(round, dealt, extra ? 0 : report.steps(), extra ? 0 : report.tokens());
    aheadOfMean.add(round.worker());
    rounds++;
    steps += counted.steps();
    tokens += counted.tokens();
    if (meanwhile != null) {
      meanwhile.add(counted);
    }
    holders.finished(round, receipt);
    releaseRelieved(at);
    return true;
  }

  /**
   * A worker that has the model wants to leave.
   *
   * @param idle whether it has reported its last round, or is not to finish it
   * @param sequence its messages with a higher number hold all that it has learned
   */
  public void leaving(PeerId worker, boolean idle, long sequence, double at) {
    if (!has(worker)) {
      workers.release(worker);
      return;
    }
    secured &= holders.allLeave();
    aheadOfMean.add(worker);
    holders.leaving(worker, idle, sequence);
    if (idle) {
      dealer.ifPresent(d -> d.left(worker, at));
    }
    releaseRelieved(at);
  }

  /**
   * Lets those go who need not wait any longer; returns whether the others wait for a mean. Call it
   * after each change, unless a mean is being taken.
   *
   * @param paused whether no round will end, so that there is no use in waiting for one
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
      return !current && !secured; // Their rounds may take longer than they can stay.
    }
    if (current) {
      release(holders.leaving(), at);
    }
    return !current;
  }

  /** Returns whether the last mean lacks rounds of these workers. */
  private boolean handInThroughMean(List<PeerId> leaving) {
    if (!Collections.disjoint(leaving, aheadOfMean)) {
      return true;
    }
    if (!leaving.isEmpty()) {
      leaving.forEach(workers::release);
      leaving.forEach(members::remove);
      goBack();
    }
    return false;
  }

  private void releaseRelieved(double at) {
    if (handOver == HandOver.TO_NEIGHBOUR) {
      release(holders.relieved(), at);
    }
  }

  private void goBack() {
    List<PeerId> others = List.copyOf(members);
    restore();
    workers.goBack(inMean, others);
  }

  private void release(List<PeerId> leaving, double at) {
    for (PeerId worker : leaving) {
      workers.release(worker);
      left(worker, true, at);
    }
  }

  /** The workers who wait to be released. */
  public List<PeerId> leaving() {
    return holders.leaving();
  }

  /** A worker is gone. */
  void left(PeerId worker, boolean orderly, double at) {
    if (!members.remove(worker)) {
      return;
    }
    holders.remove(worker, orderly);
    dealer.ifPresent(d -> d.left(worker, at));
    if (!hasHolder()) {
      goBack();
    }
  }

  /** The workers are being asked for their models, and go on training. */
  public void beginMean() {
    meanwhile = new ArrayList<>();
    secured = holders.allLeave();
  }

  /**
   * The mean is complete; returns the work that is in it.
   *
   * @param averaged for each model in it, the last round that its worker had reported; empty if the
   *     former mean stays
   */
  public PeerProgress endMean(Map<PeerId, Long> averaged) {
    List<Counted> later =
        Objects.requireNonNull(meanwhile).stream()
            .filter(c -> c.round().round() > averaged.getOrDefault(c.round().worker(), 0L))
            .toList();
    meanwhile = null;
    if (!averaged.isEmpty()) {
      aheadOfMean.removeAll(averaged.keySet());
      later.forEach(c -> aheadOfMean.add(c.round().worker()));
      List<DealtRound> undone = later.stream().flatMap(c -> c.dealt().stream()).toList();
      inMean =
          new PeerProgress(
              rounds - later.size(),
              steps - later.stream().mapToLong(Counted::steps).sum(),
              tokens - later.stream().mapToLong(Counted::tokens).sum(),
              dealer.map(d -> d.samplesDone(undone)).orElse(0L),
              dealer.map(d -> d.open(undone)).orElse(List.of()),
              holders.missingFrom(averaged.keySet()),
              dealer.map(StepDealer::irregular).orElse(0L));
    }
    return inMean;
  }

  /** The work that is in the last mean. */
  public PeerProgress inMean() {
    return inMean;
  }

  /** The whole batches that count, if they are dealt. */
  public OptionalLong batchesDone() {
    return dealer.map(d -> OptionalLong.of(d.batchesDone())).orElse(OptionalLong.empty());
  }

  /** The samples that count; 0 unless they are dealt. */
  public long samplesDone() {
    return dealer.map(d -> d.samplesDone(List.of())).orElse(0L);
  }

  /** Deals the steps of that loop of the scripts from now on. */
  public void open(Loop loop, double at) {
    dealer.ifPresent(d -> d.open(loop, at));
  }

  /** Says whether steps on a worker's own data are extra, or count towards the run's length. */
  void extraSteps(boolean extra) {
    dealer.ifPresent(d -> d.extraSteps(extra));
  }

  /** The run has another length, in steps. */
  public void budget(long budget, double at) {
    dealer.ifPresent(d -> d.budget(budget, at));
  }

  /** Call it every few seconds. */
  public void tick(double at) {
    dealer.ifPresent(d -> d.tick(at));
  }
}
