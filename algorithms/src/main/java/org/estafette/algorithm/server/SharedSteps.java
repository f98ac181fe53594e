package org.estafette.algorithm.server;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.estafette.algorithm.data.StepNumbers;
import org.estafette.algorithm.train.TrainOrder;

/**
 * A budget on one shard that all workers share, each step of which must enter the model once.
 *
 * <p>A checkpoint records which steps its model lacks. Each new server numbers its rounds from the
 * next million on, so that no worker confuses them with the former server's. A lone worker's long
 * round takes at most half of the remaining steps, so that a joining node finds work.
 */
sealed class SharedSteps extends StepBudget permits StreamedSteps {
  /** The queue counts the samples of a round in an int. */
  private static final int MOST_SAMPLES = Integer.MAX_VALUE;

  /** The queue counts samples if batches can be cut, and steps otherwise. */
  private final StepQueue queue = new StepQueue();

  SharedSteps(ServerPlan plan, KnownWorkers workers) {
    super(plan, workers);
  }

  @Override
  long startOfNext(int shard, boolean standsBack) {
    return stepAt(standsBack ? queue.nextFresh() : queue.next());
  }

  @Override
  long startOfBackup(int shard, Round late) {
    return late.start();
  }

  @Override
  long startOfResent(Round round) {
    return round.start();
  }

  /** The steps that came back. */
  @Override
  long keptForTrusted() {
    return queue.waiting();
  }

  /**
   * The worker's part, by speed, of all that is not in the model yet. Such runs often have few
   * rounds, and a longer one would hold up the end.
   */
  @Override
  long limitFor(KnownWorker worker) {
    return Math.max(1, Math.round(remaining() / workers.active.stepsPerStepOf(worker)));
  }

  /** If fewer samples have come back than one step takes, the step also repeats the next ones. */
  @Override
  int take(long start, int wanted, double share) {
    long first = firstSample(start);
    int perStep = samples(1, share);
    int taken = queue.take(first, samples(Math.min(wanted, MOST_SAMPLES / perStep), share));
    if (taken > perStep) {
      queue.giveBack(first + taken - taken % perStep, taken % perStep, false);
    }
    return Math.max(1, taken / perStep);
  }

  @Override
  void putBack(long start, int steps, double share, boolean spoiled) {
    queue.giveBack(firstSample(start), samples(steps, share), spoiled);
  }

  private int samples(int steps, double share) {
    return steps * (int) (batch.samples() - batch.lacking(share));
  }

  private long stepAt(long sample) {
    return StepNumbers.beginningAt(sample, batch.samples());
  }

  private long firstSample(long step) {
    return StepNumbers.firstSample(step, batch.samples());
  }

  /** A checkpoint counts whole steps, so a run that cuts batches may repeat a few samples. */
  @Override
  List<OpenSteps> openSteps() {
    List<OpenSteps> open = new ArrayList<>();
    for (OpenSteps returned : queue.returned()) {
      int steps = returned.steps() / batch.samples();
      if (steps > 0) {
        open.add(new OpenSteps(stepAt(returned.start()), steps, OpenSteps.NOBODY));
      }
    }
    for (KnownWorker w : workers.all()) {
      if (w.training() && !w.isBackup()) {
        open.add(new OpenSteps(w.round().start(), w.round().steps(), w.id().slot()));
      }
      TrainOrder overlapped = w.overlapped();
      if (overlapped != null) {
        open.add(new OpenSteps(overlapped.shardStep(), overlapped.steps(), OpenSteps.NOBODY));
      }
    }
    return open;
  }

  @Override
  void restore(ServerState saved) {
    super.restore(saved);
    Set<Integer> holders =
        saved.workers().stream()
            .filter(w -> w.busySteps() > 0)
            .map(WorkerRecord::slot)
            .collect(Collectors.toSet());
    long openSteps = saved.open().stream().mapToLong(OpenSteps::steps).sum();
    queue.restore(samplesDone() + openSteps * batch.samples());
    for (OpenSteps open : saved.open()) {
      if (!holders.contains(open.slot())) {
        putBack(open.start(), open.steps(), 1, false);
      }
    }
  }

  @Override
  ScheduleState.Steps exactState() {
    ScheduleState.Steps counts = super.exactState();
    return new ScheduleState.Steps(
        counts.outstanding(), counts.shardProgress(), queue.nextFresh(), queue.returned());
  }

  @Override
  void restoreExactly(ScheduleState.Steps saved) {
    super.restoreExactly(saved);
    queue.restore(saved.fresh());
    for (OpenSteps returned : saved.returned()) {
      queue.giveBack(returned.start(), returned.steps(), true);
    }
  }
}
