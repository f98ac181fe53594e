package org.estafette.algorithm.train;

import org.apiguardian.api.API;
import org.estafette.memory.FlatVector;

/**
 * A worker's loss at parameters and batches of an optimizer's choice, for optimizers that need more
 * than the gradient of the current batch. Batches are numbered like the steps on the worker's
 * shard; every number has a batch. Each call costs as much as a step, or half of that without a
 * gradient.
 */
@API(status = API.Status.STABLE)
public interface Losses {
  /** The number of the current step's batch. */
  long batch();

  /** Number of batches, ending with {@link #batch}, averaged in the current gradient. */
  default int batches() {
    return 1;
  }

  /**
   * The weight of a batch's loss in a mean over several: 1, unless only some of its targets count.
   */
  default double weight(long batch) {
    return 1;
  }

  /** What a weighted sum over consecutive batches is divided by to give their mean; never 0. */
  default double divisor(long first, int count) {
    double sum = 0;
    for (int b = 0; b < count; b++) {
      sum += weight(first + b);
    }
    return sum == 0 ? 1 : sum;
  }

  /** The shard that batches are taken from, to tell workers' random numbers apart. */
  default int shard() {
    return 0;
  }

  /** The factor by which {@code inner.clip} scales a gradient; 1 if it is not clipped. */
  default double clipped(FlatVector gradient) {
    return 1;
  }

  /**
   * The mean loss over a batch, and its gradient.
   *
   * @param at the parameters
   * @param gradient overwritten; not {@code at}
   */
  double gradient(long batch, FlatVector at, FlatVector gradient);

  /** The mean loss over a batch. */
  double loss(long batch, FlatVector at);

  /**
   * The mean loss over a batch, and what {@link
   * org.estafette.algorithm.model.Model#forwardGradient} puts in place of its gradient.
   *
   * @throws UnsupportedOperationException if the model does not support it
   */
  default double forwardGradient(long batch, FlatVector at, FlatVector gradient) {
    throw new UnsupportedOperationException("no gradient without a backward pass");
  }
}
