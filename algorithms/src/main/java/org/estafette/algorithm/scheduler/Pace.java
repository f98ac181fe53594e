package org.estafette.algorithm.scheduler;

import org.jspecify.annotations.Nullable;

/**
 * What the scheduler knows of a worker. Times are in seconds.
 *
 * @param step the time of a step on a whole batch; NaN if it is not known yet
 * @param fixedShare the share of that time that a smaller batch does not save
 * @param parts into which the worker can divide a batch; 1 if it takes only whole ones
 * @param exchange the time that sending an update and receiving the answer add to a round
 * @param punctual whether its update arrives when it is expected. That is not so if its steps vary
 *     widely
 * @param mayWait whether the run can do without it, and its speed is measured well enough to say so
 * @param leastStep a lower bound on an unknown step, from the time that the worker's first round
 *     has taken so far; infinite if no help can be expected from the worker
 * @param hidden the time of an overlapped exchange. The worker's rounds cannot be shorter
 * @param direct whether it takes part in the direct exchange, whose members must all send at once
 */
public record Pace(
    double step,
    double fixedShare,
    int parts,
    double exchange,
    boolean punctual,
    boolean mayWait,
    double leastStep,
    double hidden,
    boolean direct) {
  /** Keeps rounding errors from dropping a sample that fits exactly. */
  private static final double TIE = 1e-6;

  public boolean known() {
    return !Double.isNaN(step);
  }

  /** The least that the worker can do in a round. */
  public Work smallest() {
    return new Work(1, 1.0 / parts);
  }

  /** Rounds a share of a batch up to one that the worker can take. */
  double roundUp(double share) {
    return Math.ceil(share * parts - TIE) / parts;
  }

  /** The time that its steps take for that work. */
  public double seconds(Work work) {
    return work.steps() * step * (fixedShare + (1 - fixedShare) * work.share());
  }

  /** The time of an exchange, whether or not the worker trains meanwhile. */
  double link() {
    return Math.max(exchange, hidden);
  }

  /** The time of a round with that work, including its exchange. */
  double roundSeconds(Work work) {
    return Math.max(seconds(work) + exchange, hidden);
  }

  /** The most work that the worker can do in that time; null if even the smallest takes longer. */
  public @Nullable Work fit(double seconds) {
    double steps = Math.min(seconds / step + TIE, Integer.MAX_VALUE - 1);
    if (!(steps > 0)) {
      return null;
    }
    int whole = (int) steps;
    // One more step on smaller batches may use the rest of the time.
    int samples = (int) ((steps / (whole + 1) - fixedShare) / (1 - fixedShare) * parts);
    if ((long) samples * (whole + 1) > (long) whole * parts) {
      return new Work(whole + 1, (double) samples / parts);
    }
    return whole == 0 ? null : Work.whole(whole);
  }

  /** This pace for a smaller batch, whose size is the nearest share that the worker can take. */
  Pace withBatch(double share) {
    int fewer = Math.clamp(Math.round(share * parts), 1, parts);
    if (fewer == parts) {
      return this;
    }
    double seconds = seconds(new Work(1, (double) fewer / parts));
    double fixed = fixedShare * step / seconds;
    return new Pace(seconds, fixed, fewer, exchange, punctual, mayWait, leastStep, hidden, direct);
  }

  public Pace withExchange(double stall, double overlapped) {
    return new Pace(
        step, fixedShare, parts, stall, punctual, mayWait, leastStep, overlapped, direct);
  }

  Pace withDirect(boolean is) {
    return new Pace(step, fixedShare, parts, exchange, punctual, mayWait, leastStep, hidden, is);
  }

  /** This pace for a worker that may be told to wait, however little is known of its steps. */
  Pace dispensable() {
    return new Pace(step, fixedShare, parts, exchange, punctual, true, leastStep, hidden, direct);
  }

  public Pace withStep(double other) {
    return withStep(other, Double.POSITIVE_INFINITY);
  }

  Pace withStepOfAtLeast(double seconds) {
    return withStep(Double.NaN, seconds);
  }

  private Pace withStep(double other, double least) {
    return new Pace(other, fixedShare, parts, exchange, punctual, mayWait, least, hidden, direct);
  }
}
