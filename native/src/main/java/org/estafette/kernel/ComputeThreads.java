package org.estafette.kernel;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * The process's one pool of threads for matrix products and kernels.
 *
 * <p>Work is cut into pieces whose bounds depend on its size alone, so that results do not depend
 * on the number of threads. The calling thread and any idle helpers each take the next piece when
 * they have finished one, so a slow core takes fewer. Nobody waits for a helper that has not begun.
 */
public final class ComputeThreads {
  /** Work that can be done in independent pieces. */
  @FunctionalInterface
  public interface Work {
    /** Does the items {@code from} … {@code to − 1}. */
    void run(long from, long to);
  }

  /** Does work of several pieces in place of the pool. */
  @FunctionalInterface
  public interface Runner {
    /** Does each piece of {@link ComputeThreads#run} once, in any order. */
    void run(Work work, long count, long grain);
  }

  /** The time during which a thread has a setting of its own. */
  public interface Scope extends AutoCloseable {
    /** Restores the setting that the thread had before. */
    @Override
    void close();
  }

  /**
   * How long an idle helper stays awake. It is longer than the usual gap between two operations:
   * waking a thread costs tens of microseconds.
   */
  public static final long SPIN_NANOS = 200_000;

  /** A helper ends after so long without work, so that a finished run leaves no thread behind. */
  private static final long IDLE_NANOS = 2_000_000_000L;

  /** After so many spins a waiting thread offers its core to others. */
  private static final int SPINS_PER_YIELD = 256;

  private static final ThreadLocal<Caller> CALLERS = ThreadLocal.withInitial(Caller::new);
  private static volatile Helper[] helpers = new Helper[0];
  private static volatile int defaultLimit = 1;

  private ComputeThreads() {}

  /** Sets how many threads work for a caller that has no limit of its own; at first, one. */
  public static void setDefault(int threads) {
    defaultLimit = provide(threads);
  }

  /** Sets how many threads work for the calling thread, itself included. */
  public static Scope use(int threads) {
    Caller caller = CALLERS.get();
    int before = caller.limit;
    caller.limit = provide(threads);
    return () -> caller.limit = before;
  }

  /** Hands the work that the calling thread would share to a runner, which may time its pieces. */
  public static Scope redirect(Runner runner) {
    Caller caller = CALLERS.get();
    Runner before = caller.runner;
    caller.runner = runner;
    return () -> caller.runner = before;
  }

  /** The most threads that work for the calling thread, itself included. */
  public static int limit() {
    return CALLERS.get().threads();
  }

  /**
   * Does the items 0 … {@code count − 1} in pieces of {@code grain}, and returns when all are done.
   * It allocates nothing, so {@code work} should be an object that is used again. Work that is
   * started within a piece stays on that piece's thread.
   *
   * @throws RuntimeException the first that a piece threw
   */
  public static void run(Work work, long count, long grain) {
    if (count > grain) {
      if (grain < 1) {
        throw new IllegalArgumentException("grain=" + grain + " (expected >= 1)");
      }
      CALLERS.get().run(work, count, grain);
    } else if (count > 0) {
      work.run(0, count);
    }
  }

  /**
   * Makes room for a helper on every core but one, or more if {@code threads} exceeds the cores.
   */
  private static synchronized int provide(int threads) {
    if (threads < 1) {
      throw new IllegalArgumentException("threads=" + threads + " (expected >= 1)");
    }
    int wanted = Math.max(threads, Runtime.getRuntime().availableProcessors()) - 1;
    if (threads > 1 && helpers.length < wanted) {
      Helper[] more = Arrays.copyOf(helpers, wanted);
      for (int i = helpers.length; i < wanted; i++) {
        more[i] = new Helper(i + 1);
      }
      helpers = more;
    }
    return threads;
  }

  private static void pause(int spins) {
    if (spins % SPINS_PER_YIELD == 0) {
      Thread.yield();
    } else {
      Thread.onSpinWait();
    }
  }

  /** A thread's limit, and the work that it is sharing. */
  private static final class Caller {
    private static final Work NONE = (from, to) -> {};

    private final AtomicLong next = new AtomicLong();

    /** Helpers that were asked, and have neither finished nor been released. */
    private final AtomicInteger asked = new AtomicInteger();

    private volatile @Nullable Throwable failure;
    private Work work = NONE;
    private long count;
    private long grain;
    private boolean sharing;
    private @Nullable Runner runner;

    /** The thread's limit; 0 for the default. */
    private int limit;

