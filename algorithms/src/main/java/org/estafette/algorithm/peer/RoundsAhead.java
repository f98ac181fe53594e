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
import java.util.stream.Stream;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.coordinator.Members;
import org.estafette.algorithm.coordinator.RunCoordinator;
import org.estafette.algorithm.ledger.Choice;
import org.estafette.algorithm.ledger.SampleLedger;
import org.estafette.algorithm.ledger.Samples;
import org.estafette.algorithm.scheduler.Work;
import org.estafette.algorithm.server.OpenSamples;
import org.estafette.algorithm.server.OpenSteps;
import org.jspecify.annotations.Nullable;

/**
 * Assigns each peer a few rounds of the shared data in advance, so that it need not wait for the
 * {@link RunCoordinator}.
 *
 * <p>While the configured workers are all there and take the same rounds, each gets the shard with
 * its number, so the run does not depend on who reports first. Otherwise each gets the earliest
 * steps that are left.
 */
final class RoundsAhead {
  /** The rounds that one worker has been assigned. */
  private static final class Holdings {
    final KnownPeer worker;
    final List<AssignedRound> rounds = new ArrayList<>();

    /** Rounds that were reassigned because this worker was overdue. */
    final List<AssignedRound> overdue = new ArrayList<>();

    /** Batches per second; 0 before its first round. */
    double speed;

    double since;

    /** Its rounds that were overdue or unusable. */
    int failures;

    Holdings(KnownPeer worker) {
      this.worker = worker;
    }
  }

  private final PeerPlan plan;
  private final RunCoordinator coordinator;
  private final Members members;
  private final SampleLedger ledger;
  private final PeerLedger.Workers workers;
  private final Map<PeerId, Holdings> holdings = new TreeMap<>();

  private boolean ownShards;
  private double speeds;
  private double longestRound;
  private long irregular;
  private long roundsAssigned;

  RoundsAhead(PeerPlan plan, RunCoordinator coordinator, PeerLedger.Workers workers) {
    this.plan = plan;
    this.coordinator = coordinator;
    this.members = coordinator.members();
    this.ledger = coordinator.ledger();
    this.workers = workers;
    this.ownShards = plan.pace() != PeerPlan.Pace.ASYNCHRONOUS;
  }

  /** These workers have joined together. */
  void joined(List<KnownPeer> joined, double at) {
    joined.forEach(worker -> holdings.put(worker.id, new Holdings(worker)));
    ownShards &=
        holdings.size() == ledger.shards()
            && joined.stream().allMatch(worker -> worker.id.slot() < ledger.shards());
    joined.forEach(worker -> assign(Objects.requireNonNull(holdings.get(worker.id)), at));
  }

  /** The worker takes no more steps, so others get its rounds. */
  void left(PeerId worker, double at) {
    Holdings held = holdings.remove(worker);
    if (held != null) {
      ownShards = false;
      speeds -= held.speed;
      takeBack(held);
    }
    assignToIdle(at);
  }

  private boolean takesExtraSteps(Holdings held) {
    return members.takesExtraSteps(held.worker.id);
  }

  /** Takes a reported round off its worker; null if the report is a repetition, or too late. */
  @Nullable AssignedRound finished(PeerId worker, long number, RoundReport report, double at) {
    Holdings held = holdings.get(worker);
    if (held == null) {
      return null;
    }
    AssignedRound round =
        held.rounds.stream().filter(r -> r.number() == number).findAny().orElse(null);
    if (round == null || report.steps() < 1 || report.steps() > round.steps()) {
      irregular += held.overdue.removeIf(r -> r.number() == number) ? report.steps() : 0;
      return null;
    }
    held.rounds.remove(round);
    held.since = at;
    if (report.seconds() > 0 && Double.isFinite(report.seconds())) {
      longestRound = Math.max(report.seconds(), longestRound);
      speeds -= held.speed;
      held.speed = round.share() / report.secondsPerStep();
      speeds += held.speed;
    }
    return round;
  }

  /** Tops up the worker's assignments after one of its rounds was counted. */
  void counted(PeerId worker, double at) {
    Holdings held = Objects.requireNonNull(holdings.get(worker));
    assign(held, at);
    // A round of extra steps returns its samples, and any other round may let a worker with extra
    // steps go on, so idle workers may get work now.
    idle().stream()
        .filter(waiting -> takesExtraSteps(held) || takesExtraSteps(waiting))
        .forEach(waiting -> assign(waiting, at));
  }

  /** Tops up the assignments after an unusable update. Idle workers get its samples first. */
  void failed(PeerId worker, double at) {
    Holdings held = Objects.requireNonNull(holdings.get(worker));
    held.failures++;
    ownShards = false;
    assignToIdle(at);
    assign(held, at);
  }

