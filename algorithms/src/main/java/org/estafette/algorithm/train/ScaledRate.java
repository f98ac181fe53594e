package org.estafette.algorithm.train;

/**
 * A schedule whose rate grows with the number of workers, for a server that averages their pushes.
 *
 * <p>Workers that add up their steps all correct the same error before they hear of each other, and
 * overshoot together. If each takes longer steps instead, it goes about as far as all of them will,
 * and its next gradient already sees that. Their mean then goes no farther, however late it is
 * taken. CoCoA+ (arXiv 1502.03508) scales its local problems for the same reason.
 *
 * @param alone the schedule of a worker that is alone
 * @param limit m: if all workers take n steps during one of a worker's own, its rate is n·m/(n + m
 *     − 1) times as high. That is how the best rate grows with the batch (arXiv 1812.06162): in
 *     proportion while noise limits it, and no further once curvature does
 */
public record ScaledRate(LearningRate alone, double limit) implements LearningRate {
  /** Many workers pass a short warm-up in one step, while Adam's first steps are its longest. */
  private static final double WARM_UP_STEPS = 2;

  @Override
  public double at(double scheduleStep) {
    return alone.at(scheduleStep);
  }

  @Override
  public double at(TrainOrder order, double step) {
    double workers = Math.max(1, order.scheduleStride());
    double position = order.scheduleStep(step);
    double others = workers - 1;
    double growth = workers * limit / (others + limit) - 1;
    double factor = 1 + growth * Math.min(1, position / (WARM_UP_STEPS * workers));
    // A schedule may begin and end at 0. That must not cost every worker a step at each end.
    return factor * alone.at(Math.max(position - others, others / 2));
  }
}
