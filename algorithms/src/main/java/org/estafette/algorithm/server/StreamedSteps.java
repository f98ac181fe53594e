package org.estafette.algorithm.server;

import org.estafette.algorithm.pace.LocalSteps;

/**
 * The budget of a run by tokens whose workers share one shard. It hands out each sample once, as a
 * run by epochs does, but rounds are as long as with shards of their own.
 */
final class StreamedSteps extends SharedSteps {
  private final LocalSteps schedule;

  StreamedSteps(ServerPlan plan, KnownWorkers workers) {
    super(plan, workers);
    this.schedule = plan.localSteps();
  }

  @Override
  long startOfNext(int shard, boolean standsBack) {
    return super.startOfNext(shard, false);
  }

  /** The steps of the run's last round go only to trusted workers. */
  @Override
  long keptForTrusted() {
    return schedule.fastest();
  }

  @Override
  long limitFor(KnownWorker worker) {
    return Long.MAX_VALUE;
  }
}
