package org.estafette.actor.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.invitation.Invitation;
import org.estafette.training.monitor.WorkerStatus;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Many guests of this JVM, which all lose their coordinator and return when it is resumed. */
@Tag("nightly")
@Timeout(1500)
final class GuestStormTest {
  private static final int GUESTS = 200;
  private static final Duration LONG = Duration.ofMinutes(5);

  @TempDir Path dir;
  private final List<RejoinLoop> nodes = new ArrayList<>();
  private final List<Thread> threads = new ArrayList<>();
  private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();

  @Test
  void twoHundredGuestsShouldReturnToAResumedRun() throws Exception {
    try {
      try (InvitingRun run = paused()) {
        run.invitations.announce(run.coordinator.gateway().bound().get(), List.of());
        for (int i = 0; i < GUESTS; i++) {
          join("guest-" + i, run.invitation);
          int joined = i - 2;
          await().atMost(LONG).pollDelay(Duration.ZERO).until(() -> live(run) >= joined);
        }
        await()
            .atMost(LONG)
            .failFast(() -> assertThat(failures).isEmpty())
            .until(() -> live(run) == GUESTS);
        run.coordinator.control().checkpoint("test").toCompletableFuture().get();
      }
      Thread.sleep(Duration.ofSeconds(20)); // A restart takes a while.
      try (InvitingRun run = paused()) {
        long began = System.nanoTime();
        await()
            .atMost(LONG)
            .pollInterval(Duration.ofSeconds(5))
            .untilAsserted(() -> {
              long back = live(run);
              long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - began);
              System.out.println(back + " guests are back after " + seconds + " s");
              assertThat(back).isEqualTo(GUESTS);
            });
        assertThat(failures).isEmpty();
        assertThat(run.coordinator.view().workers()).hasSize(GUESTS);
        nodes.forEach(RejoinLoop::leave);
      }
    } finally {
      nodes.forEach(RejoinLoop::leave);
      for (Thread thread : threads) {
        thread.join();
      }
    }
  }

  /** Nobody trains, because the guests would do that on the coordinator's cores. */
  private InvitingRun paused() throws Exception {
    InvitingRun run =
        new InvitingRun(
            dir, 0, _ -> {}, "workers.count", Integer.toString(GUESTS), "history.record", "false");
    run.coordinator.control().pause("test").toCompletableFuture().get();
    return run;
  }

  private static long live(InvitingRun run) {
    return run.coordinator.view().workers().stream().filter(WorkerStatus::live).count();
  }

  private void join(String key, Invitation invitation) {
    Map<String, String> own = Map.of("akka.loglevel", "OFF");
    RejoinLoop node =
        RejoinLoop.forOneRun(
            new WorkerRole.Plan("test", "auto", 0, key, 1, 0, ConfigReader.set(own), _ -> {})
                .routed(new RouteRequest(RouteRequest.Mode.TLS, invitation)));
    nodes.add(node);
    threads.add(
        Thread.ofPlatform()
            .start(() -> {
              try {
                node.run();
              } catch (InterruptedException | RuntimeException e) {
                failures.add(e);
              }
            }));
  }
}
