package org.estafette.bench.step;

/** A training loop to measure. */
interface StepLoop extends AutoCloseable {
  /**
   * Trains {@code steps} steps.
   *
   * @return the last loss
   */
  double run(int steps);

  /** CPU time that its process has used so far, in nanoseconds. */
  long cpuNanos();

  @Override
  void close();
}
