package org.estafette.algorithm.data;

/**
 * A dataset whose validation samples each belong to a shard, so that the model of that shard can
 * score them. The samples and their batches are those of the same data without shards.
 */
public interface RoutedValidation extends Dataset {
  /** Fills a validation batch with its samples of one shard only, and pads the rest. */
  void fillValidation(Batch.Tokens batch, long step, int shard);

  /** The batches that cover every validation token once. */
  long coveringBatches(int batchSize);

  /** The tokens that a model reads in them. */
  long coveredTokens();

  /** The data that holds the tokens, which is another if this is only a view of it. */
  default Dataset source() {
    return this;
  }
}
