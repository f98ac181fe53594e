package org.estafette.algorithm.scheduler;

import org.estafette.algorithm.RoundReport;

/** Decides how the paces of workers without a server follow their reports. */
public interface PaceRules {
  /**
   * Takes a worker's round into the estimate of its steps.
   *
   * @param share of a batch that each step had
   */
  void stepped(StepTimes times, RoundReport report, double share);

  /**
   * Says after each report whether it is time for new paces.
   *
   * @param heard the workers in the graph that have reported a round
   * @param live all workers in the graph
   * @param cutOff whether the round was averaged with no neighbour
   */
  boolean isDue(int heard, int live, boolean cutOff);

  /** A worker has left the graph, so the others need new paces after the next report. */
  void changeSoon();

  /** The seconds to expect of an exchange, after the latest has taken so many. */
  double exchange(double latest);

  /** The factor that a worker gets for its updates, in place of the exact one. */
  double rounded(double factor);

  /** Whether workers that announce their speeds get their paces before any round is reported. */
  boolean trustsAnnouncedSpeeds();
}
