package org.estafette.training.feature.stages;

import org.estafette.notice.Require;
import org.estafette.training.memory.WorkerNeed;

/**
 * What a stage host must know of a run beyond its configuration, as it reads neither the data nor
 * the whole model.
 *
 * @param vocabulary of the model
 * @param parameters that are trained in the whole model, by which a host checks its own picture
 * @param worker the least that a worker with the whole model needs besides its JVM and the data
 * @param layer the bytes that the smallest stage needs
 */
public record StageFacts(int vocabulary, long parameters, WorkerNeed worker, long layer) {
  private static final int MAX_VOCABULARY = 1 << 24;

  /**
   * @throws IllegalArgumentException if the vocabulary is out of range
   */
  public StageFacts {
    Require.argument(
        vocabulary >= 1 && vocabulary <= MAX_VOCABULARY,
        "vocabulary=%s (expected 1 to %s)",
        vocabulary,
        MAX_VOCABULARY);
  }
}
