package org.estafette.algorithm.guard;

/**
 * The median of recent norms, for rounds that differ in length. The norm after H local steps grows
 * like H if they are aligned, and like √H if they are mostly noise. The typical norm is the larger
 * of the two estimates, each from the median of the norms divided by their own H or √H.
 */
final class TypicalNorm {
  private final RunningMedian perStep;
  private final RunningMedian perRoot;

  TypicalNorm(int window) {
    this.perStep = new RunningMedian(window);
    this.perRoot = new RunningMedian(window);
  }

  void add(double norm, int steps) {
    perStep.add(norm / steps);
    perRoot.add(norm / Math.sqrt(steps));
  }

  /** NaN without any norm. */
  double after(int steps) {
    return Math.max(perStep.median() * steps, perRoot.median() * Math.sqrt(steps));
  }

  void clear() {
    perStep.clear();
    perRoot.clear();
  }
}
