package org.estafette.memory;

import java.util.function.Supplier;
import org.apiguardian.api.API;

/**
 * A reference-counted lease on a pooled vector. Each holder closes it exactly once; call {@link
 * #retain()} for every additional holder. The vector returns to its pool when the last holder
 * closes.
 *
 * <p>Thread-safe: holders may close on different threads.
 */
@API(status = API.Status.STABLE)
public interface Lease extends AutoCloseable {
  /**
   * The vector.
   *
   * @throws IllegalStateException after the last close
   */
  FlatVector vector();

  /** The vector for reading. Unlike {@link #vector}, this need not decode an encoded one. */
  default ReadableVector values() {
    return vector();
  }

  /** Adds a holder; returns this. */
  Lease retain();

  /** Whether the caller is known to be the only holder, so that it may change the vector. */
  default boolean exclusive() {
    return false;
  }

  /**
   * Gives up this reference for one that is {@link #exclusive}: itself, or else a copy.
   *
   * @param leases provides the vector for a copy
   */
  default Lease toChange(Supplier<Lease> leases) {
    if (exclusive()) {
      return this;
    }
    Lease copy = leases.get();
    copy.vector().copyFrom(vector());
    close();
    return copy;
  }

  /** Releases one holder's reference. */
  @Override
  void close();

  /** A lease on a vector without a pool; closing it does nothing. */
  static Lease unpooled(FlatVector vector) {
    return new Lease() {
      @Override
      public FlatVector vector() {
        return vector;
      }

      @Override
      public Lease retain() {
        return this;
      }

      @Override
      public void close() {}
    };
  }
}
