package org.estafette.algorithm.train;

/** What the learning rate says about the size of a step, so that a server can judge pushes. */
public enum StepScale {
  /** Nothing: the optimizer or the script chooses its own rates. */
  UNKNOWN,
  /** A step is proportional to the rate, and its size depends on the gradient or the weights. */
  PROPORTIONAL,
  /** A step moves the parameters by at most about the rate (root mean square), as Adam's do. */
  NORMALIZED;

  /** The highest rate in so many steps of a schedule if steps are normalized, and otherwise NaN. */
  public double peakRate(LearningRate rate, double steps) {
    if (this != NORMALIZED) {
      return Double.NaN;
    }
    double peak = 0;
    // A geometric series samples the warm-up densely.
    for (double step = steps; step > 0.5; step *= 0.8) {
      peak = Math.max(peak, rate.at(step));
    }
    return peak;
  }
}
