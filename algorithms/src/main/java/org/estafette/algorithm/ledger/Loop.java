package org.estafette.algorithm.ledger;

/**
 * The steps of one loop in a user's script. The steps of all its loops are numbered in a row.
 *
 * @param end the step after its last; {@link #ENDLESS} if it has none, or that is not known yet
 * @param stretch the steps of an epoch, if each worker should go through consecutive ones because
 *     its loader reads ahead; otherwise 0
 */
public record Loop(long start, long end, long stretch) {
  /** More steps than any run takes, and few enough to be numbered. */
  public static final long ENDLESS = 1L << 39;

  /** The loop of a run whose scripts have not said anything yet. */
  public static final Loop UNKNOWN = new Loop(0, ENDLESS, 0);

  /**
   * The units in which a script's step is counted. Only the script knows its batch, and this number
   * is divisible by most small batch sizes.
   */
  public static final int UNITS = 6720;
}
