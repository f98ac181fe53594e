package org.estafette.algorithm.pace;

import org.apiguardian.api.API;
import org.estafette.algorithm.RoundReport;

/**
 * The samples of a whole step.
 *
 * @param sampleTokens the tokens of each; 0 if samples are not counted by their tokens
 * @param leastOfFastest the samples that the fastest worker takes at least, if a crowd shares one
 *     batch; {@code samples} if each worker has its own
 */
@API(status = API.Status.STABLE)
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

  /**
   * The share of a batch for a worker that computes so many batches in a round.
   *
   * @deprecated the server's scheduler chooses it, and gives it as {@code TrainOrder.share}
   */
  @Deprecated
  public double shareFor(double batches, long round) {
    if (!(batches < 0.8)) {
      return 1;
    }
    double share = Math.max(1, Math.floor(batches * samples + 0.1)) / samples;
    return round % 32 == 31 ? Math.min(1, 2 * share) : share;
  }

  /**
   * The share of a batch that a round of one step has taken.
   *
   * @deprecated a round takes its {@code TrainOrder.share}
   */
  @Deprecated
  public double shareOf(RoundReport report) {
    return report.steps() > 1 || sampleTokens == 0
        ? 1
        : (double) Math.clamp(report.tokens() / sampleTokens, 1, samples) / samples;
  }

  /**
   * The samples that a share leaves out.
   *
   * @deprecated use {@link #samplesIn}
   */
  @Deprecated
  public long lacking(double share) {
    return samples - Math.round(share * samples);
  }

  /**
   * The samples that so many steps have left out.
   *
   * @deprecated use {@link #samplesIn}
   */
  @Deprecated
  public long lacking(long steps, long tokens) {
    return steps * samples - samplesIn(steps, tokens, 0);
  }

  /**
   * The seconds of a whole batch, after that share of one has taken so long.
   *
   * @deprecated the server's scheduler estimates them
   */
  @Deprecated
  public static double secondsOfWhole(double before, double seconds, double share) {
    double most = seconds / share;
    return before < most ? Math.max(before, Math.max(seconds, most / 2)) : most;
  }
}
