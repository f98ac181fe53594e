package org.estafette.algorithm.server;

/**
 * Consecutive steps of the shared shard that were handed out, and are not in the model.
 *
 * @param start the first of them
 * @param steps their number
 * @param slot the worker that has them as its round, or {@link #NOBODY}
 * @param samples that they have together, if those are not whole batches; otherwise 0
 */
public record OpenSteps(long start, int steps, int slot, long samples) {

  /** The steps wait to be handed out again. */
  public static final int NOBODY = -1;
}
