package org.estafette.algorithm.scheduler;

/** What becomes of a worker whose work does not fit into the round that the others share. */
public enum Timing {
  /** It waits, because a round ends only when all its workers are done. */
  SYNCHRONOUS,
  /** It takes longer rounds of its own, while the others meet at a deadline. */
  DEADLINE,
  /** There is no common round, and every worker pushes when it is done. */
  FREE
}
