package org.estafette.memory;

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

  /** Adds a holder; returns this. */
  Lease retain();

  /** Whether the caller is known to be the only holder, so that it may change the vector. */
  default boolean exclusive() {
    return false;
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
