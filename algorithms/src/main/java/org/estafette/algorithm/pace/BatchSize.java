package org.estafette.algorithm.pace;

/**
 * The samples of a whole step.
 *
 * @param sampleTokens the tokens of each; 0 if samples are not counted by their tokens
 * @param leastOfFastest the fewest samples that the fastest worker takes, if the workers split one
 *     batch; {@code samples} if each worker has its own
 */
public record BatchSize(int samples, int sampleTokens, int leastOfFastest) {
  /** With a batch for each worker. */
  public BatchSize(int samples, int sampleTokens) {
    this(samples, sampleTokens, samples);
  }

  /** A batch that is never divided. */
  public static final BatchSize INDIVISIBLE = new BatchSize(1, 1);

  /** {@link #leastOfFastest} as a share of the batch. */
  public double leastShare() {
    return (double) leastOfFastest / samples;
  }

  /**
   * The samples in a saved model.
   *
   * @param saved their number, if the checkpoint has it; otherwise 0
   */
  public long samplesIn(long steps, long tokens, long saved) {
    if (saved > 0) {
      return saved;
    }
    if (sampleTokens == 0 || equals(INDIVISIBLE)) {
      return steps * samples;
    }
    return samples == 1 ? Math.min(steps, tokens / sampleTokens) : tokens / sampleTokens;
  }
}
