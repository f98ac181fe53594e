package org.estafette.algorithm.train;

import org.apiguardian.api.API;

/** A learning-rate schedule. */
@API(status = API.Status.STABLE)
@FunctionalInterface
public interface LearningRate {
  /**
   * The learning rate of a local step.
   *
   * @param scheduleStep position in the schedule, in steps; may be a fraction
   */
  double at(double scheduleStep);

  /** A constant rate. */
  static LearningRate constant(double rate) {
    return scheduleStep -> rate;
  }
}
