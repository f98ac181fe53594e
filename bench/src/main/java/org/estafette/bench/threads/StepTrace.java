package org.estafette.bench.threads;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.PriorityQueue;
import org.estafette.kernel.ComputeThreads;

/** The time of every piece of a step on one thread, and of the gaps between its shared work. */
final class StepTrace {
  /**
   * One hand-over.
   *
   * @param gap nanoseconds since the end of the one before
   * @param pieces nanoseconds of each piece
   */
  private record Shared(long gap, long[] pieces) {}

  private final List<Shared> shared = new ArrayList<>();
  private long last = System.nanoTime();
  private long lastGap;

  private StepTrace() {}

  static StepTrace of(Runnable step) {
    StepTrace trace = new StepTrace();
    try (var _ = ComputeThreads.redirect(trace::time)) {
      step.run();
    }
    trace.lastGap = System.nanoTime() - trace.last;
    return trace;
  }

  private void time(ComputeThreads.Work work, long count, long grain) {
    long gap = System.nanoTime() - last;
    long[] pieces = new long[Math.toIntExact(Math.ceilDiv(count, grain))];
    for (int i = 0; i < pieces.length; i++) {
      long start = System.nanoTime();
      work.run(i * grain, Math.min(count, (i + 1) * grain));
      pieces[i] = System.nanoTime() - start;
    }
    shared.add(new Shared(gap, pieces));
    last = System.nanoTime();
  }

  /**
   * Keeps the shorter time of each piece and gap, since one interruption would look like a limit.
   */
  void keepFaster(StepTrace other) {
    if (other.handOvers() != handOvers()) {
      throw new IllegalStateException(
          "hand-overs=" + other.handOvers() + " (expected " + handOvers() + " in every step)");
    }
    for (int i = 0; i < shared.size(); i++) {
      Shared mine = shared.get(i);
      Shared theirs = other.shared.get(i);
      long[] pieces = mine.pieces();
      Arrays.setAll(pieces, j -> Math.min(pieces[j], theirs.pieces()[j]));
      shared.set(i, new Shared(Math.min(mine.gap(), theirs.gap()), pieces));
    }
    lastGap = Math.min(lastGap, other.lastGap);
  }

  /** The time of the whole step. */
  double seconds() {
    return 1e-9 * (serialNanos() + sharedNanos());
  }

  int handOvers() {
    return shared.size();
  }

  /** The time outside of shared work. */
  long serialNanos() {
    return lastGap + shared.stream().mapToLong(Shared::gap).sum();
  }

  /** The time of all pieces. */
  long sharedNanos() {
    return shared.stream().flatMapToLong(s -> Arrays.stream(s.pieces())).sum();
  }

  /** What these cores would wait for the last piece of each operation, on average. */
  long waitingNanos(int processors) {
    return shared.stream().mapToLong(s -> span(s.pieces(), processors)).sum()
        - sharedNanos() / processors;
  }

  /** The time until all pieces are done, if each goes to the first core that is free. */
  private static long span(long[] pieces, int processors) {
    PriorityQueue<Long> free = new PriorityQueue<>();
    long end = 0;
    for (long piece : pieces) {
      long done = (free.size() < processors ? 0 : free.remove()) + piece;
      free.add(done);
      end = Math.max(end, done);
    }
    return end;
  }

  /** The time of all hand-overs, if each helper had to be asked in turn. */
  long handOverNanos(int processors, HandOver cost) {
    return shared.stream()
        .mapToLong(s ->
            cost.after(s.gap())
                + (Math.min(processors, s.pieces().length) - 2L) * cost.spinningNanos())
        .sum();
  }
}
