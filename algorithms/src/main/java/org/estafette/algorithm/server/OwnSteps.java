package org.estafette.algorithm.server;

import java.util.List;
import org.estafette.algorithm.pace.LocalSteps;

/** A budget that only counts steps: each round goes on where its shard has got to. */
final class OwnSteps extends StepBudget {
  private final LocalSteps schedule;

  OwnSteps(ServerPlan plan, KnownWorkers workers) {
    super(plan, workers);
    this.schedule = plan.localSteps();
  }

  @Override
  long startOfNext(int shard, boolean standsBack) {
    return shardProgress()[shard];
  }

  @Override
  long startOfBackup(int shard, Round late) {
    return shardProgress()[shard];
  }

  @Override
  long startOfResent(Round round) {
    return shardProgress()[round.shard()] - round.steps();
  }

  /** The run's last round. */
  @Override
  long keptForTrusted() {
    return schedule.fastest();
  }

  @Override
  long limitFor(KnownWorker worker) {
    return Long.MAX_VALUE;
  }

  @Override
  int take(long start, int wanted, double share) {
    return wanted;
  }

  @Override
  void putBack(long start, int steps, double share, boolean spoiled) {}

  @Override
  List<OpenSteps> openSteps() {
    return List.of();
  }
}
