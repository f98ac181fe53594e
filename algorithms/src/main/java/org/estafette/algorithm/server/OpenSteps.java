package org.estafette.algorithm.server;

/**
 * Consecutive steps on the shared shard that were assigned and are not in the model.
 *
 * @param slot the worker whose round they are, or {@link #NOBODY}
 * @param samples their total number of samples if the batches are not whole; otherwise 0
 */
public record OpenSteps(long start, int steps, int slot, long samples) {

  /** The slot of steps that wait to be assigned again. */
  public static final int NOBODY = -1;
}
