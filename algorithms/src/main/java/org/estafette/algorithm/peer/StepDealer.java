package org.estafette.algorithm.peer;

import static org.estafette.algorithm.scheduler.Constants.FEWEST_ROUNDS;
import static org.estafette.algorithm.scheduler.Constants.MOST_ROUNDS_AHEAD;
import static org.estafette.algorithm.scheduler.Constants.OVERDUE_ROUNDS;
import static org.estafette.algorithm.scheduler.Constants.SECONDS_AHEAD;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.ledger.Choice;
import org.estafette.algorithm.ledger.ExtraSteps;
import org.estafette.algorithm.ledger.Loop;
import org.estafette.algorithm.ledger.SampleLedger;
import org.estafette.algorithm.ledger.Samples;
import org.estafette.algorithm.scheduler.Work;
import org.estafette.algorithm.server.OpenSamples;
import org.estafette.algorithm.server.OpenSteps;
import org.jspecify.annotations.Nullable;

/**
 * Deals each sample of the shared data once to the workers without a server, a few rounds ahead, so
 * that they need not wait for the coordinator.
 *
 * <p>While the configured workers are all there and take the same rounds, each gets the shard with
 * its number, so the run does not depend on who reports first. Otherwise each gets the earliest
 * steps that are left.
 */
final class StepDealer {
  /** The rounds that one worker has been dealt. */
  private static final class Holdings {
    final KnownPeer worker;
    final List<DealtRound> rounds = new ArrayList<>();

    /** Rounds that others have got because it was overdue. */
    final List<DealtRound> overdue = new ArrayList<>();

    /** Batches per second; 0 before its first round. */
    double speed;

    double since;

    Holdings(KnownPeer worker) {
      this.worker = worker;
    }
  }

  private final PeerPlan plan;
  private final SampleLedger ledger;
  private final PeerLedger.Workers workers;
  private final Map<PeerId, Holdings> holdings = new TreeMap<>();
  private final ExtraSteps extra;
  private boolean extraSteps;
  private boolean ownShards;
  private double speeds;
  private double longestRound;
  private long irregular;
  private long roundsDealt;

  /** The whole batches of the run. */
  private long budget;

  /** The samples of the rounds that count. */
  private long done;

  StepDealer(PeerPlan plan, SampleLedger ledger, long budget, PeerLedger.Workers workers) {
    this.plan = plan;
    this.ledger = ledger;
    this.extra = new ExtraSteps(ledger.batch());
    this.budget = budget;
    this.workers = workers;
    this.ownShards = plan.pace() != PeerPlan.Pace.ASYNCHRONOUS;
  }

  /** These workers have joined together. */
  void joined(List<KnownPeer> joined, double at) {
    joined.forEach(worker -> holdings.put(worker.id, new Holdings(worker)));
    ownShards &=
        holdings.size() == ledger.shards()
            && joined.stream().allMatch(worker -> worker.id.slot() < ledger.shards());
    joined.forEach(worker -> deal(Objects.requireNonNull(holdings.get(worker.id)), at));
  }

  /** The worker takes no more steps, so others get its rounds. */
  void left(PeerId worker, double at) {
    Holdings held = holdings.remove(worker);
    if (held != null) {
      ownShards = false;
      speeds -= held.speed;
      held.rounds.forEach(round -> giveBack(round, 0));
      dealToIdle(at);
    }
  }

  /** See {@link PeerLedger#extraSteps}. */
  void extraSteps(boolean on) {
    extraSteps = on;
  }

  private boolean takesExtraSteps(Holdings held) {
    return extraSteps && held.worker.abilities.ownData();
  }

