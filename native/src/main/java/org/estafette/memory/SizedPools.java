package org.estafette.memory;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/** Vectors for messages of any length, from a pool for each size. Thread-safe. */
public final class SizedPools {
  private static final long SMALLEST = 256;

  /** If more than this lies unused, as after the sizes have changed, the pools start afresh. */
  private static final long MAX_IDLE_BYTES = 128L << 20;

  private final Map<Long, VectorPool> pools = new HashMap<>();
  private final AtomicInteger leased = new AtomicInteger();

  /** A vector that is at least that long, and at most an eighth longer unless it is tiny. */
  public Lease lease(long elements) {
    long step = Math.max(SMALLEST, Long.highestOneBit(elements) / 8);
    long length = Math.max(1, Math.ceilDiv(elements, step)) * step;
    Lease lease = pool(length).lease();
    leased.incrementAndGet();
    return new WatchedLease(lease, leased::decrementAndGet);
  }

  public Lease leaseBytes(long bytes) {
    return lease(Math.ceilDiv(bytes, Float.BYTES));
  }

  private synchronized VectorPool pool(long length) {
    VectorPool pool = pools.get(length);
    if (pool == null || pool.outstanding() == pool.made()) {
      if (pools.values().stream().mapToLong(SizedPools::idleBytes).sum() > MAX_IDLE_BYTES) {
        pools.clear();
      }
      return pools.computeIfAbsent(
          length, n -> VectorPool.unbounded("messages", Precision.FLOAT32, n));
    }
    return pool;
  }

  private static long idleBytes(VectorPool pool) {
    return pool.length() * Float.BYTES * (pool.made() - pool.outstanding());
  }

  public int leased() {
    return leased.get();
  }
}
