package org.estafette.algorithm.server;

import java.util.Arrays;
import java.util.List;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.pace.BatchSize;
import org.estafette.algorithm.server.Activity.Voided;
import org.estafette.algorithm.train.TrainOrder;

/**
 * The accounts of a run's local steps: each is unassigned, held by a worker, or done. Every round
 * ends here, so that the accounts and the worker's state change together. The subclasses say where
 * in the data a round's steps lie.
 */
abstract sealed class StepBudget permits OwnSteps, SharedSteps {
  final KnownWorkers workers;

  private long[] shardProgress;
  private long total;
  private long done;
  private long outstanding;
  private boolean cutShort;
  final BatchSize batch;

  /** The samples that cut batches lack, which further steps make up for. */
  private long lackingInDone;

  private long lackingInHeld;

  StepBudget(ServerPlan plan, KnownWorkers workers) {
    this.workers = workers;
    this.total = plan.budget();
    this.batch = plan.batch();
    this.shardProgress = new long[plan.shardSizes().length];
  }

  /**
   * Where a new round begins.
   *
   * @param standsBack whether its worker must leave the {@link #keptForTrusted} steps to others
   */
  abstract long startOfNext(int shard, boolean standsBack);

  /** Where a round on that shard begins if it repeats a late one. */
  abstract long startOfBackup(int shard, Round late);

  /** Where a round begins if it is sent again. */
  abstract long startOfResent(Round round);

  /** The number of unassigned steps that a suspect worker does not get. */
  abstract long keptForTrusted();

  /** The most steps that the worker's next round may have. */
  abstract long limitFor(KnownWorker worker);

  /**
   * Takes up to {@code wanted} consecutive steps from the data, and says how many.
   *
   * @param share of a batch that each step takes
   */
  abstract int take(long start, int wanted, double share);

  /**
   * Returns steps to the data.
   *
   * @param spoiled whether their push was unusable
   */
  abstract void putBack(long start, int steps, double share, boolean spoiled);

  /** See {@link ServerState#open}. */
  abstract List<OpenSteps> openSteps();

  /** The steps that are in the model. */
  final long done() {
    return done;
  }

  /** The same in samples, if batches can be cut. */
  final long samplesDone() {
    return done * batch.samples() - lackingInDone;
  }

  /** The same in whole batches, which is the position in the budget and the schedule. */
  final long position() {
    return done - Math.ceilDiv(lackingInDone, batch.samples());
  }

  /** The whole batches of the run. */
  final long total() {
    return total;
  }

  /** The steps that are not in the model yet. */
  final long remaining() {
    return total - position();
  }

  /** The steps that are neither done nor held by a worker. */
  final long unassigned() {
    return total
        - (done + outstanding - Math.ceilDiv(lackingInDone + lackingInHeld, batch.samples()));
  }

  /** The part of the budget that is done or held, from 0 to 1. */
  final double assignedShare() {
    return Math.min(1.0, (double) (total - unassigned()) / total);
  }

  /** Whether unassigned steps are left. */
  final boolean available() {
    return unassigned() > 0;
  }

  /** Whether the budget is all assigned, and was not cut short. */
  final boolean nearsItsEnd() {
    return !cutShort && !available();
  }

  final boolean exhausted() {
    return position() >= total;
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
    total = localSteps;
    cutShort = false;
  }

  /** Cuts the budget down to what is assigned already. */
  final void end() {
    total -= unassigned();
    cutShort = true;
  }

  /** Takes up to {@code wanted} steps for a round that begins like {@code first}. */
  final TrainOrder reserve(TrainOrder first, int wanted) {
    // The budget may end with a part of a batch, which is a round of its own.
    double last =
        (double) Math.floorMod(lackingInDone + lackingInHeld, batch.samples()) / batch.samples();
    boolean isLast = last > 0 && unassigned() == 1;
    double share = isLast ? Math.min(last, first.share()) : first.share();
    int steps =
        take(first.shardStep(), last > 0 ? Math.clamp(unassigned() - 1, 1, wanted) : wanted, share);
    hold(first.shard(), steps);
    lackingInHeld += batch.lacking(share);
    return new TrainOrder(
        steps,
        first.shard(),
        first.shardStep(),
        first.scheduleStep(),
        first.scheduleStride(),
        0,
        share);
  }

  /** Counts the steps of a late round twice, until one of its workers has pushed or lost it. */
  final void reserveBackup(TrainOrder order) {
    hold(order.shard(), order.steps());
    lackingInHeld += batch.lacking(order.share());
  }

  /** Ends the worker's round with an accepted push. Any steps that it lacks go back. */
  final void complete(KnownWorker worker, RoundReport report) {
    int steps = report.steps();
    lackingInHeld -= lacking(worker);
    lackingInDone += batch.lacking(batch.shareOf(report));
    int assigned = worker.assignedSteps();
    hold(worker.shard(), -assigned);
    putBack(worker.round().start() + steps, assigned - steps, worker.round().share(), false);
    shardProgress[worker.shard()] += steps;
    done += steps;
    worker.completeRound();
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

  /** Takes the steps of a round back while its worker trains on. */
  final void voidRound(KnownWorker worker, Voided why) {
    // A round on probation is voided as it is sent, before its worker could spoil it.
    release(worker, why != Voided.ON_PROBATION && worker.standing.suspect());
    worker.voidRound(why);
  }

  /** Takes back all steps that the worker holds. Steps that a rival has too stay with that one. */
  private void release(KnownWorker worker, boolean spoiled) {
    hold(worker.shard(), -worker.assignedSteps());
    lackingInHeld -= lacking(worker);
    if (worker.rival() == null) {
      putBack(worker.round().start(), worker.assignedSteps(), worker.round().share(), spoiled);
    }
    TrainOrder overlapped = worker.overlapped();
    if (overlapped != null) {
      hold(overlapped.shard(), -overlapped.steps());
      lackingInHeld -= batch.lacking(overlapped.share());
      putBack(overlapped.shardStep(), overlapped.steps(), overlapped.share(), spoiled);
    }
  }

  private long lacking(KnownWorker worker) {
    return worker.training() ? batch.lacking(worker.round().share()) : 0;
  }

  private void hold(int shard, int steps) {
    shardProgress[shard] += steps;
    outstanding += steps;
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
    done = saved.localSteps();
    lackingInDone = batch.lacking(done, saved.tokens());
    lackingInHeld = 0;
    outstanding = saved.workers().stream().mapToLong(WorkerRecord::busySteps).sum();
    shardProgress = progress.clone();
  }

  /** The accounts as they are. Unlike {@link #progressToSave}, this takes no round back. */
  ScheduleState.Steps exactState() {
    return new ScheduleState.Steps(
        outstanding, Arrays.stream(shardProgress).boxed().toList(), 0, List.of());
  }

  void restoreExactly(ScheduleState.Steps saved) {
    outstanding = saved.outstanding();
    lackingInHeld = workers.all().stream().mapToLong(this::lacking).sum();
    Arrays.setAll(shardProgress, saved.shardProgress()::get);
  }
}
