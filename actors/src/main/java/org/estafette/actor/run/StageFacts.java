package org.estafette.actor.run;

import java.util.Locale;

/**
 * What a stage host must know of a run beyond its configuration, as it reads neither the data nor
 * the whole model.
 *
 * @param vocabulary of the model
 * @param parameters that are trained in the whole model, by which a host checks its own picture
 * @param steps the run's length in local steps, over which the learning rate falls
 * @param worker the least that a worker with the whole model needs besides its JVM
 * @param layer bytes that the smallest stage needs
 */
public record StageFacts(int vocabulary, long parameters, long steps, Need worker, long layer) {
  private static final int MAX_VOCABULARY = 1 << 24;

  /**
   * Bytes of memory.
   *
   * @param host that are in main memory on any machine
   * @param device that are on the GPU if there is one
   */
  public record Need(long host, long device) {}

  /**
   * @throws IllegalArgumentException if a number is out of range
   */
  public StageFacts {
    if (vocabulary < 1 || vocabulary > MAX_VOCABULARY || steps < 1) {
      throw new IllegalArgumentException(
          String.format(
              Locale.ROOT,
              "vocabulary=%d, steps=%d (expected 1 to %d, and at least 1)",
              vocabulary,
              steps,
              MAX_VOCABULARY));
    }
  }
}
