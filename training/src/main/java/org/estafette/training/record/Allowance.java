package org.estafette.training.record;

/** The bytes that one kind of line may still add to a log. They grow with the run's time. */
final class Allowance {
  /** What each start may write, however large the log is. */
  private static final long AT_START = 200_000;

  private final long most;
  private final double perSecond;
  private double left;
  private double newest = Double.NaN;

  /**
   * @param most what a new log begins with, and the most that can be saved up
   * @param logBytes the size that the log has already
   */
  Allowance(long most, double perSecond, long logBytes) {
    this.most = most;
    this.perSecond = perSecond;
    this.left = (double) Math.max(AT_START, most - logBytes);
  }

  /** What is left at that second of the run; negative if more has been spent. */
  double left(double seconds) {
    if (seconds > newest) {
      left = Math.min((double) most, left + (seconds - newest) * perSecond);
    }
    newest = seconds <= newest ? newest : seconds;
    return left;
  }

  void spend(int bytes) {
    left -= bytes;
  }
}
