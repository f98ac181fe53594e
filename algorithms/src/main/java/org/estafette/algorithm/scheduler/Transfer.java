package org.estafette.algorithm.scheduler;

/**
 * How long an exchange of compressed updates has taken.
 *
 * @param bits of each parameter; 32 if they were not compressed, and below 1 for a fragment
 */
public record Transfer(double bits, double seconds) {

  /** One bit for each element of a quarter of the model. */
  public static final double FEWEST_BITS = 0.25;

  /** Whether the numbers can be true; nobody vouches for those of a guest. */
  boolean isPlausible() {
    return bits > 0 && bits <= Float.SIZE && seconds >= 0 && Double.isFinite(seconds);
  }
}