  /**
   * The run's steps that a report completes, which are none for extra steps. Null if the report is
   * a repetition, or comes too late.
   */
  @Nullable List<DealtRound> finished(PeerId worker, long number, RoundReport report, double at) {
    Holdings held = holdings.get(worker);
    if (held == null) {
      return null;
    }
    DealtRound round =
        held.rounds.stream().filter(r -> r.number() == number).findAny().orElse(null);
    if (round == null || report.steps() < 1 || report.steps() > round.steps()) {
      irregular += held.overdue.removeIf(r -> r.number() == number) ? report.steps() : 0;
      return null;
    }
    held.rounds.remove(round);
    held.since = at;
    giveBack(round, takesExtraSteps(held) ? 0 : report.steps());
    if (report.seconds() > 0 && Double.isFinite(report.seconds())) {
      longestRound = Math.max(report.seconds(), longestRound);
      speeds -= held.speed;
      held.speed = round.share() / report.secondsPerStep();
      speeds += held.speed;
    }
    if (takesExtraSteps(held)) {
      extra.add(worker.slot(), done, report.steps());
      deal(held, at);
      dealToIdle(at);
      return List.of();
    }
    done += round.first(report.steps()).samples(ledger.batch()).count();
    deal(held, at);
    idle().stream().filter(this::takesExtraSteps).forEach(waiting -> deal(waiting, at));
    return List.of(round.first(report.steps()));
  }

  private void deal(Holdings held, double at) {
    PeerId worker = held.worker.id;
    held.since = held.rounds.isEmpty() ? at : held.since;
    boolean divides = held.worker.divides();
    if (!divides && nobodyCanTakeTheRest()) {
      int shard = earliest(true);
      done -= shard < 0 ? 0 : ledger.completeBatch(shard);
    }
    ownShards =
        ownShards
            && holdings.values().stream()
                .allMatch(each -> takesFirstPace(each) && !takesExtraSteps(each));
    Work work = workOf(held);
    boolean ahead = takesExtraSteps(held) && extra.isAhead(worker.slot(), done);
    while (!ahead && (held.rounds.isEmpty() || getsAnother(held, work))) {
      long position = taken();
      DealtRound round =
          take(worker.slot(), ownShards ? worker.slot() : earliest(divides), work, divides);
      if (round == null) {
        break;
      }
      held.rounds.add(ownShards ? round : round.at(position));
    }
    workers.deal(worker, forWorker(held), false);
  }

  /** The rounds as their worker is told of them. Extra steps have their own place in its data. */
  private List<DealtRound> forWorker(Holdings held) {
    if (!takesExtraSteps(held)) {
      return List.copyOf(held.rounds);
    }
    List<DealtRound> rounds = new ArrayList<>();
    long step = extra.next(held.worker.id.slot(), done);
    for (DealtRound round : held.rounds) {
      rounds.add(round.from(step));
      step += round.steps();
    }
    return rounds;
  }

  /** Consecutive samples for that work, or for less; null if the shard has none left. */
  private @Nullable DealtRound take(int slot, int shard, Work work, boolean divides) {
    if (shard < 0 || batchesLeft() == 0) {
      return null;
    }
    long taken = taken();
    Work most = work.withSteps((int) Math.min(work.steps(), batchesLeft() / work.share()));
    Samples samples = ledger.take(slot, shard, most, choice(divides));
    if (samples == null) {
      return null;
    }
    int batch = ledger.batch();
    long position = ledger.inOrder() ? samples.first() / batch * ledger.shards() : taken;
    double share = samples.work(batch).share();
    return new DealtRound(
        ++roundsDealt, shard, samples.step(batch), samples.steps(), position, share);
  }

  /** Takes back a round, except for so many first steps. */
  private void giveBack(DealtRound round, int steps) {
    ledger.giveBack(round.shard(), round.samples(ledger.batch()).after(steps), false);
  }

  private Choice choice(boolean divides) {
    return new Choice(budget * ledger.batch(), !divides, false);
  }

  private int earliest(boolean divides) {
    return ledger.earliest(choice(divides));
  }

  /** The whole batches that have been taken. */
  private long taken() {
    return ledger.taken() / ledger.batch();
  }

  /** The last of them may be a part. */
  private long batchesLeft() {
    return Math.max(0, Math.min(budget, ledger.loop().end()) - taken());
  }

