package org.estafette.algorithm.train;

import org.estafette.memory.Blocks;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.jspecify.annotations.Nullable;

/**
 * The parameters from which a round starts, for a worker whose codec reads the push straight from
 * the trainer's vectors. A trainer may answer it with a {@link Difference}.
 *
 * @param lease taken over
 * @param fragment the only blocks that the round's push will send; null if it may send any
 */
public record RoundStart(Lease lease, @Nullable Blocks fragment) implements Lease {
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
