package org.estafette.training.monitor;

import java.util.ArrayDeque;

/**
 * The tokens per second that all workers have computed of late: in the last half minute, or in the
 * last reports if these are rarer. It is measured from one burst of reports to another, because
 * synchronous workers report all at once.
 */
final class Throughput {
  private static final int MARKS = 16;
  private static final double SECONDS_PER_MARK = 2;
  private static final double LEAST_SILENCE = 10;

  private final ArrayDeque<Mark> marks = new ArrayDeque<>();
  private long computed;
  private long open;
  private boolean silent;

  private record Mark(double at, long tokens) {}

  /** The first round has been assigned. */
  void begin(double at) {
    marks.clear();
    marks.add(new Mark(at, computed));
  }

  /**
   * Steps that are lost do not lower the figure, since the other workers are as fast as before.
   *
   * @param counted tokens of a round that has just ended; 0 if none has
   * @param nowOpen tokens of all rounds that have not
   */
  void trained(double at, long counted, long nowOpen) {
    long more = counted + nowOpen - open;
    open = nowOpen;
    if (more <= 0) {
      return;
    }
    computed += more;
    silent = false;
    if (marks.size() > 1 && slot(marks.getLast().at()) == slot(at)) {
      marks.removeLast();
    }
    marks.add(new Mark(at, computed));
    if (marks.size() > MARKS) {
      marks.removeFirst();
    }
  }

  private static long slot(double at) {
    return (long) (at / SECONDS_PER_MARK);
  }

  /** The figure is out of date once no step has counted for twice as long as it covers. */
  void review(double at) {
    silent = !marks.isEmpty() && at - marks.getLast().at() > Math.max(LEAST_SILENCE, 2 * span());
  }

  private double span() {
    return marks.isEmpty() ? 0 : marks.getLast().at() - marks.getFirst().at();
  }

  /** 0 before the first step, and after a long silence. */
  double tokensPerSecond() {
    return silent || span() <= 0
        ? 0
        : (marks.getLast().tokens() - marks.getFirst().tokens()) / span();
  }
}
