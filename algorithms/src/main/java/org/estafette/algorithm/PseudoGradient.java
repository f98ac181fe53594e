package org.estafette.algorithm;

import org.estafette.memory.Lease;

/**
 * A worker's push: its parameters at the start of the round minus those after its local steps. The
 * server subtracts it.
 *
 * @param header {@code version} is the one that the round started from
 * @param delta Δ, shape (d)
 * @param report report on the round
 */
public record PseudoGradient(Header header, Lease delta, RoundReport report)
    implements Update.Contribution {
  @Override
  public void discard() {
    delta.close();
  }
}
