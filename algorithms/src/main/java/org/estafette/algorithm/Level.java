package org.estafette.algorithm;

/**
 * The compression of a push.
 *
 * @param bits the bits of each element that it carries
 * @param fragments the number of parts of the model that are sent in turn; 1 if each push carries
 *     all
 */
public record Level(int bits, int fragments) {
  /** No compression. */
  public static final Level PLAIN = new Level(Float.SIZE, 1);

  /** The smallest push of a run whose rounds are short. */
  public static final Level QUARTER_BIT = new Level(1, 4);

  /** The most fragments of long rounds. */
  public static final int MOST_FRAGMENTS = 32;

  /** The bits of a push for each parameter of the model. */
  public double perParameter() {
    return (double) bits / fragments;
  }

  /**
   * Whether long rounds use this level. A fragment then holds several steps, of which one bit would
   * lose too much.
   */
  public boolean isLong() {
    return fragments > 1 && bits > 1;
  }
}
