package org.estafette.algorithm.server;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.estafette.algorithm.train.TrainOrder;

/**
 * A budget on one shard that all workers share, each step of which must enter the model once.
 *
 * <p>A checkpoint records which steps its model lacks. Each new server numbers its rounds from the
 * next million on, so that no worker confuses them with the former server's. A lone worker's long
 * round takes at most half of the remaining steps, so that a joining node finds work.
 */
final class SharedSteps extends StepBudget {
  private final StepQueue queue = new StepQueue();

  SharedSteps(ServerPlan plan, KnownWorkers workers) {
    super(plan, workers);
  }

  @Override
  long startOfNext(int shard, boolean standsBack) {
    return standsBack ? queue.nextFresh() : queue.next();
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

  @Override
  int take(long start, int wanted) {
    return queue.take(start, wanted);
  }

  @Override
  void putBack(long start, int steps, boolean spoiled) {
    queue.giveBack(start, steps, spoiled);
  }

  @Override
  List<OpenSteps> openSteps() {
    List<OpenSteps> open = new ArrayList<>(queue.returned());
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
    queue.restore(done() + saved.open().stream().mapToLong(OpenSteps::steps).sum());
    for (OpenSteps open : saved.open()) {
      if (!holders.contains(open.slot())) {
        queue.giveBack(open.start(), open.steps(), false);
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
