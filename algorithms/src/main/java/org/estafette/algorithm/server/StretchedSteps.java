package org.estafette.algorithm.server;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.estafette.algorithm.data.StepNumbers;
import org.estafette.algorithm.pace.ShardChoice;
import org.estafette.algorithm.scheduler.Samples;
import org.estafette.algorithm.scheduler.Stretches;
import org.estafette.algorithm.scheduler.Work;

/**
 * A shared shard of which each worker takes {@link Stretches}. The budget only counts its samples.
 */
final class StretchedSteps extends SharedSteps {
  private final Stretches stretches;

  StretchedSteps(ServerPlan plan, KnownWorkers workers, ShardChoice.InStretches passes) {
    super(plan, workers);
    this.stretches = new Stretches(queue, batch, passes);
  }

  /** A worker that cannot divide a batch takes a whole one for the last samples. */
  @Override
  long samplesFor(KnownWorker worker, boolean standsBack) {
    long left = Math.max(0, unassignedSamples());
    return workers.divides(worker) ? left : Math.ceilDiv(left, batch) * batch;
  }

  @Override
  long nextStep(int shard) {
    return position();
  }

  @Override
  Samples take(KnownWorker worker, int shard, Work work, boolean standsBack) {
    return stretches.take(worker.id().slot(), work, !workers.divides(worker));
  }

  /** The places of the workers stand among the returned steps, with their slots. */
  @Override
  ScheduleState.Steps exactState() {
    ScheduleState.Steps shared = super.exactState();
    List<OpenSteps> all = new ArrayList<>(shared.returned());
    stretches
        .places()
        .forEach((slot, place) ->
            all.add(new OpenSteps(StepNumbers.beginningAt(place, batch), 1, slot, 0)));
    return new ScheduleState.Steps(shared.shardProgress(), shared.fresh(), all);
  }

  @Override
  void restoreExactly(ScheduleState.Steps saved) {
    Map<Boolean, List<OpenSteps>> byKind =
        saved.returned().stream()
            .collect(Collectors.partitioningBy(steps -> steps.slot() == OpenSteps.NOBODY));
    super.restoreExactly(
        new ScheduleState.Steps(
            saved.shardProgress(), saved.fresh(), byKind.getOrDefault(true, List.of())));
    stretches.restore(
        byKind.getOrDefault(false, List.of()).stream()
            .collect(
                Collectors.toMap(
                    OpenSteps::slot, steps -> StepNumbers.firstSample(steps.start(), batch))));
  }
}
