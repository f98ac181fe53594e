package org.estafette.algorithm.scheduler;

/** A worker of a server, as far as its rounds and the weight of its push depend on it. */
public interface ScheduledWorker extends TimedWorker {
  /** Its current round, or else its latest. */
  Round round();

  /** The steps of earlier rounds that the push of this one will bring in full. */
  int earlierSteps();

  /** The share of the weights that this round has. */
  InFlight inFlight();

  /** Whether that round is still out. */
  boolean training();

  /** Whether it is in the run, and is expected to add to the model. */
  boolean active();

  /** Whether it is in quarantine, or has sent only bad pushes. */
  boolean distrusted();

  /** Whether speed and link are measured, and no whole model holds the round up. */
  boolean predictable();

  /** Whether nobody else has its data. */
  boolean ownData();

  /** The whole batches that all active workers train while this one trains one. */
  double batchesOfAll();
}