  private void assign(Holdings held, double at) {
    PeerId worker = held.worker.id;
    held.since = held.rounds.isEmpty() ? at : held.since;
    if (nobodyCanTakeTheRest(worker)) {
      int shard = ledger.earliest(new Choice(coordinator.totalSamples(), false, false));
      if (shard >= 0) {
        workers.entered(new LedgerEntry.Repeated(shard, ledger.next(shard) / ledger.batch()));
        coordinator.completeBatch(shard);
      }
    }
    ownShards =
        ownShards
            && holdings.values().stream()
                .allMatch(each -> takesFirstPace(each) && !takesExtraSteps(each));
    Work work = workOf(held);
    boolean ahead = coordinator.isAhead(worker);
    while (!ahead && (held.rounds.isEmpty() || getsAnother(held, work))) {
      long position = taken();
      AssignedRound round = take(worker, ownShards ? worker.slot() : earliest(worker), work);
      if (round == null) {
        break;
      }
      held.rounds.add(ownShards ? round : round.at(position));
    }
    workers.assign(worker, forWorker(held), false);
  }

  /** The rounds as they are sent to their worker. Extra steps are numbered in its own data. */
  private List<AssignedRound> forWorker(Holdings held) {
    if (!takesExtraSteps(held)) {
      return List.copyOf(held.rounds);
    }
    List<AssignedRound> rounds = new ArrayList<>();
    long step = coordinator.nextExtraStep(held.worker.id);
    for (AssignedRound round : held.rounds) {
      rounds.add(round.from(step));
      step += round.steps();
    }
    return rounds;
  }

  /** Consecutive samples for that work, or for less; null if the shard has none left. */
  private @Nullable AssignedRound take(PeerId worker, int shard, Work work) {
    if (shard < 0 || !coordinator.available()) {
      return null;
    }
    long taken = taken();
    Samples samples = coordinator.assign(worker, shard, work, false);
    if (samples == null) {
      return null;
    }
    int batch = ledger.batch();
    long position = ledger.inOrder() ? samples.first() / batch * ledger.shards() : taken;
    double share = samples.work(batch).share();
    return new AssignedRound(
        ++roundsAssigned, shard, samples.step(batch), samples.steps(), position, share);
  }

  private void takeBack(Holdings held) {
    held.rounds.forEach(
        round -> coordinator.takeBack(round.shard(), round.samples(ledger.batch()), false));
  }

  private int earliest(PeerId worker) {
    return ledger.earliest(coordinator.choice(worker, false));
  }

  /** The whole batches that are done or assigned. */
  private long taken() {
    return coordinator.assignedSamples() / ledger.batch();
  }

  /** The unassigned batches, of which the last may be partial. */
  private long batchesLeft() {
    return Math.max(0, coordinator.total() - taken());
  }

  /** Whether only partial batches are left, and no worker can train on them. */
  private boolean nobodyCanTakeTheRest(PeerId worker) {
    return holdings.values().stream()
            .allMatch(held -> held.rounds.isEmpty() && !members.divides(held.worker.id))
        && earliest(worker) < 0;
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

  /**
   * Workers whose rounds have failed come last, or two of them could pass a round back and forth.
   */
  private List<Holdings> idle() {
    return holdings.values().stream()
        .filter(held -> held.rounds.isEmpty())
        .sorted(Comparator.comparingInt(held -> held.failures))
        .toList();
  }

  void assignToIdle(double at) {
    idle().forEach(held -> assign(held, at));
  }

  /**
   * Resends assignments, which may have been lost, and gives a stuck worker's rounds to idle ones.
   */
  void tick(double at) {
    List<Holdings> idle = idle();
    double limit = 2 * plan.timeout() + OVERDUE_ROUNDS * longestRound;
    holdings.forEach((worker, held) -> {
      if (!idle.isEmpty()
          && longestRound > 0
          && !held.rounds.isEmpty()
          && at - held.since > limit) {
        ownShards = false;
        takeBack(held);
        held.overdue.addAll(held.rounds);
        held.failures += held.rounds.size();
        held.rounds.clear();
      }
      workers.assign(worker, forWorker(held), true);
    });
    if (batchesLeft() > 0) {
      idle.forEach(held -> assign(held, at));
    }
  }

  long irregular() {
    return irregular;
  }

  /** See {@link SampleLedger#missing}; the rounds that workers hold are not done either. */
  List<OpenSteps> open(List<ModelHolders.Counted> undone) {
    int batch = ledger.batch();
    List<AssignedRound> held = holdings.values().stream().flatMap(h -> h.rounds.stream()).toList();
    return OpenSamples.of(
        ledger.missing(shard ->
            Stream.concat(
                    undone.stream()
                        .filter(r -> r.shard() == shard)
                        .map(ModelHolders.Counted::samples),
                    held.stream().filter(r -> r.shard() == shard).map(r -> r.samples(batch)))
                .toList()),
        batch);
  }

  /** Forgets all workers, after the coordinator has been restored. */
  void restore(PeerProgress progress) {
    holdings.clear();
    speeds = 0;
    irregular = progress.irregularSteps();
    ownShards &= progress.open().isEmpty() && progress.samples() % ledger.batch() == 0;
    coordinator.open(ledger.loop());
  }
}
