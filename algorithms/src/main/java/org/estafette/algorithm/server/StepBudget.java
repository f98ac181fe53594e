package org.estafette.algorithm.server;

import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.estafette.algorithm.Assignment;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.ledger.ExtraSteps;
import org.estafette.algorithm.ledger.Samples;
import org.estafette.algorithm.pace.BatchSize;
import org.estafette.algorithm.scheduler.Round;
import org.estafette.algorithm.scheduler.Work;
import org.estafette.algorithm.server.Activity.Voided;
import org.estafette.algorithm.train.TrainOrder;
import org.jspecify.annotations.Nullable;

/**
 * The accounts of a run's samples: each is unassigned, held by a worker, or done. Every round ends
 * here, so that the accounts and the worker's state change together. The subclasses say where in
 * the data a round's samples lie.
 */
abstract sealed class StepBudget permits OwnSteps, SharedSteps {
  final KnownWorkers workers;

  /** The samples of a whole step; 1 if the data is only counted in steps. */
  final int batch;

  private final BatchSize batchSize;
  private final ExtraSteps extra;
  private final Set<KnownWorker> holders = new LinkedHashSet<>();
  private long[] shardProgress;

  /** The length of the run. */
  private long runSamples;

  /** The samples up to which it can go for now, which are fewer if a script's loop ends sooner. */
  private long totalSamples;

  private long loopSamples = Long.MAX_VALUE;
  private long doneSamples;
  private long heldSamples;
  private long doneSteps;
  private boolean cutShort;

  StepBudget(ServerPlan plan, KnownWorkers workers) {
    this.workers = workers;
    this.batchSize = plan.batch();
    this.batch = batchSize.samples();
    this.extra = new ExtraSteps(batch);
    this.runSamples = samplesOf(plan.budget());
    this.totalSamples = runSamples;
    this.shardProgress = new long[plan.shardSizes().length];
  }

  /** A run without a limit has the largest budget that can be counted. */
  private long samplesOf(long batches) {
    return Math.min(batches, Long.MAX_VALUE / batch) * batch;
  }

  /**
   * The most samples of the unassigned ones that the worker can get.
   *
   * @param standsBack whether it must leave some to trusted workers
   */
  abstract long samplesFor(KnownWorker worker, boolean standsBack);

  /** The most steps that the worker's next round may have. */
  abstract long limitFor(KnownWorker worker);

  /** About where a new round on that shard begins, in whole steps. */
  abstract long nextStep(int shard);

  /** Takes the samples for that work, or for less, of which {@link #samplesFor} has found some. */
  abstract Samples take(KnownWorker worker, int shard, Work work, boolean standsBack);

  /** Where a round on that shard begins if it repeats a late one. */
  abstract long startOfBackup(int shard, Round late);

  /** Where a round begins if it is sent again. */
  abstract long startOfResent(Round round);

  /**
   * Returns samples to the data.
   *
   * @param spoiled whether their push was unusable
   */
  abstract void putBack(Samples samples, boolean spoiled);

  /** See {@link ServerState#open}. */
  abstract List<OpenSteps> openSteps();

  /** The steps that are in the model, whatever their size. */
  final long done() {
    return doneSteps;
  }

  /** The samples that are in the model. */
  final long samplesDone() {
    return doneSamples;
  }

  /** See {@link ServerState#samples}. */
  final long samplesToSave(long tokens) {
    return doneSamples == batchSize.samplesIn(doneSteps, tokens, 0) ? 0 : doneSamples;
  }

  /** The whole batches that are in the model, which is the position in budget and schedule. */
  final long position() {
    return doneSamples / batch;
  }

  /** The whole batches of the run. */
  final long total() {
    return Math.ceilDiv(totalSamples, batch);
  }

  final long totalSamples() {
    return totalSamples;
  }

  /** The batches that are not in the model yet. */
  final long remaining() {
    return total() - position();
  }

  /** The samples that are neither done nor held by a worker. */
  final long unassignedSamples() {
    return totalSamples - doneSamples - heldSamples;
  }

  /** The same in batches. */
  final long unassigned() {
    return Math.ceilDiv(unassignedSamples(), batch);
  }

