package org.estafette.algorithm.scheduler;

import org.jspecify.annotations.Nullable;

/** Hands out the samples of a {@link SampleQueue} that belong to a script's present loop. */
public final class LoopSamples {
  private final SampleQueue queue;
  private Loop loop = Loop.UNKNOWN;
  private @Nullable Stretches stretches;

  /**
   * @param queue counts a step as {@link Loop#UNITS} samples
   */
  public LoopSamples(SampleQueue queue) {
    this.queue = queue;
  }

  /** The present loop. */
  public Loop loop() {
    return loop;
  }

  /**
   * Goes on with that loop.
   *
   * @return the number of samples that earlier loops have left over, which nobody gets any more
   */
  public long open(Loop next) {
    if (!next.equals(loop)) {
      loop = next;
      stretches = next.stretch() > 0 ? Stretches.of(queue, next) : null;
    }
    return queue.skipTo(next.start() * Loop.UNITS);
  }

  /** The samples that a worker can get. */
  public SampleQueue.Choice choice(boolean wholeBatches, boolean onlyFresh) {
    return new SampleQueue.Choice(loop.end() * Loop.UNITS, wholeBatches, onlyFresh);
  }

  /** Takes consecutive samples for that work, or for less; null if there are none. */
  public @Nullable Samples take(int worker, Work work, SampleQueue.Choice choice) {
    return stretches == null || choice.onlyFresh() || queue.left(choice) == 0
        ? queue.take(work, choice)
        : stretches.take(worker, work, choice.wholeBatches());
  }
}
