package org.estafette.algorithm.stage;

import java.util.Iterator;
import java.util.NoSuchElementException;
import org.apiguardian.api.API;

/**
 * The forward or backward pass of a micro-batch.
 *
 * @param microBatch its number within the round
 */
@API(status = API.Status.STABLE)
public record Pass(boolean forward, long microBatch) {
  /**
   * One forward, one backward (1F1B) over two ranges of micro-batches, each given by its first
   * number and the one after its last. A forward pass comes first unless it would be more than
   * {@code ahead} ahead of the next backward pass.
   */
  public static Iterator<Pass> alternating(
      long firstForward, long endForward, long firstBackward, long endBackward, int ahead) {
    return new Iterator<>() {
      private long forward = firstForward;
      private long backward = firstBackward;

      @Override
      public boolean hasNext() {
        return forward < endForward || backward < endBackward;
      }

      @Override
      public Pass next() {
        if (!hasNext()) {
          throw new NoSuchElementException();
        }
        return forward < endForward && (forward <= backward + ahead || backward >= endBackward)
            ? new Pass(true, forward++)
            : new Pass(false, backward++);
      }
    };
  }

  /** The passes of a step in a pipeline that stays full during updates. */
  public static Iterator<Pass> withoutFlush(Schedule.Step step, int ahead) {
    return alternating(
        step.first() == 0 ? 0 : Math.min(step.first() + ahead, step.total()),
        Math.min(step.end() + ahead, step.total()),
        step.first(),
        step.end(),
        ahead);
  }

  @Override
  public String toString() {
    return (forward ? "F" : "B") + microBatch;
  }
}
