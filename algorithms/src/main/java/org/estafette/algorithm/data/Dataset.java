package org.estafette.algorithm.data;

import org.apiguardian.api.API;
import org.estafette.algorithm.tokenizer.ByteTokenizer;
import org.estafette.algorithm.tokenizer.Tokenizer;

/**
 * Training data in shards, and separate validation data. Users bring their own by naming a class
 * that implements {@code DatasetProvider} (see docs/bring-your-own.md).
 *
 * <p>Immutable and thread-safe: all workers of a node share one.
 */
@API(status = API.Status.STABLE)
public interface Dataset {
  /** Number of training shards. */
  int shards();

  /** Size of a shard, in {@link Batch#tokens() tokens}: its weight when shards are chosen. */
  long shardTokens(int shard);

  /** A new, empty batch of the form that this dataset fills. */
  Batch newBatch(int size);

  /**
   * Fills {@code batch} with the training batch of (shard, step): the same call gives the same
   * content, regardless of caller and order.
   *
   * @param shard 0 … {@link #shards()} − 1
   * @param step steps taken on this shard before
   */
  void fill(Batch batch, int shard, long step);

  /**
   * Fills {@code batch} with validation data.
   *
   * @param step 0 … {@link #validationBatches} − 1
   */
  void fillValidation(Batch batch, long step);

  /** How many validation batches of that size there are; at least 1. */
  long validationBatches(int batchSize);

  /** The tokenizer of its texts, which determines a model's vocabulary size. */
  default Tokenizer tokenizer() {
    return new ByteTokenizer();
  }

  /**
   * Mean bytes of validation text per token. Dividing the loss by it gives the loss per byte, which
   * is comparable across tokenizers.
   */
  default double bytesPerToken() {
    return 1;
  }
}
