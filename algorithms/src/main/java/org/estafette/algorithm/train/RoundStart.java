package org.estafette.algorithm.train;

import org.estafette.memory.Blocks;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.jspecify.annotations.Nullable;

/**
 * The initial parameters of a round whose push needs no preparation, and so can be read straight
 * from the trainer's vectors. The trainer may then return its push as a {@link Difference}.
 *
 * @param lease taken over
 * @param fragment the only blocks that the round's push will send; null if it may send any
 * @param encodes whether the push is expected to be encoded
 */
public record RoundStart(Lease lease, @Nullable Blocks fragment, boolean encodes) implements Lease {
  @Override
  public FlatVector vector() {
    return lease.vector();
  }

  @Override
  public RoundStart retain() {
    lease.retain();
    return this;
  }

  @Override
  public boolean exclusive() {
    return lease.exclusive();
  }

  @Override
  public void close() {
    lease.close();
  }
}
