package org.estafette.training.monitor;

/**
 * One worker's applied answers per second. It is measured from push to push, which leaves out the
 * cold first round.
 */
final class AnswerRate {
  /** Steps differ much in their cost, since equal groups need no backward pass. */
  private static final int FEWEST_STEPS = 4;

  private double from = Double.NaN;
  private double to = Double.NaN;
  private long steps;
  private long applied;
  private double busySeconds;

  /** A round has ended; one that was refused has no answers and no seconds. */
  void pushed(double at, int roundSteps, long answers, double seconds) {
    to = at;
    if (Double.isNaN(from)) {
      from = at;
    } else {
      steps += roundSteps;
      applied += answers;
      busySeconds += seconds;
    }
  }

  boolean isKnown() {
    return steps >= FEWEST_STEPS && to > from;
  }

  double inRun() {
    return isKnown() ? applied / (to - from) : 0;
  }

  /** The rate without the waits between its rounds. */
  double alone() {
    return busySeconds > 0 ? applied / busySeconds : 0;
  }
}
