package org.estafette.algorithm.server.parameters;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.train.Difference;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Lease;
import org.estafette.memory.PackedVector;
import org.estafette.memory.ReadableVector;
import org.estafette.memory.VectorPool;
import org.jspecify.annotations.Nullable;

/**
 * A server's parameters x. Once they are shared, readers get x itself, and the server moves to a
 * copy only if it must write while one of them still reads (copy on write).
 *
 * <p>Small packed pushes are deferred until somebody reads x, so that a round's pushes take one
 * pass over memory. The result is the same as if each had been added at once.
 */
public final class GlobalParameters {
  private FlatVector vector;

  /** Null unless x is shared. */
  private @Nullable Lease lease;

  /** A push that is not in the vector yet, with the lease of its bytes. */
  private record Pending(PackedVector values, double factor, Lease push, Supplier<Lease> leases) {}

  private final List<Pending> pending = new ArrayList<>();

  public GlobalParameters(FlatVector vector) {
    this.vector = vector;
  }

  public void share() {
    if (lease == null) {
      lease = VectorPool.adopt("initial parameters", vector);
    }
  }

  public FlatVector vector() {
    addPending();
    return vector;
  }

  /** The length and the precision of x; its values may lack the latest pushes. */
  public ReadableVector shape() {
    return vector;
  }

  /** x ← x + factor·values. The lease {@code push}, which holds the values, is retained. */
  public void add(PackedVector values, double factor, Lease push, Effects effects) {
    pending.add(new Pending(values, factor, push.retain(), effects::lease));
    long bytes = pending.stream().mapToLong(each -> each.values().byteSize()).sum();
    // The deferred pushes together must not take more memory than half of x.
    if (!PackedVector.isSmall(values.byteSize(), vector.length())
        || 2 * bytes > Float.BYTES * vector.length()) {
      addPending();
    }
  }

  /** x ← x + factor·push. If x is still being read, the sum goes into its copy in the same pass. */
  public void add(Difference push, double factor, Effects effects) {
    Float32Vector x = (Float32Vector) vector;
    Lease before = lease;
    if (before == null || before.exclusive()) {
      push.addTo(x, x, factor);
      return;
    }
    lease = effects.lease();
    vector = lease.vector();
    try (before) {
      push.addTo((Float32Vector) vector, x, factor);
    }
  }

  private void addPending() {
    if (pending.isEmpty()) {
      return;
    }
    PackedVector.addAll(
        (Float32Vector) exclusive(pending.getLast().leases()),
        pending.stream().map(Pending::values).toList(),
        pending.stream().mapToDouble(Pending::factor).toArray());
    dropPending();
  }

  private void dropPending() {
    pending.forEach(each -> each.push().close());
    pending.clear();
  }

  /** A lease under which {@code wanted} does not change; null unless that is x, and x is shared. */
  @SuppressWarnings("ReferenceEquality")
  public @Nullable Lease lend(FlatVector wanted) {
    addPending();
    return lease != null && wanted == vector ? lease.retain() : null;
  }

  /** Returns x in a vector that nobody else reads. */
  public FlatVector forWriting(Effects effects) {
    addPending();
    return exclusive(effects::lease);
  }

  private FlatVector exclusive(Supplier<Lease> leases) {
    if (lease != null) {
      lease = lease.toChange(leases);
      vector = lease.vector();
    }
    return vector;
  }

  public void close() {
    dropPending();
    if (lease != null) {
      lease.close();
      lease = null;
    }
  }
}
