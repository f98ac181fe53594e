package org.estafette.kernel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class ComputeThreadsTest {
  /** Runs an action once on the caller and once on each of {@code threads} − 1 helpers. */
  private static void onEach(int threads, Consumer<Thread> action) {
    Phaser together = new Phaser(threads);
    try (var _ = ComputeThreads.use(threads)) {
      ComputeThreads.run(
          (from, to) -> {
            together.arriveAndAwaitAdvance();
            action.accept(Thread.currentThread());
          },
          threads,
          1);
    }
  }

  @Test
  void piecesShouldDependOnTheSizeAlone() {
    for (int threads : new int[] {1, 2, 3, 7}) {
      List<String> pieces = Collections.synchronizedList(new ArrayList<>());
      try (var _ = ComputeThreads.use(threads)) {
        ComputeThreads.run((from, to) -> pieces.add(from + "-" + to), 0, 4);
        ComputeThreads.run((from, to) -> pieces.add(from + "-" + to), 3, 4);
        ComputeThreads.run((from, to) -> pieces.add(from + "-" + to), 10, 4);
      }
      assertThat(pieces).containsExactlyInAnyOrder("0-3", "0-4", "4-8", "8-10");
    }
  }

  @Test
  void shouldRefuseEmptyPiecesAndNoThreads() {
    assertThatThrownBy(() -> ComputeThreads.run((from, to) -> {}, 5, 0))
        .hasMessage("grain=0 (expected >= 1)");
    assertThatThrownBy(() -> ComputeThreads.use(0)).hasMessage("threads=0 (expected >= 1)");
  }

  @Test
  void shouldUseNoMoreThreadsThanTheLimit() {
    Set<Thread> seen = ConcurrentHashMap.newKeySet();
    onEach(7, seen::add);
    assertThat(seen).hasSize(7).contains(Thread.currentThread());
    seen.clear();
    try (var _ = ComputeThreads.use(7)) {
      try (var _ = ComputeThreads.use(2)) {
        ComputeThreads.run(
            (from, to) -> {
              seen.add(Thread.currentThread());
              Thread.yield();
            },
            200,
            1);
      }
      assertThat(ComputeThreads.limit()).isEqualTo(7);
    }
    assertThat(seen).hasSizeLessThanOrEqualTo(2);
  }

  @Test
  void workWithinAPieceShouldStayOnItsThread() {
    AtomicInteger done = new AtomicInteger();
    onEach(
        3,
        thread -> {
          assertThat(ComputeThreads.limit()).isOne();
          ComputeThreads.run(
              (from, to) -> done.addAndGet(Thread.currentThread().equals(thread) ? 1 : 0), 50, 1);
        });
    assertThat(done).hasValue(150);
  }

  @Test
  void aStalledPieceShouldNotHoldUpTheOthers() {
    Thread caller = Thread.currentThread();
    for (boolean callerStalls : new boolean[] {true, false}) {
      Phaser begun = new Phaser(2);
      AtomicInteger done = new AtomicInteger();
      try (var _ = ComputeThreads.use(2)) {
        ComputeThreads.run(
            (from, to) -> {
              if (from < 2) {
                begun.arriveAndAwaitAdvance();
                while (Thread.currentThread().equals(caller) == callerStalls && done.get() < 99) {
                  Thread.yield();
                }
              }
              done.incrementAndGet();
            },
            100,
            1);
      }
      assertThat(done).hasValue(100);
    }
  }

  @SuppressWarnings("unchecked")
  private static <T extends Throwable> void raise(Throwable thrown) throws T {
    throw (T) thrown;
  }

  @Test
  void whatAPieceThrowsShouldReachTheCallerAndLeaveThePoolUsable() {
    Thread caller = Thread.currentThread();
    for (Throwable thrown :
        List.of(new ArithmeticException(), new StackOverflowError(), new IOException())) {
      for (boolean byCaller : new boolean[] {true, false}) {
        Consumer<Thread> failing =
            thread -> {
              if (thread.equals(caller) == byCaller) {
                ComputeThreadsTest.<RuntimeException>raise(thrown);
              }
            };
        assertThatThrownBy(() -> onEach(2, failing))
            .satisfies(
                e -> assertThat(thrown instanceof IOException ? e.getCause() : e).isSameAs(thrown));
        onEach(2, thread -> {});
      }
    }
  }

  @Test
  void anInterruptedHelperShouldForgetTheInterruptWhenItSleeps() {
    Thread caller = Thread.currentThread();
    Set<Thread> helpers = ConcurrentHashMap.newKeySet();
    onEach(2, helpers::add);
    helpers.remove(caller);
    Thread helper = helpers.iterator().next();
    helper.interrupt();
    while (helper.isInterrupted()) {
      Thread.yield();
    }
    onEach(2, thread -> {});
  }

  @Test
  void manyCallersShouldEachGetTheirOwnWorkDone() throws Exception {
    try (ExecutorService callers = Executors.newFixedThreadPool(6)) {
      for (Future<?> result :
          IntStream.range(0, 6).mapToObj(i -> callers.submit(() -> call(2 + i))).toList()) {
        result.get();
      }
    }
  }

  private static void call(int threads) {
    // A plain array, so that a piece that is late, repeated or invisible would show.
    int[] counts = new int[64];
    try (var _ = ComputeThreads.use(threads)) {
      for (int round = 1; round <= 2000; round++) {
        ComputeThreads.run((from, to) -> counts[(int) from]++, counts.length, 1);
        for (int count : counts) {
          if (count != round) {
            throw new AssertionError("count=" + count + " (expected " + round + ")");
          }
        }
      }
    }
  }

  @Test
  void aRunnerShouldGetTheWorkUntilItsScopeEnds() {
    List<Long> counts = new ArrayList<>();
    ComputeThreads.Runner runner =
        (work, count, grain) -> {
          counts.add(count);
          work.run(0, grain);
        };
    try (var _ = ComputeThreads.redirect(runner)) {
      ComputeThreads.run((from, to) -> ComputeThreads.run((a, b) -> {}, 5, 1), 9, 1);
    }
    ComputeThreads.run((from, to) -> {}, 7, 1);
    assertThat(counts).containsExactly(9L);
  }

  @Test
  void sharingShouldAllocateNothing() {
    ThreadMXBean bean = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    Set<Long> threads = ConcurrentHashMap.newKeySet();
    onEach(2, thread -> threads.add(thread.threadId()));
    long[] ids = threads.stream().mapToLong(id -> id).toArray();
    AtomicLong done = new AtomicLong();
    ComputeThreads.Work work = (from, to) -> done.incrementAndGet();
    long least = Long.MAX_VALUE;
    try (var _ = ComputeThreads.use(2)) {
      // The JIT may allocate once, when it changes a method's code.
      for (int attempt = 0; attempt < 10 && least >= 1000; attempt++) {
        long before = bean.getThreadAllocatedBytes(ids[0]) + bean.getThreadAllocatedBytes(ids[1]);
        for (int i = 0; i < 1000; i++) {
          ComputeThreads.run(work, 100, 1);
        }
        long after = bean.getThreadAllocatedBytes(ids[0]) + bean.getThreadAllocatedBytes(ids[1]);
        least = Math.min(least, after - before);
      }
    }
    // Reading the counters allocates a little, but less than a byte for each call.
    assertThat(least).isLessThan(1000);
  }
}
