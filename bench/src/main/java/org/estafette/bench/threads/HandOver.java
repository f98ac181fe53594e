package org.estafette.bench.threads;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.estafette.kernel.ComputeThreads;

/**
 * The median time to give an empty piece to a helper and to learn that it is done.
 *
 * @param spinningNanos right after the helper's last piece
 * @param asleepNanos after so long a pause that the helper has to be woken
 */
record HandOver(long spinningNanos, long asleepNanos) {
  static HandOver measure() {
    try (var _ = ComputeThreads.use(2)) {
      return new HandOver(median(50_000, 0), median(300, 10 * ComputeThreads.SPIN_NANOS));
    }
  }

  private static long median(int times, long pauseNanos) {
    AtomicInteger begun = new AtomicInteger();
    // Each piece waits for the other, so that the caller cannot do both.
    ComputeThreads.Work meeting =
        (from, to) -> {
          begun.incrementAndGet();
          for (int spins = 1; begun.get() < 2; spins++) {
            if (spins % 1024 == 0) {
              Thread.yield();
            }
          }
        };
    long[] nanos = new long[times];
    for (int i = 0; i < times; i++) {
      LockSupport.parkNanos(pauseNanos);
      begun.set(0);
      long start = System.nanoTime();
      ComputeThreads.run(meeting, 2, 1);
      nanos[i] = System.nanoTime() - start;
    }
    Arrays.sort(nanos);
    return nanos[times / 2];
  }

  /** The cost when the helpers have been idle for this time. */
  long after(long idleNanos) {
    return idleNanos > ComputeThreads.SPIN_NANOS ? asleepNanos : spinningNanos;
  }
}
