package org.estafette.algorithm.server;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.estafette.algorithm.coordinator.RunCoordinator;
import org.estafette.algorithm.data.StepNumbers;
import org.estafette.algorithm.ledger.Range;
import org.estafette.algorithm.ledger.SampleLedger;
import org.estafette.algorithm.ledger.Samples;
import org.estafette.algorithm.scheduler.Round;
import org.estafette.algorithm.scheduler.Work;
import org.estafette.algorithm.train.TrainOrder;

/**
 * A budget on one shard that all workers share, each sample of which must enter the model once.
 *
 * <p>A checkpoint records which samples its model lacks. Each new server numbers its rounds from
 * the next million on, so that no worker confuses them with the former server's. A lone worker's
 * long round takes at most half of the remaining steps, so that a joining node finds work.
 */
sealed class SharedSteps extends StepBudget permits ScriptSteps {
  private final SampleLedger ledger;

  SharedSteps(ServerPlan plan, RunCoordinator coordinator, KnownWorkers workers) {
    super(plan, coordinator, workers);
    this.ledger = coordinator.ledger();
  }

  @Override
  long samplesFor(KnownWorker worker, boolean standsBack) {
    if (coordinator.isAhead(worker.id())) {
      return 0;
    }
    if (ledger.endless()) {
      // A worker that cannot divide a batch takes a whole one for the last samples.
      return workers.divides(worker)
          ? Math.max(0, coordinator.unassignedSamples())
          : Math.max(0, coordinator.unassigned()) * batch;
    }
    long left = ledger.left(0, coordinator.choice(worker.id(), standsBack));
    if (left == 0 && !standsBack && needsWholeBatch()) {
      return coordinator.unassignedSamples();
    }
    return Math.min(left, coordinator.unassignedSamples());
  }

  /**
   * Whether only partial batches are left, and no worker could train on them. A worker that is set
   * aside does not count, since synchronous rounds never use its steps.
   */
  private boolean needsWholeBatch() {
    return coordinator.available()
        && !workers.anyTrusted(w -> workers.divides(w) && !w.participation.aside())
        && !workers.any(KnownWorker::holdsSteps);
  }

  /**
   * Limits a round to the worker's share, by speed, of the remaining steps. A short run has few
   * rounds, and a longer one would hold up its end.
   */
  @Override
  long limitFor(KnownWorker worker) {
    return Math.max(1, Math.round(coordinator.remaining() / workers.active.stepsPerStepOf(worker)));
  }

  @Override
  long nextStep(int shard) {
    return ledger.endless() ? coordinator.position() : ledger.next(0) / batch;
  }

  @Override
  Samples take(KnownWorker worker, int shard, Work work, boolean standsBack) {
    if (ledger.left(0, coordinator.choice(worker.id(), standsBack)) == 0) {
      coordinator.completeBatch(0);
    }
    return Objects.requireNonNull(coordinator.assign(worker.id(), 0, work, standsBack));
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
    return OpenSamples.of(ledger.state().returned(), batch);
  }

  /** Each worker's place in the data is stored as a returned step that carries its slot. */
  @Override
  ScheduleState.Steps exactState() {
    List<OpenSteps> all = new ArrayList<>(returned());
    ledger
        .state()
        .places()
        .forEach((slot, place) ->
            all.add(new OpenSteps(StepNumbers.beginningAt(place, batch), 1, slot, 0)));
    return new ScheduleState.Steps(
        super.exactState().shardProgress(), StepNumbers.beginningAt(ledger.fresh(0), batch), all);
  }

  @Override
  void restoreExactly(ScheduleState.Steps saved) {
    super.restoreExactly(saved);
    List<Range> returned = new ArrayList<>();
    Map<Integer, Long> places = new TreeMap<>();
    for (OpenSteps steps : saved.returned()) {
      Range range = OpenSamples.range(steps, batch);
      if (steps.slot() == OpenSteps.NOBODY) {
        returned.add(range);
      } else {
        places.put(steps.slot(), range.from());
      }
    }
    ledger.restoreExactly(
        new SampleLedger.State(StepNumbers.firstSample(saved.fresh(), batch), returned, places));
  }
}
