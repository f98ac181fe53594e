package org.estafette.actor.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ConditionFactory;
import org.estafette.actor.discovery.JoinException;
import org.estafette.actor.history.CombinedHistory;
import org.estafette.actor.monitor.WorkerStatus;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Many guests of this JVM join, leave, crash and lose their links at random. */
final class GuestChurnTest {
  private static final Duration LONG = Duration.ofMinutes(5);

  @TempDir Path dir;

  @Test
  @Timeout(300)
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
      long[] heap = new long[3];
      for (int i = 0; i < heap.length; i++) {
        wave(run, guests, 3, i);
        heap[i] = liveHeap();
      }
      int vectors = run.coordinator.port().mostLeased();
      CombinedHistory.Verdict verdict = run.history();
      System.out.println(
          verdict + ", heap after each wave " + Arrays.toString(heap) + ", vectors " + vectors);
      assertThat(verdict.applied()).isGreaterThan(3 * guests);
      // A session that stayed behind would hold more than 64 KiB, and two waves have 1,000 of them.
      assertThat(heap[2] - heap[0]).isLessThan(16 << 20);
      assertThat(vectors).isLessThan(5 * guests);
    }
  }

  private InvitingRun run(int guests) throws Exception {
    // Slow workers, so that the cores are left to the links.
    String speeds = Collections.nCopies(guests, 0.01).toString();
    return new InvitingRun(
        dir,
        0,
        metric -> {},
        "workers.count",
        Integer.toString(guests),
        "workers.speeds",
        speeds,
        "local-steps.count",
        "2");
  }

  private static long liveHeap() {
    System.gc();
    System.gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }

  /** All guests take part at once, meet their mishaps, must contribute after each, and leave. */
  private static void wave(InvitingRun run, int guests, int mishaps, long seed) throws Exception {
    CyclicBarrier together = new CyclicBarrier(guests);
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      List<Future<?>> lives = new ArrayList<>();
      for (int i = 0; i < guests; i++) {
        String key = "guest-" + i;
        Random random = new Random(seed * guests + i * 7919L);
        lives.add(threads.submit(() -> live(run, key, mishaps, random, together)));
      }
      for (Future<?> life : lives) {
        life.get();
      }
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
    int before = incarnation(run, key);
    InvitingRun.Guest guest = join(run, key);
    awaitPush(run, guest, before);
    together.await(2 * LONG.toSeconds(), TimeUnit.SECONDS);
    for (int i = 0; i < mishaps; i++) {
      Thread.sleep(random.nextInt(500));
      before = incarnation(run, key);
      switch (random.nextInt(4)) {
        case 0 -> guest.network().reset();
        case 1 -> guest.network().silence();
        case 2 -> {
          guest.node().stop("interrupted");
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
      awaitPush(run, guest, before);
    }
    run.close(guest);
    return null;
  }

  /** Dials again as a node does, since 200 handshakes at once can outlast their timeout. */
  private static InvitingRun.Guest join(InvitingRun run, String key) {
    return await()
        .atMost(LONG)
        .pollInSameThread()
        .ignoreException(JoinException.class)
        .until(() -> run.join(key, 1), Objects::nonNull);
  }

  private static int incarnation(InvitingRun run, String key) {
    return run.worker(key).map(WorkerStatus::incarnation).orElse(0);
  }

  /** Waits for a new incarnation, and then for one of its pushes to be applied. */
  private static void awaitPush(InvitingRun run, InvitingRun.Guest guest, int before) {
    ConditionFactory patiently =
        await(guest.key())
            .atMost(LONG)
            .pollInSameThread()
            .pollInterval(Duration.ofMillis(500))
            .failFast(() -> assertThat(guest.node().result()).isNotDone());
    patiently.until(() -> incarnation(run, guest.key()) > before);
    long accepted = run.worker(guest.key()).orElseThrow().accepted();
    patiently.until(() -> run.worker(guest.key()).orElseThrow().accepted() > accepted);
  }
}
