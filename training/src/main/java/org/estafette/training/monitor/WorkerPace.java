package org.estafette.training.monitor;

/**
 * One worker's recent tokens per second, with its waits and exchanges. It is measured from report
 * to report over the last one or two spans, so neither the start nor the first step is in it.
 */
final class WorkerPace {
  /** A single step says too little, because steps differ in their tokens. */
  private static final int FEWEST_REPORTS = 2;

  /** A span that is faster than the one before by more than this shows a worker warming up. */
  private static final double GAIN = 1.2;

  /** After so many of its longest pauses, a worker no longer counts as training. */
  private static final double SILENT_PAUSES = 3;

  private static final double SILENT_SECONDS = 5;

  private record Mark(double at, long tokens) {
    double rateSince(Mark earlier) {
      return at > earlier.at ? (tokens - earlier.tokens) / (at - earlier.at) : 0;
    }
  }

  private Mark from;
  private Mark spanBegan;
  private Mark newest;
  private int reports;
  private double pause;
  private double pauseBefore;
  private boolean warm;

  /** Begins with a first report. */
  WorkerPace(double at, long tokens) {
    newest = new Mark(at, tokens);
    spanBegan = newest;
    from = newest;
  }

  /**
   * @param tokens all that the worker has trained on
   * @param pushed whether a round has ended with them
   * @param span the seconds after which older reports are forgotten
   */
  void report(double at, long tokens, boolean pushed, double span) {
    if (tokens > newest.tokens()) {
      reports++;
    } else if (!pushed) {
      return;
    }
    pause = Math.max(pause, at - newest.at());
    newest = new Mark(at, tokens);
    // Only whole rounds have the right share of exchanges, but the first figure cannot wait.
    if (reports >= FEWEST_REPORTS && at - spanBegan.at() >= span && (pushed || !warm)) {
      warm |= newest.rateSince(spanBegan) <= GAIN * spanBegan.rateSince(from);
      from = spanBegan;
      spanBegan = newest;
      reports = 0;
      pauseBefore = pause;
      pause = 0;
    }
  }

  /** Whether a whole span has been measured. */
  boolean hasSpan() {
    return spanBegan.at() > from.at();
  }

  /** Whether it has stopped getting faster. */
  boolean isWarm() {
    return warm;
  }

  /** 0 before its second report, and while it is silent. */
  double tokensPerSecond(double now) {
    double patience = SILENT_SECONDS + SILENT_PAUSES * Math.max(pause, pauseBefore);
    return now - newest.at() > patience ? 0 : newest.rateSince(from);
  }
}
