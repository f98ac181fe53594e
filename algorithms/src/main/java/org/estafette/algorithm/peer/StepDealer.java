package org.estafette.algorithm.peer;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.scheduler.Loop;
import org.estafette.algorithm.scheduler.Work;
import org.estafette.algorithm.server.OpenSteps;

/**
 * Deals each sample of the shared data once to the workers without a server, a few rounds ahead, so
 * that they need not wait for the coordinator.
 *
 * <p>While the configured workers are all there and take the same rounds, each gets the shard with
 * its number, so the run does not depend on who reports first. Otherwise each gets the earliest
 * steps that are left.
 */
final class StepDealer {
  /** Longer than the round trip of a poor link. */
  private static final double SECONDS_AHEAD = 1;

  private static final int MOST_ROUNDS_AHEAD = 16;

  /** However slow the link, workers must merge a few times. */
  private static final int FEWEST_ROUNDS = 8;

  /** A worker is overdue after two timeouts and so many of the longest rounds. */
  private static final int OVERDUE_ROUNDS = 10;

  /** The rounds that one worker has been dealt. */
  private static final class Holdings {
    final PeerMember worker;
    final List<DealtRound> rounds = new ArrayList<>();

    /** Rounds that others have got because it was overdue. */
    final List<DealtRound> overdue = new ArrayList<>();

    /** Batches per second; 0 before its first round. */
    double speed;

    double since;

    Holdings(PeerMember worker) {
      this.worker = worker;
    }
  }

  private final PeerPlan plan;
  private final ShardedSteps steps;
  private final PeerLedger.Workers workers;
  private final Map<PeerId, Holdings> holdings = new TreeMap<>();
  private boolean ownShards;
  private double speeds;
  private double longestRound;
  private long irregular;

  /** The samples of the rounds that count. */
  private long done;

  StepDealer(PeerPlan plan, ShardedSteps steps, PeerLedger.Workers workers) {
    this.plan = plan;
    this.steps = steps;
    this.workers = workers;
    this.ownShards = plan.pace() != PeerPlan.Pace.ASYNCHRONOUS;
  }

  /** These workers have joined together. */
  void joined(List<PeerMember> joined, double at) {
    joined.forEach(worker -> holdings.put(worker.id, new Holdings(worker)));
    ownShards &=
        holdings.size() == steps.shards()
            && joined.stream().allMatch(worker -> worker.id.slot() < steps.shards());
    joined.forEach(worker -> deal(Objects.requireNonNull(holdings.get(worker.id)), at));
  }

  /** The worker takes no more steps, so others get its rounds. */
  void left(PeerId worker, double at) {
    Holdings held = holdings.remove(worker);
    if (held != null) {
      ownShards = false;
      speeds -= held.speed;
      held.rounds.forEach(round -> steps.giveBack(round, 0));
      dealToIdle(at);
    }
  }

  /** The steps that a report completes; none if it is a repetition, or comes too late. */
  List<DealtRound> finished(PeerId worker, long number, RoundReport report, double at) {
    Holdings held = holdings.get(worker);
    if (held == null) {
      return List.of();
    }
    DealtRound round =
        held.rounds.stream().filter(r -> r.number() == number).findAny().orElse(null);
    if (round == null || report.steps() < 1 || report.steps() > round.steps()) {
      irregular += held.overdue.removeIf(r -> r.number() == number) ? report.steps() : 0;
      return List.of();
    }
    held.rounds.remove(round);
    held.since = at;
    steps.giveBack(round, report.steps());
    if (report.seconds() > 0 && Double.isFinite(report.seconds())) {
      longestRound = Math.max(report.seconds(), longestRound);
      speeds -= held.speed;
      held.speed = round.share() / report.secondsPerStep();
      speeds += held.speed;
    }
    done += round.first(report.steps()).samples(steps.batch()).count();
    deal(held, at);
    return List.of(round.first(report.steps()));
  }

