package org.estafette.algorithm.data;

import java.util.Optional;

/**
 * A dataset that knows how many validation samples it has, so that each can be measured exactly
 * once. Its validation batches go through the samples in a fixed order and then begin again, also
 * for a step beyond {@link Dataset#validationBatches}.
 */
public interface CountedValidation extends Dataset {
  /** Samples of full size: rows, or windows of a text. */
  long validationSamples();

  /** What follows the last full window of a text, as one shorter sequence. */
  default Optional<Batch.Tokens> validationTail() {
    return Optional.empty();
  }
}
