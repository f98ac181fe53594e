package org.estafette.algorithm.server;

import java.util.List;
import org.estafette.algorithm.coordinator.RunCoordinator;
import org.estafette.algorithm.ledger.Samples;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.scheduler.Round;
import org.estafette.algorithm.scheduler.Work;

/** A budget that only counts steps: each round continues where its shard's last one ended. */
final class OwnSteps extends StepBudget {
  private final LocalSteps schedule;

  OwnSteps(ServerPlan plan, RunCoordinator coordinator, KnownWorkers workers) {
    super(plan, coordinator, workers);
    this.schedule = plan.localSteps();
  }

  /** A suspect leaves the run's last round to trusted workers. */
  @Override
  long samplesFor(KnownWorker worker, boolean standsBack) {
    return coordinator.unassignedSamples() - (standsBack ? (long) schedule.fastest() * batch : 0);
  }

  @Override
  long limitFor(KnownWorker worker) {
    return Long.MAX_VALUE;
  }

  @Override
  long nextStep(int shard) {
    return shardProgress()[shard];
  }

  @Override
  Samples take(KnownWorker worker, int shard, Work work, boolean standsBack) {
    Samples samples = Samples.of(nextStep(shard), coordinator.limit(worker.id(), work), batch);
    coordinator.hold(samples);
    return samples;
  }

  @Override
  long startOfBackup(int shard, Round late) {
    return nextStep(shard);
  }

  @Override
  long startOfResent(Round round) {
    return nextStep(round.shard()) - round.steps();
  }

  @Override
  List<OpenSteps> openSteps() {
    return List.of();
  }
}
