package org.estafette.algorithm.model;

import org.estafette.algorithm.data.Batch;
import org.estafette.device.DeviceVector;

/** A model that continues texts. */
public interface LanguageModel extends Model {
  int vocabulary();

  /** Context length in tokens. */
  int context();

  /** Maximum tokens per pass; larger batches are split. */
  int tokensAtOnce();

  /**
   * Mean loss over the batch, in nats, with the model's own weights frozen.
   *
   * @param products receives what adapters need for their gradients; the same object in every call
   */
  double lossAndProducts(Batch batch, DeviceVector parameters, FrozenProducts products);

  /** Allocates a cache for one text; the caller closes it. */
  KeyValueCache newCache();

  /** The most elements of device memory that writing one text takes; 0 if that is unknown. */
  long cacheElements();

  /**
   * The logits that follow a text.
   *
   * @param tokens contains the tokens that follow those in the cache
   * @param from the first of them
   * @param count how many: one, or up to {@link #context} if the cache is empty
   * @param cache receives their keys and values
   * @param into one logit per token of the vocabulary
   */
  void logits(
      int[] tokens,
      int from,
      int count,
      DeviceVector parameters,
      KeyValueCache cache,
      float[] into);
}
