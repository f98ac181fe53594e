package org.estafette.algorithm.server;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.estafette.algorithm.data.StepNumbers;
import org.estafette.algorithm.scheduler.Round;
import org.estafette.algorithm.scheduler.SampleQueue;
import org.estafette.algorithm.scheduler.Samples;
import org.estafette.algorithm.scheduler.Work;
import org.estafette.algorithm.train.TrainOrder;
import org.jspecify.annotations.Nullable;

/**
 * A budget on one shard that all workers share, each sample of which must enter the model once.
 *
 * <p>A checkpoint records which samples its model lacks. Each new server numbers its rounds from
 * the next million on, so that no worker confuses them with the former server's. A lone worker's
 * long round takes at most half of the remaining steps, so that a joining node finds work.
 */
sealed class SharedSteps extends StepBudget permits StretchedSteps, ScriptSteps {
  final SampleQueue queue;

  SharedSteps(ServerPlan plan, KnownWorkers workers) {
    super(plan, workers);
    this.queue = new SampleQueue(batch);
  }

  /** Samples that came back go only to trusted workers. */
  SampleQueue.Choice choice(KnownWorker worker, boolean standsBack) {
    // After the budget was lowered, samples may have come back that lie beyond it.
    long end = Math.max(totalSamples(), queue.fresh());
    return new SampleQueue.Choice(end, !workers.divides(worker), standsBack);
  }

  @Override
  long samplesFor(KnownWorker worker, boolean standsBack) {
    long left = queue.left(choice(worker, standsBack));
    if (left == 0 && !standsBack && needsWholeBatch()) {
      return unassignedSamples();
    }
    return Math.min(left, unassignedSamples());
  }

  /**
   * Whether only parts of batches are left, and nobody who could train on them. A worker that is
   * set aside does not count, since synchronous rounds never use its steps.
   */
  private boolean needsWholeBatch() {
    return available()
        && !workers.anyTrusted(w -> workers.divides(w) && !w.participation.aside())
        && !workers.any(KnownWorker::holdsSteps);
  }

  /**
   * The worker's part, by speed, of all that is not in the model yet. Such runs often have few
   * rounds, and a longer one would hold up the end.
   */
  @Override
  long limitFor(KnownWorker worker) {
    return Math.max(1, Math.round(remaining() / workers.active.stepsPerStepOf(worker)));
  }

  @Override
  long nextStep(int shard) {
    return queue.next() / batch;
  }

  @Override
  Samples take(KnownWorker worker, int shard, Work work, boolean standsBack) {
    if (queue.left(choice(worker, standsBack)) == 0) {
      repeat(queue.completeBatch());
    }
    return Objects.requireNonNull(take(worker, work, choice(worker, standsBack)));
  }

  @Nullable Samples take(KnownWorker worker, Work work, SampleQueue.Choice choice) {
    return queue.take(work, choice);
  }

  @Override
  long startOfBackup(int shard, Round late) {
    return late.start();
  }

  @Override
  long startOfResent(Round round) {
    return round.start();
  }

  @Override
  void putBack(Samples samples, boolean spoiled) {
    queue.giveBack(samples, spoiled);
  }

  @Override
  List<OpenSteps> openSteps() {
    List<OpenSteps> open = new ArrayList<>(returned());
    for (KnownWorker w : workers.all()) {
      if (w.training() && !w.isBackup()) {
        open.add(OpenSamples.of(held(w), batch, w.id().slot()));
      }
      TrainOrder overlapped = w.overlapped();
      if (overlapped != null) {
        open.add(OpenSamples.of(samplesOf(overlapped), batch, OpenSteps.NOBODY));
      }
    }
    return open;
  }

  private List<OpenSteps> returned() {
    return queue.returned().stream().map(range -> OpenSamples.of(range, batch)).toList();
  }

  @Override
  void restore(ServerState saved) {
    super.restore(saved);
    Set<Integer> holders =
        saved.workers().stream()
            .filter(w -> w.busySteps() > 0)
            .map(WorkerRecord::slot)
            .collect(Collectors.toSet());
    queue.restore(samplesDone() + OpenSamples.count(saved.open(), batch));
    for (OpenSteps open : saved.open()) {
      if (!holders.contains(open.slot())) {
        queue.giveBack(OpenSamples.range(open, batch), false);
      }
    }
  }

  @Override
  ScheduleState.Steps exactState() {
    return new ScheduleState.Steps(
        super.exactState().shardProgress(),
        StepNumbers.beginningAt(queue.fresh(), batch),
        returned());
  }

  @Override
  void restoreExactly(ScheduleState.Steps saved) {
    super.restoreExactly(saved);
    queue.restore(StepNumbers.firstSample(saved.fresh(), batch));
    for (OpenSteps returned : saved.returned()) {
      queue.giveBack(OpenSamples.range(returned, batch), true);
    }
  }
}
