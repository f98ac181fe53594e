package org.estafette.algorithm.guard;

import java.util.Arrays;

/**
 * The typical norm of each worker, while there are only a few. The median of all pushes cannot tell
 * which of them differs, because the fastest may have sent most.
 */
final class WorkerNorms {
  private static final int WORKERS = 8;

  /** The pushes from which a worker's typical norm is taken. */
  private static final int WINDOW = 8;

  private static final int MIN_PUSHES = 4;

  private final Worker[] workers = new Worker[WORKERS];
  private final double[] others = new double[WORKERS];
  private int size;

  private static final class Worker {
    final int slot;
    final TypicalNorm typical = new TypicalNorm(WINDOW);
    long pushes;

    Worker(int slot) {
      this.slot = slot;
    }
  }

  void add(PushSize push) {
    int i = indexOf(push.slot());
    if (i == WORKERS) {
      return;
    }
    if (i == size) {
      workers[size++] = new Worker(push.slot());
    }
    workers[i].typical.add(push.norm() / push.scale(), push.steps());
    workers[i].pushes++;
  }

  private int indexOf(int slot) {
    int i = 0;
    while (i < size && workers[i].slot != slot) {
      i++;
    }
    return i;
  }

  void forget(int slot) {
    int i = indexOf(slot);
    if (i < size) {
      workers[i] = workers[--size];
    }
  }

  /** Whether the table is full, so that there may be workers that it does not track. */
  boolean full() {
    return size == WORKERS;
  }

  /**
   * The median of the other workers' typical norms for such a push; NaN if none has one. Between
   * two middle values, the result is as close to the push's norm as they allow, since either may be
   * wrong.
   */
  double ofOthers(PushSize push) {
    int n = 0;
    for (int i = 0; i < size; i++) {
      if (workers[i].slot != push.slot() && workers[i].pushes >= MIN_PUSHES) {
        others[n++] = workers[i].typical.after(push.steps()) * push.scale();
      }
    }
    Arrays.sort(others, 0, n);
    return n == 0 ? Double.NaN : Math.clamp(push.norm(), others[(n - 1) / 2], others[n / 2]);
  }

  void clear() {
    size = 0;
  }
}
