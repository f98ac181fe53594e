package org.estafette.algorithm;

import org.apiguardian.api.API;
import org.estafette.memory.Lease;

/**
 * A message to a neighbour that replaces all earlier ones: the sender's model, the relayed sum of
 * models, or the running total of what was sent over an edge. Only the newest is needed.
 *
 * @param header {@code generation} is the generation of the graph that the sender knows, {@code
 *     round} the sender's round
 * @param tag exchange and part within the round, and the mass
 * @param parameters shape (d)
 */
@API(status = API.Status.STABLE)
public record NeighbourModel(Header header, ExchangeTag tag, Lease parameters)
    implements Update.Conflatable {

  @Override
  public void discard() {
    parameters.close();
  }
}
