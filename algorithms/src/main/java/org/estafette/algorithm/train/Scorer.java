package org.estafette.algorithm.train;

import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.model.Score;
import org.estafette.algorithm.model.TextGenerator;
import org.estafette.memory.Float32Vector;
import org.jspecify.annotations.Nullable;

/**
 * Measures a model on validation data, and writes samples with it. Used by one thread at a time.
 */
public interface Scorer extends AutoCloseable {
  /** Takes these parameters, which must not change while it uses them. */
  void load(Float32Vector parameters);

  /** The score on that many validation batches, from the first. */
  Score score(long batches);

  /** The measurement of one validation batch. */
  Measurement measureBatch(long index);

  /** The measurement of any batch. */
  Measurement measure(Batch batch);

  /** Whether it has measured a worker's copy of the loaded parameters, which is nearly the same. */
  default boolean measuredCopy() {
    return false;
  }

  /** Continues texts with the loaded parameters; null if the model writes none. */
  @Nullable TextGenerator generator();

  @Override
  void close();
}
