package org.estafette.algorithm.pace;

import org.apiguardian.api.API;
import org.estafette.algorithm.RoundReport;

/** The samples of a step, each of which has so many tokens, and how a slow worker cuts them. */
@API(status = API.Status.STABLE)
public record BatchSize(int samples, int sampleTokens) {
  /** A batch that is never cut. */
  public static final BatchSize INDIVISIBLE = new BatchSize(1, 1);

  /** A worker that nearly finishes a batch in time is worth the wait, and keeps its speed known. */
  private static final double NEARLY_WHOLE = 0.8;

  /** Rounds between two in which a worker is tried on twice its share. */
  private static final int TRIAL_PERIOD = 32;

  /**
   * The share, in whole samples, for a worker that computes so many batches in a round. Now and
   * then it is doubled, or a machine whose time hardly depends on the batch would never recover
   * from one slow step.
   */
  public double shareFor(double batches, long round) {
    if (!(batches < NEARLY_WHOLE)) {
      return 1;
    }
    double share = Math.max(1, Math.floor(batches * samples + 0.1)) / samples;
    return round % TRIAL_PERIOD == TRIAL_PERIOD - 1 ? Math.min(1, 2 * share) : share;
  }

  /** The share that a round has really taken. Only single steps are cut. */
  public double shareOf(RoundReport report) {
    return report.steps() > 1
        ? 1
        : (double) Math.clamp(report.tokens() / sampleTokens, 1, samples) / samples;
  }

  /** The samples that a share leaves out. */
  public long lacking(double share) {
    return samples - Math.round(share * samples);
  }

  /** The same for all steps of a run so far, whose batch may have been another. */
  public long lacking(long steps, long tokens) {
    long lacking = equals(INDIVISIBLE) ? 0 : steps * samples - tokens / sampleTokens;
    return samples == 1 ? Math.max(0, lacking) : lacking;
  }

  /**
   * The seconds of a whole batch, after that share of one has taken so long. A part may take more
   * than its part of the time. If that always made a worker seem slower, its batch would shrink
   * without end.
   *
   * @param before the estimate so far; NaN for none
   */
  public static double secondsOfWhole(double before, double seconds, double share) {
    double most = seconds / share;
    return before < most ? Math.max(before, Math.max(seconds, most / 2)) : most;
  }
}
