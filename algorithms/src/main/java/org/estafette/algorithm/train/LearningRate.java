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

  /**
   * The learning rate of a step in a round.
   *
   * @param step 0 for the round's first; may be a fraction
   */
  default double at(TrainOrder order, double step) {
    return at(order.scheduleStep(step));
  }

  /** A constant rate. */
  static LearningRate constant(double rate) {
    return scheduleStep -> rate;
  }
}
