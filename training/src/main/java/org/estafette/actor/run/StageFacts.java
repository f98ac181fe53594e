package org.estafette.actor.run;

/**
 * What a stage host must know of a run beyond its configuration, as it reads neither the data nor
 * the whole model.
 *
 * @param vocabulary of the model
 * @param parameters that are trained in the whole model, by which a host checks its own picture
 * @param worker the least that a worker with the whole model needs besides its JVM and the data
 * @param layer the bytes that the smallest stage needs
 */
public record StageFacts(int vocabulary, long parameters, Need worker, long layer) {
  private static final int MAX_VOCABULARY = 1 << 24;

  /**
   * Bytes of memory.
   *
   * @param base the frozen model, of which a GPU has a copy
   * @param host in main memory on any machine
   * @param device on the GPU if there is one
   */
  public record Need(long base, long host, long device) {}

  /**
   * @throws IllegalArgumentException if the vocabulary is out of range
   */
  public StageFacts {
    if (vocabulary < 1 || vocabulary > MAX_VOCABULARY) {
      throw new IllegalArgumentException(
          "vocabulary=" + vocabulary + " (expected 1 to " + MAX_VOCABULARY + ")");
    }
  }
}
