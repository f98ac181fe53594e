package org.estafette.memory;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Records a stack trace for every open lease, to find leaks in tests and while debugging; too slow
 * for production. Covers the pools created while it is active.
 */
public final class LeakDetection implements AutoCloseable {
  private static final AtomicReference<@Nullable LeakDetection> CURRENT = new AtomicReference<>();

  private final Map<Lease, LeaseTrace> open = new ConcurrentHashMap<>();

  private LeakDetection() {}

  /** Carries the stack trace of the call that took a lease; never thrown. */
  private static final class LeaseTrace extends Throwable {
    LeaseTrace(String pool) {
      super("pool " + pool + ", thread " + Thread.currentThread().getName());
    }
  }

  /**
   * Starts detection for all pools created until {@link #close}.
   *
   * @throws IllegalStateException if it is already active
   */
  static LeakDetection begin() {
    LeakDetection detection = new LeakDetection();
    if (!CURRENT.compareAndSet(null, detection)) {
      throw new IllegalStateException(
          "leak detection is already active (close the other instance first)");
    }
    return detection;
  }

  static @Nullable LeakDetection current() {
    return CURRENT.get();
  }

  void opened(Lease lease, String pool) {
    open.put(lease, new LeaseTrace(pool));
  }

  void closed(Lease lease) {
    open.remove(lease);
  }

  /** The leases still open, each with its pool and the stack trace that took it. */
  List<String> leaks() {
    List<String> leaks = new ArrayList<>();
    for (LeaseTrace trace : open.values()) {
      StringBuilder text = new StringBuilder("lease not closed: ").append(trace.getMessage());
      for (StackTraceElement frame : trace.getStackTrace()) {
        if (!frame.getClassName().equals(VectorPool.class.getName())
            && !frame.getClassName().equals(LeakDetection.class.getName())) {
          text.append("\n    at ").append(frame);
        }
      }
      leaks.add(text.toString());
    }
    return leaks;
  }

  /** Stops detection; pools created while it was active keep recording into this object. */
  @Override
  public void close() {
    CURRENT.compareAndSet(this, null);
  }
}
