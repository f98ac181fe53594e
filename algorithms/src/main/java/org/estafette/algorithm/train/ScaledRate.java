package org.estafette.algorithm.train;

/**
 * A schedule whose rate grows with the number of workers, for a server that averages their pushes.
 *
 * <p>Workers that add up their steps all correct the same error before they hear of each other, and
 * overshoot together. If each takes longer steps instead, it goes about as far as all of them will,
 * and its next gradient already sees that. Their mean then goes no farther, however late it is
 * taken. CoCoA+ (arXiv 1502.03508) scales its local problems for the same reason.
 *
 * <p>If all workers take n steps during one of a worker's own, it takes the rate that suits a batch
 * n times as large (arXiv 1812.06162). A low rate is low because of noise, and grows n times. Near
 * the highest rate, curvature is the limit, which more workers do not lift. So they gain little at
 * the schedule's peak, and much while it falls.
 *
 * <p>That rate is n·r / (1 + (n − 1)·r / R), where r is a lone worker's and R is {@code
 * schedule.scaling} times its peak. The schedule runs n − 1 steps behind, so that every last step
 * still counts. The rule was chosen on a small model; on SmolLM2-135M, it was no better than one
 * factor for the whole run.
 *
 * @param alone the schedule of a worker that is alone
 * @param highest the rate that no number of workers reaches
 */
public record ScaledRate(LearningRate alone, double highest) implements LearningRate {
  @Override
  public double at(double scheduleStep) {
    return alone.at(scheduleStep);
  }

  @Override
  public double at(TrainOrder order, double step) {
    double others = Math.max(0, order.scheduleStride() - 1);
    // A schedule may begin and end at 0. That must not cost every worker a step at each end.
    double rate = alone.at(Math.max(order.scheduleStep(step) - others, others / 2));
    return (1 + others) * rate / (1 + others * rate / highest);
  }

  /**
   * The n such that a push must weigh 1 / n among {@code now} workers, if its learning rate was
   * scaled for {@code planned} workers.
   */
  public double workersToAverage(double rate, double planned, double now) {
    return planned + (now - planned) * Math.min(1, rate / highest);
  }
}
