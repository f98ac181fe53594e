package org.estafette.algorithm.schedule;

import org.estafette.algorithm.train.LearningRate;

/**
 * A cosine schedule that a run joins at another rate, because its length has changed. A lower rate
 * warms up until it meets the schedule, and a higher one falls to the floor by the end.
 *
 * @param from the step at which the run joins it
 * @param first the rate that the run has there
 */
record ResumedCosine(WarmupCosine whole, double from, double first) implements LearningRate {
  @Override
  public double at(double t) {
    double step = Math.max(t, from);
    double planned = whole.at(step);
    double there = whole.at(Math.max(from, whole.warmup()));
    if (first > there && there > whole.floor()) {
      return whole.floor()
          + (planned - whole.floor()) * (first - whole.floor()) / (there - whole.floor());
    }
    double risen =
        whole.warmup() == 0 ? whole.peak() : first + whole.peak() * (step - from) / whole.warmup();
    return Math.min(risen, whole.at(Math.max(step, whole.warmup())));
  }
}
