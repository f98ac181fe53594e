package org.estafette.algorithm.peer;

import org.estafette.algorithm.scheduler.ExchangeTimes;

/**
 * Limits the whole models that an all-reduce sends its coordinator for checkpoints and validations.
 * On slow lines, each of them holds up the exchanges of all workers.
 */
public final class ModelTraffic {
  private static final double SHARE_OF_TIME = 0.1;

  private double askedAt;

  /** A worker has been asked for its model. */
  public void asked(double at) {
    askedAt = at;
  }

  /** Whether it is too early for another model from a worker that is not beside the coordinator. */
  public boolean rests(double at, ExchangeTimes times) {
    return times.ofWorkers().keySet().stream()
        .anyMatch(worker ->
            times.isSlowForModels(worker)
                && at < askedAt + times.modelSeconds(worker) / SHARE_OF_TIME);
  }
}
