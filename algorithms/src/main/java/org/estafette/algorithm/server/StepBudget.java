package org.estafette.algorithm.server;

import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.estafette.algorithm.Assignment;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.coordinator.RunCoordinator;
import org.estafette.algorithm.ledger.Samples;
import org.estafette.algorithm.pace.BatchSize;
import org.estafette.algorithm.scheduler.Round;
import org.estafette.algorithm.scheduler.Work;
import org.estafette.algorithm.server.Activity.Voided;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.notice.Require;
import org.jspecify.annotations.Nullable;

/**
 * Reports the rounds of a server's workers to the {@link RunCoordinator}. Every round ends here, so
 * that the coordinator's accounts and the worker's state change together. The subclasses say where
 * in the data a round's samples lie.
 */
abstract sealed class StepBudget permits OwnSteps, SharedSteps {
  final RunCoordinator coordinator;
  final KnownWorkers workers;

  /** The samples of a whole step; 1 if the data is only counted in steps. */
  final int batch;

  private final BatchSize batchSize;
  private final Set<KnownWorker> holders = new LinkedHashSet<>();
  private long[] shardProgress;

  StepBudget(ServerPlan plan, RunCoordinator coordinator, KnownWorkers workers) {
    this.workers = workers;
    this.batchSize = plan.batch();
    this.batch = batchSize.samples();
    this.coordinator = coordinator;
    this.shardProgress = new long[plan.shardSizes().length];
  }

  /**
   * How many of the unassigned samples the worker can get.
   *
   * @param standsBack whether it must leave some to trusted workers
   */
  abstract long samplesFor(KnownWorker worker, boolean standsBack);

  /** The most steps that the worker's next round may have. */
  abstract long limitFor(KnownWorker worker);

  /** About where a new round on that shard begins, in whole steps. */
  abstract long nextStep(int shard);

  /** Assigns samples for at most that work. {@link #samplesFor} must have found some. */
  abstract Samples take(KnownWorker worker, int shard, Work work, boolean standsBack);

  /** Where a round on that shard begins if it repeats a late one. */
  abstract long startOfBackup(int shard, Round late);

  /** Where a round begins if it is sent again. */
  abstract long startOfResent(Round round);

  abstract List<OpenSteps> openSteps();

  /** The share of the budget that is done or assigned, from 0 to 1. */
  final double assignedShare() {
    return Math.min(1.0, (double) coordinator.assignedSamples() / coordinator.totalSamples());
  }

  /** Whether all steps are assigned or {@linkplain #keptForOthers kept}, unless the run was cut. */
  final boolean nearsItsEnd() {
    return !coordinator.isCutShort() && coordinator.unassigned() <= keptForOthers(null);
  }

  /**
   * The number of last batches that are reserved for other workers, each of which needs one more
   * round to send the steps that it holds back.
   */
  final long keptForOthers(@Nullable KnownWorker worker) {
    return holders.stream()
        .filter(w -> w != worker && w.heldBack.needsAnotherRound())
        .filter(w -> !w.waiting() && w.overlapped() == null && !w.participation.aside())
        .count();
  }

  /** Whether no steps are left to assign, or a worker is on what may be its last round. */
  final boolean inLastRounds() {
    return !coordinator.available()
        || workers.any(w -> w.heldBack.mayBeLast() && !w.participation.aside());
  }

  /** Whether the whole run is done, and not only a script's loop. */
  final boolean completed() {
    return coordinator.finished() && holders().isEmpty();
  }

  /** Whether a quicker worker may repeat a round that is not overdue yet. */
  boolean racesRounds() {
    return true;
  }

  /** The seconds that an exchange counts for when the length of a worker's own round is chosen. */
  double exchangeCost(double seconds) {
    return seconds;
  }

  /** The steps that are done or assigned on each shard. Callers must not change the array. */
  final long[] shardProgress() {
    return shardProgress;
  }

  /** Whether the worker can train on the samples of another's round. */
  final boolean canRepeat(KnownWorker worker, Round round) {
    return !workers.members.takesExtraSteps(worker.id())
        && (workers.divides(worker) || samplesOf(round).areWholeBatches(batch));
  }

  /** Points a round of extra steps, which the budget does not count, into the worker's own data. */
  final Assignment forWorker(KnownWorker worker, Assignment round) {
    return workers.members.takesExtraSteps(worker.id())
        ? round.from(coordinator.nextExtraStep(worker.id()))
        : round;
  }

  /** Reserves the samples of a new round with that work, or with less if no more are left. */
  final Samples reserve(KnownWorker worker, int shard, Work work, boolean standsBack) {
    Samples taken = take(worker, shard, work, standsBack);
    shardProgress[shard] += taken.steps();
    return taken;
  }

  /** Counts the samples of a late round twice, until one of its workers has pushed or lost it. */
  final void reserveBackup(TrainOrder order) {
    coordinator.hold(samplesOf(order));
    shardProgress[order.shard()] += order.steps();
  }

  /**
   * Ends the worker's round with an accepted push. Steps that the push lacks return to the budget,
   * and all of them do if the worker took extra steps on its own data instead.
   *
   * @return the tokens that count towards the run's length
   */
  final long complete(KnownWorker worker, PseudoGradient push) {
    RoundReport report = push.report();
    boolean counts = !workers.members.takesExtraSteps(worker.id());
    Samples assigned = held(worker);
    Samples done = coordinator.count(worker.id(), 0, assigned, report.steps());
    shardProgress[worker.shard()] += done.steps() - assigned.steps();
    if (counts) {
      worker.heldBack.accepted(
          new UnsentSteps.Round(push.header().sequence(), worker.shard(), done, report.tokens()),
          report.part(),
          push.outline() != null);
      noteHolder(worker);
      worker.shareTaken = Math.min(1, (double) done.steps() / assigned.steps());
    }
    worker.completeRound();
    return counts ? report.tokens() : 0;
  }

