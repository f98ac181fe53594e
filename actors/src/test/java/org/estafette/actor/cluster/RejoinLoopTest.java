package org.estafette.actor.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.estafette.actor.discovery.JoinException;
import org.estafette.device.DeviceLostException;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.setting.ConfigException;
import org.junit.jupiter.api.Test;

final class RejoinLoopTest {
  /** In the same process every round on that GPU would fail. */
  @Test
  void shouldNotRejoinWithAGpuThatIsLost() {
    RuntimeException lost = new DeviceLostException(new IllegalStateException("error 700"));
    assertThat(RejoinLoop.isPermanent(new IllegalStateException("node-a cannot train", lost)))
        .isTrue();
    assertThat(RejoinLoop.isPermanent(JoinException.temporary("the coordinator is gone")))
        .isFalse();
  }

  /** Remoting waits for its socket with Scala's Await, which throws when it is interrupted. */
  private static boolean startsRemotingOrHasStarted(Thread thread) {
    String stack = Arrays.toString(thread.getStackTrace());
    return stack.contains("ArteryTransport.start")
        || (stack.contains("CompletableFuture.get") && !stack.contains("WorkerRole.start"));
  }

  @Test
  void leavingWhileAkkaStartsShouldNotBeAnError() throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        RejoinLoop node =
            new RejoinLoop(
                new WorkerRole.Plan(
                    "127.0.0.1:" + silent.getLocalPort(),
                    "127.0.0.1",
                    0,
                    "leaving",
                    1,
                    0,
                    ConfigReader.set(
                        Map.of(
                            "akka.loglevel",
                            "OFF",
                            "management.enabled",
                            "false",
                            "security.open",
                            "true")),
                    notice -> {}))) {
      FutureTask<Boolean> returned =
          new FutureTask<>(() -> {
            node.run();
            return true;
          });
      Thread thread = Thread.ofPlatform().start(returned);
      await()
          .pollInterval(Duration.ofMillis(1))
          .atMost(Duration.ofSeconds(60))
          .until(() -> startsRemotingOrHasStarted(thread));
      node.leave();
      assertThat(returned.get(60, TimeUnit.SECONDS)).isTrue();
    }
  }

  @Test
  void aNodeThatStaysShouldOutlastAFullDiskButNoWrongSetting() {
    IOException full = new IOException("No space left on device");

    assertThat(RejoinLoop.isPermanent(new ConfigException("cannot keep the files", full)))
        .isFalse();
    assertThat(RejoinLoop.isPermanent(new ConfigException("unknown key"))).isTrue();
  }
}