  /** The part of the budget that is done or held, from 0 to 1. */
  final double assignedShare() {
    return Math.min(1.0, (double) (doneSamples + heldSamples) / totalSamples);
  }

  /** Whether unassigned samples are left. */
  final boolean available() {
    return unassignedSamples() > 0;
  }

  /**
   * Whether the budget is all assigned or {@linkplain #keptForOthers kept}, and was not cut short.
   */
  final boolean nearsItsEnd() {
    return !cutShort && unassigned() <= keptForOthers(null);
  }

  /**
   * The last batches that are kept for workers other than this one, because those need one more
   * round to send the steps that they hold back.
   */
  final long keptForOthers(@Nullable KnownWorker worker) {
    return holders.stream()
        .filter(w -> w != worker && w.heldBack.needsAnotherRound())
        .filter(w -> !w.waiting() && w.overlapped() == null && !w.participation.aside())
        .count();
  }

  /** Whether no steps are left to assign, or a worker is on what may be its last round. */
  final boolean inLastRounds() {
    return !available() || workers.any(w -> w.heldBack.mayBeLast() && !w.participation.aside());
  }

  /** Whether no samples are left for now. */
  final boolean exhausted() {
    return doneSamples >= totalSamples;
  }

  /** Whether the whole run is done, and not only a script's loop. */
  final boolean completed() {
    return doneSamples >= runSamples && holders().isEmpty();
  }

  /**
   * Whether a round may be repeated before it is overdue, only because another worker is quicker.
   */
  boolean racesRounds() {
    return true;
  }

  /** The seconds that an exchange counts for when the length of a worker's own round is chosen. */
  double exchangeCost(double seconds) {
    return seconds;
  }

  /** The steps that are done or held on each shard; only to be read. */
  final long[] shardProgress() {
    return shardProgress;
  }

  /** Replaces the plan's budget. */
  final void resize(long localSteps) {
    if (localSteps <= position()) {
      throw new IllegalArgumentException(
          "budget=" + localSteps + " local steps (expected more than the " + position() + " done)");
    }
    runSamples = samplesOf(localSteps);
    totalSamples = Math.min(runSamples, loopSamples);
    cutShort = false;
  }

  /** Hands out nothing from that step on, without ending the run there. */
  final void stopAt(long step) {
    loopSamples = samplesOf(step);
    totalSamples = Math.min(runSamples, loopSamples);
  }

  /** Counts so many samples as done, although nobody has trained on them. */
  final void skip(long samples) {
    doneSamples += samples;
  }

  /** Cuts the budget down to what is assigned already. */
  final void end() {
    totalSamples -= unassignedSamples();
    runSamples = totalSamples;
    cutShort = true;
  }

  /** Takes so many samples out of the count of the model's, because they are trained again. */
  final void repeat(long samples) {
    doneSamples -= samples;
  }

  /** Whether the worker can train on the samples of another's round. */
  final boolean canRepeat(KnownWorker worker, Round round) {
    return !workers.takesExtraSteps(worker)
        && (workers.divides(worker) || samplesOf(round).areWholeBatches(batch));
  }

  /** See {@link ExtraSteps#isAhead}. */
  final boolean isAhead(KnownWorker worker) {
    return workers.takesExtraSteps(worker) && extra.isAhead(worker.id().slot(), doneSamples);
  }

  /**
   * A round as its worker is told of it. Extra steps have their own place in that worker's data.
   */
  final Assignment forWorker(KnownWorker worker, Assignment round) {
    return workers.takesExtraSteps(worker)
        ? round.from(extra.next(worker.id().slot(), doneSamples))
        : round;
  }

  /** Holds the samples of a new round with that work, or with less if no more are left. */
  final Samples reserve(KnownWorker worker, int shard, Work work, boolean standsBack) {
    long left = unassignedSamples();
    int ofStep =
        (int) (workers.divides(worker) ? Math.min(left, work.samplesOfStep(batch)) : batch);
    Work most = new Work(Math.clamp(left / ofStep, 1, work.steps()), (double) ofStep / batch);
    Samples taken = take(worker, shard, most, standsBack);
    hold(shard, taken, 1);
    return taken;
  }

