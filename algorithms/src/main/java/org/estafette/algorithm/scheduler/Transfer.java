package org.estafette.algorithm.scheduler;

/**
 * The measured time of one exchange.
 *
 * @param bits of each parameter; 32 if they were not compressed. A fragment counts with its share
 *     of the model
 */
public record Transfer(double bits, double seconds) {

  /** Whether the numbers are possible, since a guest can report anything. */
  boolean isPlausible() {
    return bits > 0 && bits <= Float.SIZE && seconds >= 0 && Double.isFinite(seconds);
  }
}
