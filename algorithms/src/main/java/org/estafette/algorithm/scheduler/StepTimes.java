package org.estafette.algorithm.scheduler;

import static org.estafette.algorithm.scheduler.Constants.BRIEF_STEP;
import static org.estafette.algorithm.scheduler.Constants.CHANCE;
import static org.estafette.algorithm.scheduler.Constants.COLD_ROUNDS;
import static org.estafette.algorithm.scheduler.Constants.COLD_SECONDS;
import static org.estafette.algorithm.scheduler.Constants.FADING;
import static org.estafette.algorithm.scheduler.Constants.FIRST_ERROR;
import static org.estafette.algorithm.scheduler.Constants.PUNCTUAL;
import static org.estafette.algorithm.scheduler.Constants.REMEMBERED_STEPS;
import static org.estafette.algorithm.scheduler.Constants.ROUGHLY;
import static org.estafette.algorithm.scheduler.Constants.USUAL_FACTOR;

import org.estafette.algorithm.RoundReport;

/**
 * Estimates from a worker's past rounds how long its next step will take, on a batch of any size. A
 * step has a fixed cost and a cost for each sample.
 */
public final class StepTimes {
  /** The state that a simulation saves besides {@link #step}. */
  public record State(double fixedShare, double error, double lastShare, double lastSeconds) {}

  private double step = Double.NaN;
  private double fixedShare;

  /** The usual error of the estimate, as a share of it. */
  private double error = FIRST_ERROR;

  /** The batch share and the time of an earlier step, for comparison with another batch size. */
  private double lastShare = 1;

  private double lastSeconds;

  /** The seconds of a step on a whole batch; NaN if they are not known. */
  public double step() {
    return step;
  }

  /** The seconds of a step on that share of a batch. */
  public double step(double share) {
    return step * timeShare(share);
  }

  /** The seconds of a step on a whole batch, if {@code work} took {@code total} seconds. */
  public double wholeStep(Work work, double total) {
    return total / work.steps() / timeShare(work.share());
  }

  private double timeShare(double share) {
    return fixedShare + (1 - fixedShare) * share;
  }

  public void set(double seconds) {
    step = seconds;
  }

  /**
   * Records a reported round, whose steps had that share of a batch.
   *
   * @param delay the seconds for which its update was held up, such as by a bad link
   */
  public void record(RoundReport report, double share, double delay) {
    if (share == 1 || report.tokens() > 0) { // The last part of an epoch may be empty.
      record(new Work(report.steps(), share), report.seconds(), delay);
    }
  }

  void record(Work work, double total, double delay) {
    double seconds = total / work.steps();
    if (!(seconds > 0 && Double.isFinite(seconds))) {
      return;
    }
    double expected = step(work.share());
    if (expected > 0 && !isOtherSize(work.share())) {
      // One pause must not make a worker look unpunctual.
      double off = Math.max(Math.abs(Math.log(seconds / expected)), delay / total);
      error += (Math.min(off, 2 * FIRST_ERROR) - error) / (1 + REMEMBERED_STEPS);
    }
    updateFixedShare(work.share(), seconds);
    double whole = wholeStep(work, total);
    boolean usual = whole < USUAL_FACTOR * step && step < USUAL_FACTOR * whole;
    step = usual ? step + (whole - step) * work.steps() / (work.steps() + REMEMBERED_STEPS) : whole;
  }

  /**
   * Estimates the fixed cost from two batch sizes. Without it, a GPU whose time hardly depends on
   * the batch would look slower with each smaller batch, until it was left with one sample.
   */
  private void updateFixedShare(double share, double seconds) {
    boolean otherSize = isOtherSize(share);
    if (otherSize && lastSeconds > 0) {
      double ofSamples = (seconds - lastSeconds) / (share - lastShare);
      double fixed = seconds - ofSamples * share;
      double measured = ofSamples > 0 ? Math.clamp(fixed / (fixed + ofSamples), 0, 1) : 1;
      // Two noisy times at similar batch sizes say little about the line through them.
      double doubt = error * Math.max(share, lastShare) / Math.abs(share - lastShare) / ROUGHLY;
      fixedShare += (measured - fixedShare) / (2 + doubt * doubt);
    } else if (share == 1) {
      fixedShare *= FADING; // Whole batches say nothing about the fixed cost.
    }
    if (otherSize || share == lastShare || lastSeconds == 0) {
      lastShare = share;
      lastSeconds = seconds;
    }
  }

  private boolean isOtherSize(double share) {
    return share > CHANCE * lastShare || lastShare > CHANCE * share;
  }

  /**
   * The worker's pace without its link. Until its steps prove it slow, it keeps whole batches and
   * does not wait.
   *
   * @param mostParts into which it can divide a batch
   * @param mayWait whether the others can take its samples
   * @param rounds that it has begun so far
   * @param leastStep a lower bound on a whole step, from a round that is not back yet; otherwise 0
   */
  public Pace pace(int mostParts, boolean mayWait, long rounds, double leastStep) {
    double whole = leastStep > 0 && !(step > leastStep) ? leastStep : step;
    int parts = Double.isNaN(whole) || provesSlow(whole, rounds) ? mostParts : 1;
    boolean punctual = error < PUNCTUAL;
    boolean waits = mayWait && provesSlow(whole * timeShare(1.0 / parts), rounds);
    return new Pace(
        whole, fixedShare, parts, 0, punctual, waits, Double.POSITIVE_INFINITY, 0, false);
  }

  /** Whether a step of so many seconds, after so many rounds, is proof that its worker is slow. */
  private static boolean provesSlow(double seconds, long rounds) {
    return seconds > (rounds < COLD_ROUNDS ? COLD_SECONDS : BRIEF_STEP);
  }

  public State state() {
    return new State(fixedShare, error, lastShare, lastSeconds);
  }

  public void restore(State saved) {
    fixedShare = saved.fixedShare();
    error = saved.error();
    lastShare = saved.lastShare();
    lastSeconds = saved.lastSeconds();
  }

  /** Forgets everything, because another worker has taken this one's place. */
  public void forget() {
    step = Double.NaN;
    restore(new State(0, FIRST_ERROR, 1, 0));
  }
}