  private void noteHolder(KnownWorker worker) {
    if (!worker.heldBack.isEmpty()) {
      holders.add(worker);
    }
  }

  /** The workers that have {@link UnsentSteps}. */
  final List<KnownWorker> holders() {
    holders.removeIf(worker -> worker.heldBack.isEmpty());
    return List.copyOf(holders);
  }

  /** Takes the steps that a worker holds back out of the count, and returns them to the data. */
  final Decision.Withdrawn withdraw(KnownWorker worker) {
    List<UnsentSteps.Round> rounds = worker.heldBack.withdraw();
    int steps = 0;
    long samples = 0;
    for (UnsentSteps.Round round : rounds) {
      coordinator.withdraw(0, round.samples());
      int shard = round.shard() % shardProgress.length; // A resumed run may have fewer shards.
      shardProgress[shard] = Math.max(0, shardProgress[shard] - round.samples().steps());
      steps += round.samples().steps();
      samples += round.samples().count();
    }

    for (KnownWorker each : workers.all()) {
      each.stepsWithdrawn(steps);
    }
    return new Decision.Withdrawn(
        worker.id(),
        worker.receipts.incarnation(),
        rounds.getFirst().sequence(),
        rounds.getLast().sequence(),
        steps,
        rounds.stream().mapToLong(UnsentSteps.Round::tokens).sum(),
        (double) samples / batch);
  }

  /**
   * Ends the worker's lost or refused round, and an overlapped one after it.
   *
   * @return the steps of the round that the worker was on
   */
  final int reclaim(KnownWorker worker) {
    TrainOrder overlapped = worker.overlapped();
    int lost =
        worker.training() || overlapped == null ? worker.assignedSteps() : overlapped.steps();
    release(worker, worker.standing.suspect());
    worker.dropRounds();
    return lost;
  }

  /** Returns a round's samples to the budget, although its worker is still training on them. */
  final void voidRound(KnownWorker worker, Voided why) {
    // A round on probation is voided as it is sent, before its worker could spoil it.
    release(worker, why != Voided.ON_PROBATION && worker.standing.suspect());
    worker.voidRound(why);
    if (why == Voided.OVERTAKEN) {
      // The worker's next push will be refused, so the run's end cannot wait for it.
      worker.heldBack.lose();
    }
  }

  /** Takes back the worker's samples, except those that a rival is also training on. */
  private void release(KnownWorker worker, boolean spoiled) {
    shardProgress[worker.shard()] -= worker.assignedSteps();
    if (worker.rival() == null) {
      coordinator.takeBack(0, held(worker), spoiled);
    } else {
      coordinator.release(held(worker));
    }
    TrainOrder overlapped = worker.overlapped();
    if (overlapped != null) {
      shardProgress[overlapped.shard()] -= overlapped.steps();
      coordinator.takeBack(0, samplesOf(overlapped), spoiled);
    }
  }

  /** The samples of the worker's current round; none unless it is training. */
  final Samples held(KnownWorker worker) {
    Round round = worker.round();
    return Samples.of(round.start(), new Work(worker.assignedSteps(), round.share()), batch);
  }

  private Samples samplesOf(Round round) {
    return Samples.of(round.start(), round.work(), batch);
  }

  final Samples samplesOf(TrainOrder order) {
    return Samples.of(order.shardStep(), new Work(order.steps(), order.share()), batch);
  }

  /** The shards' progress without overlapped and repeated rounds, which a restored server lacks. */
  final long[] progressToSave() {
    long[] progress = shardProgress.clone();
    for (KnownWorker w : workers.all()) {
      TrainOrder overlapped = w.overlapped();
      if (overlapped != null) {
        progress[overlapped.shard()] -= overlapped.steps();
      }
      progress[w.shard()] -= w.isBackup() ? w.assignedSteps() : 0;
    }
    return progress;
  }

  final void restore(ServerState saved) {
    long[] progress = saved.shardProgress();
    Require.argument(
        progress.length == shardProgress.length,
        "saved shards=%s (expected %s, the dataset's shard count)",
        progress.length,
        shardProgress.length);
    Set<Integer> training =
        saved.workers().stream()
            .filter(w -> w.busySteps() > 0)
            .map(WorkerRecord::slot)
            .collect(Collectors.toSet());
    List<OpenSteps> missing =
        saved.open().stream().filter(open -> !training.contains(open.slot())).toList();
    coordinator.restore(
        saved.localSteps(),
        batchSize.samplesIn(saved.localSteps(), saved.tokens(), saved.samples()),
        OpenSamples.ranges(missing, batch),
        OpenSamples.count(saved.open(), batch) - OpenSamples.count(missing, batch));
    shardProgress = progress.clone();
    countHeld();
    holders.clear();
    workers.all().forEach(this::noteHolder);
  }

  private void countHeld() {
    coordinator.releaseAll();
    workers.all().forEach(worker -> coordinator.hold(held(worker)));
  }

  /** The exact accounts, which unlike {@link #progressToSave} include repeated rounds. */
  ScheduleState.Steps exactState() {
    return new ScheduleState.Steps(Arrays.stream(shardProgress).boxed().toList(), 0, List.of());
  }

  void restoreExactly(ScheduleState.Steps saved) {
    countHeld();
    Arrays.setAll(shardProgress, saved.shardProgress()::get);
  }
}