  /** The steps in whose place a worker of an earlier release has taken some of its own choice. */
  List<DealtRound> replaced(PeerId worker, int count) {
    ownShards = false;
    irregular += count;
    List<DealtRound> rounds = new ArrayList<>();
    for (int left = count; left > 0; left -= rounds.getLast().steps()) {
      DealtRound round =
          steps.take(worker.slot(), worker.slot() % steps.shards(), Work.whole(left), false);
      round =
          round != null
              ? round
              : steps.take(worker.slot(), steps.earliest(false), Work.whole(left), false);
      if (round == null) {
        break;
      }
      rounds.add(round);
      done += round.samples(steps.batch()).count();
    }
    return rounds;
  }

  private void deal(Holdings held, double at) {
    PeerId worker = held.worker.id;
    held.since = held.rounds.isEmpty() ? at : held.since;
    boolean divides = held.worker.divides();
    if (!divides && nobodyCanTakeTheRest()) {
      done -= steps.completeBatch();
    }
    ownShards = ownShards && holdings.values().stream().allMatch(this::takesFirstPace);
    Work work = workOf(held);
    while (held.rounds.isEmpty() || getsAnother(held, work)) {
      long position = steps.taken();
      DealtRound round =
          steps.take(
              worker.slot(), ownShards ? worker.slot() : steps.earliest(divides), work, divides);
      if (round == null) {
        break;
      }
      held.rounds.add(ownShards ? round : round.at(position));
    }
    workers.deal(worker, List.copyOf(held.rounds), false);
  }

  /** Whether at most parts of batches are left, and nobody who could train on them. */
  private boolean nobodyCanTakeTheRest() {
    return holdings.values().stream()
            .allMatch(held -> held.rounds.isEmpty() && !held.worker.divides())
        && steps.earliest(false) < 0;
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
    double own = (steps.taken() + steps.left()) * held.speed / speeds / pace.share();
    // Before a worker's first round, its share of the run is not known.
    int most = held.speed > 0 ? (int) (own / FEWEST_ROUNDS) : pace.steps();
    return new Work(Math.min(pace.steps(), Math.max(plan.steps(), most)), pace.share());
  }

  /** Towards the end, a slow worker must not hold steps that the others would take sooner. */
  private boolean getsAnother(Holdings held, Work work) {
    int ahead = held.rounds.size() - 1;
    RoundPace pace = held.worker.pace;
    if (ahead == 0 && pace != null && pace.overlaps()) {
      return true; // It trains that round while the present one is exchanged.
    }
    return ahead < MOST_ROUNDS_AHEAD
        && ahead * work.batches() < SECONDS_AHEAD * held.speed
        && (ownShards || steps.left() * held.speed >= (ahead + 2.0) * work.batches() * speeds);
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
        held.rounds.forEach(round -> steps.giveBack(round, 0));
        held.overdue.addAll(held.rounds);
        held.rounds.clear();
      }
      workers.deal(worker, List.copyOf(held.rounds), true);
    });
    if (steps.left() > 0) {
      idle.forEach(held -> deal(held, at));
    }
  }

  void budget(long budget, double at) {
    steps.budget(budget);
    dealToIdle(at);
  }

  /** See {@link ShardedSteps#open(Loop)}. */
  void open(Loop loop, double at) {
    done += steps.open(loop);
    dealToIdle(at);
  }

  /** The samples that count, without those of these rounds. */
  long samplesDone(List<DealtRound> undone) {
    return done - undone.stream().mapToLong(round -> round.samples(steps.batch()).count()).sum();
  }

  /** The same in whole batches, with all rounds. */
  long batchesDone() {
    return done / steps.batch();
  }

  /** Steps that were taken twice, or chosen by a worker itself. */
  long irregular() {
    return irregular;
  }

  /** See {@link ShardedSteps#open(List)}; the rounds that workers hold are not done either. */
  List<OpenSteps> open(List<DealtRound> undone) {
    List<DealtRound> all = new ArrayList<>(undone);
    holdings.values().forEach(held -> all.addAll(held.rounds));
    return steps.open(all);
  }

  /** Begins anew, without workers. */
  void restore(PeerProgress progress) {
    holdings.clear();
    done = progress.samples();
    speeds = 0;
    irregular = progress.irregularSteps();
    ownShards &= progress.open().isEmpty() && done % steps.batch() == 0;
    steps.restore(done, progress.open());
    done += steps.open(steps.loop());
  }
}