  /** Whether at most parts of batches are left, and nobody who could train on them. */
  private boolean nobodyCanTakeTheRest() {
    return holdings.values().stream()
            .allMatch(held -> held.rounds.isEmpty() && !held.worker.divides())
        && earliest(false) < 0;
  }

  private boolean takesFirstPace(Holdings held) {
    RoundPace pace = held.worker.pace;
    return pace == null || (pace.steps() == plan.steps() && pace.share() == 1);
  }

  private Work workOf(Holdings held) {
    RoundPace pace = held.worker.pace;
    if (pace == null || plan.pace() == PeerPlan.Pace.ASYNCHRONOUS) {
      return Work.whole(plan.steps());
    }
    double own = (taken() + batchesLeft()) * held.speed / speeds / pace.share();
    // Before a worker's first round, its share of the run is not known.
    int most = held.speed > 0 ? (int) (own / FEWEST_ROUNDS) : pace.steps();
    return new Work(Math.min(pace.steps(), Math.max(plan.steps(), most)), pace.share());
  }

  /** Towards the end, a slow worker must not hold steps that the others would take sooner. */
  private boolean getsAnother(Holdings held, Work work) {
    int ahead = held.rounds.size() - 1;
    return ahead < MOST_ROUNDS_AHEAD
        && ahead * work.batches() < SECONDS_AHEAD * held.speed
        && (ownShards || batchesLeft() * held.speed >= (ahead + 2.0) * work.batches() * speeds);
  }

  /** Those that have been overdue come last, or two of them could pass a round back and forth. */
  private List<Holdings> idle() {
    return holdings.values().stream()
        .filter(held -> held.rounds.isEmpty())
        .sorted(Comparator.comparingInt(held -> held.overdue.size()))
        .toList();
  }

  private void dealToIdle(double at) {
    idle().forEach(held -> deal(held, at));
  }

  /** Repeats what may have been lost, and gives the rounds of a stuck worker to idle ones. */
  void tick(double at) {
    List<Holdings> idle = idle();
    double limit = 2 * plan.timeout() + OVERDUE_ROUNDS * longestRound;
    holdings.forEach((worker, held) -> {
      if (!idle.isEmpty()
          && longestRound > 0
          && !held.rounds.isEmpty()
          && at - held.since > limit) {
        ownShards = false;
        held.rounds.forEach(round -> giveBack(round, 0));
        held.overdue.addAll(held.rounds);
        held.rounds.clear();
      }
      workers.deal(worker, forWorker(held), true);
    });
    if (batchesLeft() > 0) {
      idle.forEach(held -> deal(held, at));
    }
  }

  void budget(long batches, double at) {
    budget = batches;
    dealToIdle(at);
  }

  /** See {@link SampleLedger#open}. */
  void open(Loop loop, double at) {
    done += ledger.open(loop);
    dealToIdle(at);
  }

  /** The samples that count, without those of these rounds. */
  long samplesDone(List<DealtRound> undone) {
    return done - undone.stream().mapToLong(round -> round.samples(ledger.batch()).count()).sum();
  }

  /** The same in whole batches, with all rounds. */
  long batchesDone() {
    return done / ledger.batch();
  }

  /** Steps that were taken twice. */
  long irregular() {
    return irregular;
  }

  /** See {@link SampleLedger#missing}; the rounds that workers hold are not done either. */
  List<OpenSteps> open(List<DealtRound> undone) {
    List<DealtRound> all = new ArrayList<>(undone);
    holdings.values().forEach(held -> all.addAll(held.rounds));
    int batch = ledger.batch();
    return OpenSamples.of(
        ledger.missing(shard ->
            all.stream().filter(r -> r.shard() == shard).map(r -> r.samples(batch)).toList()),
        batch);
  }

  /** Begins anew, without workers. */
  void restore(PeerProgress progress) {
    holdings.clear();
    done = progress.samples();
    speeds = 0;
    irregular = progress.irregularSteps();
    ownShards &= progress.open().isEmpty() && done % ledger.batch() == 0;
    ledger.restore(done, OpenSamples.ranges(progress.open(), ledger.batch()));
    done += ledger.open(ledger.loop());
  }
}
