package org.estafette.actor.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletionService;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.estafette.actor.discovery.JoinException;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.training.history.CombinedHistory;
import org.estafette.training.monitor.WorkerStatus;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Many guests of this JVM join, leave, crash and lose their links at random. */
@Tag("system")
final class GuestChurnTest {
  private static final Duration LONG = Duration.ofMinutes(5);

  private static final int MILLIS_PER_GUEST = 300;

  @TempDir Path dir;

  @Test
  @Timeout(300)
  @Tag("nightly")
  void aFewGuestsShouldLeaveASoundHistory() throws Exception {
    try (InvitingRun run = run(6)) {
      wave(run, 6, 3, 0);
      assertThat(run.history().applied()).isGreaterThan(6);
    }
  }

  @Test
  @Tag("nightly")
  @Timeout(1800)
  void twoHundredGuestsShouldLeaveASoundHistoryAndNoGarbage() throws Exception {
    int guests = 200;
    try (InvitingRun run = run(guests)) {
      long[] heap = new long[2];
      for (int i = 0; i < heap.length; i++) {
        wave(run, guests, 2, i);
        heap[i] = liveHeap();
      }
      int vectors = run.coordinator.port().mostLeased();
      CombinedHistory.Verdict verdict = run.history();
      System.out.println(
          verdict + ", heap after each wave " + Arrays.toString(heap) + ", vectors " + vectors);
      assertThat(verdict.applied()).isGreaterThan(3 * guests);
      // A session that stayed behind would hold more than 64 KiB, and a wave has 600 of them.
      assertThat(heap[1] - heap[0]).isLessThan(16 << 20);
      assertThat(vectors).isLessThan(5 * guests);
    }
  }

  private InvitingRun run(int guests) throws Exception {
    return new InvitingRun(
        dir, 0, metric -> {}, "workers.count", Integer.toString(guests), "local-steps.count", "2");
  }

  /** Only every fourth full collection of the serial collector frees all the garbage. */
  private static long liveHeap() {
    long least = Long.MAX_VALUE;
    for (int i = 0; i < 4; i++) {
      System.gc();
      least = Math.min(least, ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed());
    }
    return least;
  }

  /** All guests take part at once, meet their mishaps, must contribute after each, and leave. */
  private static void wave(InvitingRun run, int guests, int mishaps, long seed) throws Exception {
    CyclicBarrier together = new CyclicBarrier(guests);
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      CompletionService<Void> lives = new ExecutorCompletionService<>(threads);
      for (int i = 0; i < guests; i++) {
        String key = "guest-" + i;
        Random random = new Random(seed * guests + i * 7919L);
        lives.submit(() -> live(run, key, mishaps, random, together));
      }
      for (int i = 0; i < guests; i++) {
        lives.take().get(); // The first failure ends the test.
      }
    } finally {
      threads.shutdownNow();
    }
    await().atMost(LONG).until(() -> run.coordinator.gateway().guests() == 0);
    await()
        .atMost(LONG)
        .until(() -> run.coordinator.view().workers().stream().noneMatch(WorkerStatus::live));
    assertThat(run.coordinator.view().workers()).hasSize(guests);
  }

  private static Void live(
      InvitingRun run, String key, int mishaps, Random random, CyclicBarrier together)
      throws Exception {
    // Both ends of every TLS handshake use this machine's cores, so they cannot all come at once.
    int spread = MILLIS_PER_GUEST * together.getParties();
    Thread.sleep(random.nextInt(spread));
    int before = incarnation(run, key);
    InvitingRun.Guest guest = awaitPush(run, join(run, key), before);
    together.await(2 * LONG.toSeconds(), TimeUnit.SECONDS);
    for (int i = 0; i < mishaps; i++) {
      Thread.sleep(random.nextInt(spread));
      before = incarnation(run, key);
      switch (random.nextInt(4)) {
        case 0 -> guest.network().reset();
        case 1 -> guest.network().silence();
        case 2 -> {
          guest.node().stop(RunEnd.INTERRUPTED);
          guest.node().result().get();
          run.close(guest);
          guest = join(run, key);
        }
        default -> { // A crash, of which the coordinator hears nothing.
          guest.network().down(true);
          guest.network().silence();
          run.close(guest);
          guest = join(run, key);
        }
      }
      guest = awaitPush(run, guest, before);
    }
    run.close(guest);
    return null;
  }

  /**
   * Dials again after growing pauses, as a node does: a handshake on a busy machine can outlast its
   * timeout, and retries without a pause would keep it busy.
   */
  private static InvitingRun.Guest join(InvitingRun run, String key) {
    InvitingRun.Guest guest =
        await()
            .atMost(LONG)
            .pollInSameThread()
            .pollInterval((tries, _) -> Duration.ofSeconds(1L << Math.min(tries - 1, 5)))
            .ignoreException(JoinException.class)
            .until(() -> run.join(key, 1), Objects::nonNull);
    // So that all guests together push 50 times a second, and leave the cores to their links.
    guest.network().slow(Duration.ofMillis(20L * run.workers()));
    return guest;
  }

  private static int incarnation(InvitingRun run, String key) {
    return run.worker(key).map(WorkerStatus::incarnation).orElse(0);
  }

  /**
   * Waits for a new incarnation, and then for one of its pushes to be applied. A guest that has
   * given up for the moment is started again, as by a {@link RejoinLoop}.
   */
  private static InvitingRun.Guest awaitPush(InvitingRun run, InvitingRun.Guest first, int before)
      throws Exception {
    InvitingRun.Guest guest = first;
    long accepted = Long.MAX_VALUE;
    while (true) {
      Thread.sleep(500);
      if (guest.node().result().isDone()) {
        Throwable why = guest.node().result().exceptionNow();
        assertThat(why)
            .isInstanceOfSatisfying(
                JoinException.class, e -> assertThat(e.isPermanent()).as(e.getMessage()).isFalse());
        run.close(guest);
        guest = join(run, guest.key());
      }
      WorkerStatus now = run.worker(guest.key()).orElse(null);
      if (now != null && now.incarnation() > before) {
        if (now.outcomes().accepted() > accepted) {
          return guest;
        }
        accepted = now.outcomes().accepted();
      }
    }
  }
}
