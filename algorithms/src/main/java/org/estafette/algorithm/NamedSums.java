package org.estafette.algorithm;

import java.util.BitSet;
import java.util.List;

/**
 * Tells a member of the direct exchange which of the slice sums that it receives are in the model.
 *
 * @param patience the seconds for which the member waits for missing sums
 * @param share the share of the parameters that the changes carry together, by which a simulation
 *     times them
 */
public record NamedSums(List<Change> changes, double patience, double share) {
  /**
   * What one exchange has added to the model.
   *
   * @param sums a bit for each slice whose sum counts; the other slices are zero
   */
  public record Change(long exchange, int format, int slices, BitSet sums) {}
}