  /** Counts the samples of a late round twice, until one of its workers has pushed or lost it. */
  final void reserveBackup(TrainOrder order) {
    hold(order.shard(), samplesOf(order), 1);
  }

  /**
   * Ends the worker's round with an accepted push. Any steps that it lacks go back, and so do all
   * if it has trained on its own data in their place.
   *
   * @return the tokens that count towards the run's length
   */
  final long complete(KnownWorker worker, PseudoGradient push) {
    RoundReport report = push.report();
    boolean counts = !workers.takesExtraSteps(worker);
    int steps = counts ? report.steps() : 0;
    Samples assigned = held(worker);
    hold(worker.shard(), assigned, -1);
    if (!counts) {
      extra.add(worker.id().slot(), doneSamples, report.steps());
    }
    if (steps < assigned.steps()) {
      putBack(assigned.after(steps), false);
    }
    shardProgress[worker.shard()] += steps;
    doneSteps += steps;
    doneSamples += (long) steps * assigned.ofStep();
    if (counts) {
      Samples done = new Samples(assigned.first(), steps, assigned.ofStep());
      worker.heldBack.accepted(
          new UnsentSteps.Round(push.header().sequence(), worker.shard(), done, report.tokens()),
          report.part(),
          push.outline() != null);
      noteHolder(worker);
      worker.shareTaken = Math.min(1, (double) steps / assigned.steps());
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
      putBack(round.samples(), false);
      int shard = round.shard() % shardProgress.length; // A resumed run may have fewer shards.
      shardProgress[shard] = Math.max(0, shardProgress[shard] - round.samples().steps());
      steps += round.samples().steps();
      samples += round.samples().count();
    }
    doneSteps -= steps;
    doneSamples -= samples;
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

  /** Takes the samples of a round back while its worker trains on. */
  final void voidRound(KnownWorker worker, Voided why) {
    // A round on probation is voided as it is sent, before its worker could spoil it.
    release(worker, why != Voided.ON_PROBATION && worker.standing.suspect());
    worker.voidRound(why);
    if (why == Voided.OVERTAKEN) {
      // The worker's next push will be refused, so the run's end cannot wait for it.
      worker.heldBack.lose();
    }
  }

  /** Takes back all samples that the worker holds. Those that a rival has too stay with it. */
  private void release(KnownWorker worker, boolean spoiled) {
    hold(worker.shard(), held(worker), -1);
    if (worker.rival() == null) {
      putBack(held(worker), spoiled);
    }
    TrainOrder overlapped = worker.overlapped();
    if (overlapped != null) {
      hold(overlapped.shard(), samplesOf(overlapped), -1);
      putBack(samplesOf(overlapped), spoiled);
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

  private void hold(int shard, Samples samples, int sign) {
    shardProgress[shard] += sign * (long) samples.steps();
    heldSamples += sign * samples.count();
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

  /** Goes on from a saved state, whose workers have been restored. */
  void restore(ServerState saved) {
    long[] progress = saved.shardProgress();
    if (progress.length != shardProgress.length) {
      throw new IllegalArgumentException(
          "saved shards="
              + progress.length
              + " (expected "
              + shardProgress.length
              + ", the dataset's shard count)");
    }
    doneSteps = saved.localSteps();
    doneSamples = batchSize.samplesIn(doneSteps, saved.tokens(), saved.samples());
    shardProgress = progress.clone();
    countHeld();
    holders.clear();
    workers.all().forEach(this::noteHolder);
  }

  private void countHeld() {
    heldSamples = workers.all().stream().mapToLong(w -> held(w).count()).sum();
  }

  /** The accounts as they are. Unlike {@link #progressToSave}, this takes no round back. */
  ScheduleState.Steps exactState() {
    return new ScheduleState.Steps(Arrays.stream(shardProgress).boxed().toList(), 0, List.of());
  }

  void restoreExactly(ScheduleState.Steps saved) {
    countHeld();
    Arrays.setAll(shardProgress, saved.shardProgress()::get);
  }
}
