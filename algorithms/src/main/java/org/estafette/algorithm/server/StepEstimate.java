package org.estafette.algorithm.server;

import org.estafette.algorithm.RoundReport;

/** How a server expects the time of a worker's next step from those before. */
enum StepEstimate {
  /** All steps are the same work, so any change is one of the machine. */
  LATEST,

  /**
   * With rewards, answers differ in length, and equal groups need no backward pass. One round would
   * make a useful machine look too slow every now and then.
   */
  SMOOTHED;

  /** The earlier rounds together count as so many steps. */
  private static final double REMEMBERED_STEPS = 4;

  /** A larger change is a cold start or a pause, which is soon to be forgotten. */
  private static final double USUAL_FACTOR = 3;

  /**
   * The seconds of a step after this round.
   *
   * @param before NaN if there is no estimate yet
   */
  double after(double before, RoundReport round) {
    double seconds = round.secondsPerStep();
    boolean usual = seconds < USUAL_FACTOR * before && before < USUAL_FACTOR * seconds;
    return this == SMOOTHED && usual
        ? before + (seconds - before) * round.steps() / (round.steps() + REMEMBERED_STEPS)
        : seconds;
  }
}
