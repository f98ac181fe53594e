package org.estafette.memory;

import java.util.concurrent.atomic.AtomicInteger;

/** Takes over a lease, and says when its last holder has closed it. */
public final class WatchedLease implements Lease {
  private final Lease lease;
  private final Runnable released;
  private final AtomicInteger holders = new AtomicInteger(1);

  public WatchedLease(Lease lease, Runnable released) {
    this.lease = lease;
    this.released = released;
  }

  @Override
  public FlatVector vector() {
    return lease.vector();
  }

  @Override
  public Lease retain() {
    lease.retain();
    holders.incrementAndGet();
    return this;
  }

  @Override
  public boolean exclusive() {
    return lease.exclusive();
  }

  @Override
  public void close() {
    lease.close();
    if (holders.decrementAndGet() == 0) {
      released.run();
    }
  }
}
