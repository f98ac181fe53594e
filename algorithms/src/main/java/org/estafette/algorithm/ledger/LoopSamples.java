package org.estafette.algorithm.ledger;

import org.estafette.algorithm.scheduler.Work;
import org.jspecify.annotations.Nullable;

/** Hands out the samples of a {@link SampleQueue} that belong to a script's present loop. */
final class LoopSamples implements Dealing {
  private final SampleQueue queue;
  private Loop loop = Loop.UNKNOWN;
  private @Nullable Stretches stretches;

  /**
   * @param queue counts a step as {@link Loop#UNITS} samples
   */
  LoopSamples(SampleQueue queue) {
    this.queue = queue;
  }

  Loop loop() {
    return loop;
  }

  /** See {@link SampleLedger#open}. */
  long open(Loop next) {
    if (!next.equals(loop)) {
      loop = next;
      stretches = next.stretch() > 0 ? Stretches.of(queue, next) : null;
    }
    return queue.skipTo(next.start() * Loop.UNITS);
  }

  @Override
  public long left(Choice choice) {
    return queue.left(inLoop(choice));
  }

  @Override
  public @Nullable Samples take(int worker, Work work, Choice choice) {
    Dealing dealing =
        stretches == null || choice.onlyFresh() || left(choice) == 0 ? queue : stretches;
    return dealing.take(worker, work, inLoop(choice));
  }

  private Choice inLoop(Choice choice) {
    return choice.upTo(loop.end() * Loop.UNITS);
  }
}
