package org.estafette.algorithm.scheduler;

/**
 * How long an exchange of compressed updates has taken.
 *
 * @param bits of each parameter; 32 if they were not compressed. A fragment counts with its share
 *     of the model
 */
public record Transfer(double bits, double seconds) {

  /** Whether the numbers can be true; nobody vouches for those of a guest. */
  boolean isPlausible() {
    return bits > 0 && bits <= Float.SIZE && seconds >= 0 && Double.isFinite(seconds);
  }
}
