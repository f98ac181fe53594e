package org.estafette.algorithm;

/**
 * How far a push is compressed.
 *
 * @param bits of each element that it carries
 * @param fragments of the model that take turns; 1 if each push has all of it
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
   * Whether it is a level of long rounds, in which a worker follows its own steps until a fragment
   * has its turn. One bit loses too much of so many steps.
   */
  public boolean isLong() {
    return fragments > 1 && bits > 1;
  }
}
