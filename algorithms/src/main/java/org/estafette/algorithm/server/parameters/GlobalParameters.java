package org.estafette.algorithm.server.parameters;

import org.estafette.algorithm.Effects;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.estafette.memory.VectorPool;
import org.jspecify.annotations.Nullable;

/**
 * A server's parameters x. Once they are shared, readers get x itself, and the server moves to a
 * copy only if it must write while one of them still reads (copy on write).
 */
public final class GlobalParameters {
  private FlatVector vector;

  /** Null unless x is shared. */
  private @Nullable Lease lease;

  public GlobalParameters(FlatVector vector) {
    this.vector = vector;
  }

  public void share() {
    if (lease == null) {
      lease = VectorPool.adopt("initial parameters", vector);
    }
  }

  /** x, for reading. */
  public FlatVector vector() {
    return vector;
  }

  /** A lease under which {@code wanted} does not change; null unless that is x, and x is shared. */
  @SuppressWarnings("ReferenceEquality")
  public @Nullable Lease lend(FlatVector wanted) {
    return lease != null && wanted == vector ? lease.retain() : null;
  }

  /** x in a vector that nobody else reads. */
  public FlatVector forWriting(Effects effects) {
    Lease old = lease;
    if (old != null && !old.exclusive()) {
      Lease copy = effects.lease();
      copy.vector().copyFrom(vector);
      lease = copy;
      vector = copy.vector();
      old.close();
    }
    return vector;
  }

  public void close() {
    if (lease != null) {
      lease.close();
      lease = null;
    }
  }
}
