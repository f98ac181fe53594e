package org.estafette.algorithm.train;

/**
 * A schedule whose rate grows with the number of workers, for a server that averages their pushes.
 *
 * <p>Workers that add up their steps all correct the same error before they hear of each other, and
 * overshoot together. If each takes longer steps instead, it goes about as far as all of them will,
 * and its next gradient already sees that. Their mean then cannot overshoot, however late it is
 * taken. CoCoA+ (arXiv 1502.03508) scales its local problems for the same reason.
 *
 * @param alone the schedule of a worker that is alone
 * @param power a worker's rate is nᵖ times as high if all workers take n steps during one of its
 *     own. Where noise limits learning, 1 is best; where curvature does, about 0.5
 */
public record ScaledRate(LearningRate alone, double power) implements LearningRate {
  /** Beyond so many workers, a less noisy mean no longer allows longer steps. */
  private static final double MOST_WORKERS = 8;

  @Override
  public double at(double scheduleStep) {
    return alone.at(scheduleStep);
  }

  @Override
  public double at(TrainOrder order, double step) {
    double workers = Math.max(1, order.scheduleStride());
    // A warm-up begins at 0, which would waste the first step of every worker.
    double position = Math.max(order.scheduleStep(step), (workers - 1) / 2);
    return Math.pow(Math.min(workers, MOST_WORKERS), power) * alone.at(position);
  }
}
