package org.estafette.algorithm;

import java.util.BitSet;
import java.util.List;

/**
 * Tells a member of a direct exchange which of the sums that their owners have sent it count.
 *
 * @param patience the seconds for which it waits for sums that it lacks
 * @param share of the parameters that the changes carry together, by which a simulation times them
 */
public record NamedSums(List<Change> changes, double patience, double share) {
  /**
   * What an exchange has added to the model.
   *
   * @param sums those of so many slices that count; the others are zero
   */
  public record Change(long exchange, int format, int slices, BitSet sums) {}
}