    int threads() {
      return sharing ? 1 : limit > 0 ? limit : defaultLimit;
    }

    void run(Work work, long count, long grain) {
      if (runner != null && !sharing) {
        sharing = true;
        try {
          runner.run(work, count, grain);
        } finally {
          sharing = false;
        }
        return;
      }
      int threads = threads();
      if (threads == 1) {
        for (long from = 0; from < count; from += grain) {
          work.run(from, Math.min(count, from + grain));
        }
        return;
      }
      this.work = work;
      this.count = count;
      this.grain = grain;
      next.set(0);
      sharing = true;
      Helper[] all = helpers;
      int tried = ask(all, Math.min(threads, Math.ceilDiv(count, grain)) - 1);
      takePieces();
      release(all, tried);
      sharing = false;
      this.work = NONE;
      rethrow();
    }

    /** Returns how many helpers it tried. */
    private int ask(Helper[] all, long wanted) {
      int i = 0;
      for (long found = 0; i < all.length && found < wanted; i++) {
        asked.incrementAndGet();
        if (all[i].offer(this)) {
          found++;
        } else {
          asked.decrementAndGet();
        }
      }
      return i;
    }

    private void release(Helper[] all, int tried) {
      for (int i = 0; i < tried; i++) {
        if (all[i].withdraw(this)) {
          asked.decrementAndGet();
        }
      }
      for (int spins = 1; asked.get() > 0; spins++) {
        pause(spins);
      }
    }

    void takePieces() {
      try {
        for (long from = next.getAndAdd(grain); from < count; from = next.getAndAdd(grain)) {
          work.run(from, Math.min(count, from + grain));
        }
      } catch (Throwable e) { // Also a checked one, or the caller would wait for ever.
        next.set(count);
        if (failure == null) {
          failure = e;
        }
      }
    }

    private void rethrow() {
      Throwable thrown = failure;
      if (thrown != null) {
        failure = null;
        if (thrown instanceof Error error) {
          throw error;
        }
        throw thrown instanceof RuntimeException e ? e : new IllegalStateException(thrown);
      }
    }
  }

  /** A place in the pool. Its thread starts when it is first asked, and ends if it stays idle. */
  private static final class Helper {
    private static final Caller BUSY = new Caller();
    private static final Caller ABSENT = new Caller();

    /**
     * {@link #ABSENT} without a thread; otherwise null if idle, the caller if it was asked, and
     * {@link #BUSY} once it has begun.
     */
    private final AtomicReference<@Nullable Caller> state = new AtomicReference<>(ABSENT);

    private final int number;
    private volatile @Nullable Thread sleeper;

    Helper(int number) {
      this.number = number;
    }

    @SuppressWarnings("ReferenceEquality")
    boolean offer(Caller caller) {
      Caller before = state.get();
      if ((before != null && before != ABSENT) || !state.compareAndSet(before, caller)) {
        return false;
      }
      if (before == null) {
        LockSupport.unpark(sleeper);
      } else {
        Thread.ofPlatform()
            .daemon()
            .inheritInheritableThreadLocals(false)
            .name("estafette-compute-" + number)
            .start(this::serve);
      }
      return true;
    }

    boolean withdraw(Caller caller) {
      return state.get() == caller && state.compareAndSet(caller, null);
    }

    private void serve() {
      CALLERS.get().limit = 1;
      for (Caller caller = await(); caller != null; caller = await()) {
        if (state.compareAndSet(caller, BUSY)) {
          caller.takePieces();
          // Idle first, so that the caller's next operation finds this helper.
          state.set(null);
          caller.asked.decrementAndGet();
        }
      }
    }

    /** The next caller; null if the thread is to end. */
    private @Nullable Caller await() {
      long since = System.nanoTime();
      for (int spins = 1; ; spins++) {
        Caller caller = state.get();
        if (caller != null) {
          return caller;
        }
        pause(spins);
        if (spins % SPINS_PER_YIELD == 0 && System.nanoTime() - since > SPIN_NANOS) {
          if (sleep() && state.compareAndSet(null, ABSENT)) {
            return null;
          }
          since = System.nanoTime();
        }
      }
    }

    /** Returns whether nobody woke it. */
    private boolean sleep() {
      long since = System.nanoTime();
      sleeper = Thread.currentThread();
      if (state.get() == null) {
        LockSupport.parkNanos(this, IDLE_NANOS);
        // An interrupt would end every later sleep at once.
        Thread.interrupted();
      }
      sleeper = null;
      return System.nanoTime() - since >= IDLE_NANOS;
    }
  }
}
