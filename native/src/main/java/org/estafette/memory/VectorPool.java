package org.estafette.memory;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import org.estafette.notice.Require;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * A pool of reusable vectors of one length and precision, so that exchanging updates allocates no
 * vectors in steady state. Vectors are created on demand, up to the capacity. A large one takes
 * memory only while it is leased (see {@link Pages}), apart from the pool's {@linkplain #keeping
 * spares}. The values of a new lease are undefined.
 *
 * <p>Thread-safe. Leasing and returning take constant time.
 */
public final class VectorPool {
  private final String name;
  private final Precision precision;
  private final long length;
  private final int capacity;
  private final @Nullable LeakDetection detection;
  private final Object lock = new Object();
  private final List<FlatVector> free = new ArrayList<>();
  private int created;
  private int spares;

  /** The last so many of the free vectors have kept their memory. */
  private int kept;

  private int outstanding;

  private VectorPool(String name, Precision precision, long length, int capacity) {
    Require.argument(length >= 0, "pool %s: length=%s (expected >= 0)", name, length);
    Require.argument(capacity >= 1, "pool %s: capacity=%s (expected >= 1)", name, capacity);
    this.name = name;
    this.precision = precision;
    this.length = length;
    this.capacity = capacity;
    this.detection = LeakDetection.current();
  }

  /**
   * A pool of at most {@code capacity} vectors.
   *
   * @param name the pool's name in error messages
   */
  public static VectorPool bounded(String name, Precision precision, long length, int capacity) {
    return new VectorPool(name, precision, length, capacity);
  }

  /**
   * A pool without a limit.
   *
   * @param name the pool's name in error messages
   */
  public static VectorPool unbounded(String name, Precision precision, long length) {
    return new VectorPool(name, precision, length, Integer.MAX_VALUE);
  }

  /** Lets so many free vectors keep their memory, which spares their next use its page faults. */
  public VectorPool keeping(int count) {
    synchronized (lock) {
      spares = count;
    }
    return this;
  }

  /**
   * Takes over a vector and leases it, so that its memory is freed when the last holder closes.
   *
   * @param name the lease's name in error messages
   */
  public static Lease adopt(String name, FlatVector vector) {
    VectorPool pool = bounded(name, vector.precision(), vector.length(), 1);
    pool.free.add(vector);
    pool.created = 1;
    return pool.lease();
  }

  /**
   * Leases a vector, with one holder.
   *
   * @throws IllegalStateException if all vectors of a bounded pool are leased
   */
  public Lease lease() {
    Lease lease = tryLease();
    if (lease == null) {
      throw new IllegalStateException(
          Texts.format(
              "pool %s: all %s vectors are leased (close leases sooner, or raise the capacity)",
              name, capacity));
    }
    return lease;
  }

  /** As {@link #lease()}, but returns null if all vectors of a bounded pool are leased. */
  public @Nullable Lease tryLease() {
    FlatVector vector = acquire();
    if (vector == null) {
      return null;
    }
    PooledLease lease = new PooledLease(this, vector);
    if (detection != null) {
      detection.opened(lease, name);
    }
    return lease;
  }

  private @Nullable FlatVector acquire() {
    boolean keeps;
    synchronized (lock) {
      if (!free.isEmpty()) {
        kept = Math.max(0, kept - 1);
        outstanding++;
        // The vector returned last is the most likely to be in a cache.
        return free.removeLast();
      }
      if (created == capacity) {
        return null;
      }
      created++;
      outstanding++;
      keeps = spares > 0;
    }
    // Outside the lock: zeroing a large vector takes time.
    try {
      FlatVector vector = precision.zeros(length);
      if (keeps) {
        Pages.release(vector); // Or it would keep memory for parts that are never used.
      }
      return vector;
    } catch (Throwable e) {
      synchronized (lock) {
        created--;
        outstanding--;
      }
      throw e;
    }
  }

  private void release(PooledLease lease, FlatVector vector) {
    if (detection != null) {
      detection.closed(lease);
    }
    synchronized (lock) {
      if (kept < spares) {
        kept++;
        outstanding--;
        free.add(vector);
        return;
      }
    }
    Pages.release(vector);
    synchronized (lock) {
      outstanding--;
      free.add(free.size() - kept, vector);
    }
  }

  /** Maximum number of vectors; {@link Integer#MAX_VALUE} if unbounded. */
  public int capacity() {
    return capacity;
  }

  /** Vectors currently leased. */
  public int outstanding() {
    synchronized (lock) {
      return outstanding;
    }
  }

  /** Vectors created so far. */
  public int made() {
    synchronized (lock) {
      return created;
    }
  }

  public long length() {
    return length;
  }

  @Override
  public String toString() {
    return Texts.format("VectorPool[%s, %s×%d, leased %d]", name, precision, length, outstanding());
  }

  /**
   * A single lease. Lease objects are never reused, so that a late close cannot affect the next
   * holder of the vector.
   */
  private static final class PooledLease implements Lease {
    private static final AtomicIntegerFieldUpdater<PooledLease> HOLDERS =
        AtomicIntegerFieldUpdater.newUpdater(PooledLease.class, "holders");

    private final VectorPool pool;
    private final FlatVector vector;

    private volatile int holders = 1;

    PooledLease(VectorPool pool, FlatVector vector) {
      this.pool = pool;
      this.vector = vector;
    }

    @Override
    public FlatVector vector() {
      if (holders == 0) {
        throw closed("vector()");
      }
      return vector;
    }

    @Override
    public Lease retain() {
      if (HOLDERS.getAndUpdate(this, n -> n == 0 ? 0 : n + 1) == 0) {
        throw closed("retain()");
      }
      return this;
    }

    @Override
    public boolean exclusive() {
      return holders == 1;
    }

    @Override
    public void close() {
      int seen = HOLDERS.getAndUpdate(this, n -> Math.max(0, n - 1));
      if (seen == 0) {
        throw closed("close()");
      }
      if (seen == 1) {
        pool.release(this, vector);
      }
    }

    private IllegalStateException closed(String call) {
      return new IllegalStateException(
          Texts.format(
              "pool %s: %s on a lease that its last holder has closed (expected one close for the"
                  + " lease and one for every retain)",
              pool.name, call));
    }

    @Override
    public String toString() {
      return "Lease[pool " + pool.name + ", held " + holders + "×]";
    }
  }
}
