package org.estafette.algorithm;

import org.estafette.memory.Lease;

/**
 * A message of the direct exchange that is neither a push nor an answer: a slice on its way to the
 * worker that sums it, such a sum, or an order of the server. No mailbox sees it.
 *
 * @param header {@code generation} is that of the server
 * @param bytes holds the message from its start
 */
public record DirectShare(Header header, Lease bytes) implements Update.Contribution {
  /** Returns a copy for another receiver, which retains the same bytes. */
  public DirectShare retain() {
    return new DirectShare(header, bytes.retain());
  }

  @Override
  public void discard() {
    bytes.close();
  }
}
