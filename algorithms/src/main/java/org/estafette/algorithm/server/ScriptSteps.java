package org.estafette.algorithm.server;

import org.estafette.algorithm.scheduler.Loop;
import org.estafette.algorithm.scheduler.LoopSamples;
import org.estafette.algorithm.scheduler.SampleQueue;
import org.estafette.algorithm.scheduler.Samples;
import org.estafette.algorithm.scheduler.Work;
import org.jspecify.annotations.Nullable;

/** The shared steps of users' scripts, which tell only as they go along how many there are. */
final class ScriptSteps extends SharedSteps {
  private final LoopSamples samples = new LoopSamples(queue);

  ScriptSteps(ServerPlan plan, KnownWorkers workers) {
    super(plan, workers);
  }

  void open(Loop loop) {
    skip(samples.open(loop));
    stopAt(loop.end());
  }

  @Override
  SampleQueue.Choice choice(KnownWorker worker, boolean standsBack) {
    return samples.choice(!workers.divides(worker), standsBack);
  }

  @Override
  @Nullable Samples take(KnownWorker worker, Work work, SampleQueue.Choice choice) {
    return samples.take(worker.id().slot(), work, choice);
  }

  /** A script's step may do more than train, such as logging its samples or counting them. */
  @Override
  boolean racesRounds() {
    return false;
  }
}
