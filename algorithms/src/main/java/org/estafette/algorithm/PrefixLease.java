package org.estafette.algorithm;

import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.estafette.memory.ReadableVector;

/**
 * A leased vector of which only a prefix is sent; the receiver fills the rest with zeros, unless it
 * belongs to a {@link DirectShare}.
 *
 * @param lease holds the whole vector
 * @param elements length of the prefix
 */
public record PrefixLease(Lease lease, long elements) implements Lease {
  /** Bytes sent for an unencoded tensor. */
  public static long bytes(Lease tensor) {
    ReadableVector vector = tensor.values();
    long sent =
        tensor instanceof PrefixLease f ? Math.min(f.elements(), vector.length()) : vector.length();
    return sent * vector.precision().bytes();
  }

  @Override
  public FlatVector vector() {
    return lease.vector();
  }

  @Override
  public PrefixLease retain() {
    lease.retain();
    return this;
  }

  @Override
  public void close() {
    lease.close();
  }
}
