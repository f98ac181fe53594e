package org.estafette.algorithm.scheduler;

/** Decides when the workers of a run without a server are told their new paces. */
public interface PaceRules {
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

  /** Whether workers that announce their speeds get their paces before any round is reported. */
  boolean trustsAnnouncedSpeeds();
}
