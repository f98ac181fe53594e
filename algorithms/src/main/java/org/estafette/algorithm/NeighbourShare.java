package org.estafette.algorithm;

import org.estafette.memory.Lease;

/**
 * A message to a neighbour that must be counted exactly once: relayed gradients, a tracker,
 * push-sum mass, one half of a pairwise average. No other message replaces it.
 *
 * @param header {@code generation} is the generation of the graph that the sender knows, {@code
 *     round} the sender's round
 * @param tag exchange and part within the round, and the mass
 * @param values shape (d)
 */
public record NeighbourShare(Header header, ExchangeTag tag, Lease values)
    implements Update.Contribution {

  @Override
  public void discard() {
    values.close();
  }
}
