package org.estafette.algorithm.scheduler;

/** A worker of a server, as far as its rounds and the weight of its push depend on it. */
public interface ScheduledWorker extends TimedWorker {
  /** The worker's current round, or else its latest. */
  Round round();

  /** The steps of earlier rounds that are held back until this round's push. */
  int earlierSteps();

  /** The round's relative weight. */
  InFlight inFlight();

  /** Whether the round's push has yet to arrive. */
  boolean training();

  /** Whether it is in the run, and is expected to add to the model. */
  boolean active();

  /** Whether it is in quarantine, or has sent only bad pushes. */
  boolean distrusted();

  /** Whether its speed and link are measured, and no transfer of a whole model delays its round. */
  boolean predictable();

  /** Whether nobody else has its data. */
  boolean ownData();

  /** The whole batches that all active workers train while this one trains one. */
  double batchesOfAll();
}
