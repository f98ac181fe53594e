package org.estafette.algorithm.data;

/**
 * How a dataset makes batches of its samples.
 *
 * @param order the order of the samples in an epoch
 * @param packTokens the tokens up to which a sequence is filled with examples; 0 for the context. A
 *     longer example gets a sequence of its own
 */
public record Batching(DataOrder order, int packTokens) {
  /** Shuffled, in full sequences. */
  public static final Batching DEFAULT = new Batching(new ShuffledOrder(), 0);
}
