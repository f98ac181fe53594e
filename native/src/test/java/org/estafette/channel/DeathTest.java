package org.estafette.channel;

import static org.assertj.core.api.Assertions.assertThat;

import io.aeron.driver.MediaDriver;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.agrona.IoUtil;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Killed senders, killed drivers and deleted directories. */
@Timeout(value = 2, unit = TimeUnit.MINUTES)
@Tag("system")
class DeathTest {
  private static final byte[] NO_META = {};

  private static ChannelConfig.Builder shortTimeouts() {
    return TestNode.config()
        .clientTimeout(Duration.ofSeconds(1))
        .driverTimeout(Duration.ofSeconds(1));
  }

  private static void awaitLine(Process process, String line) throws IOException {
    BufferedReader out =
        new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
    String seen = out.readLine();
    while (seen != null && !seen.contains(line)) {
      seen = out.readLine();
    }
    assertThat(seen).as("output line of the child").isNotNull();
  }

  @Test
  void shouldReturnTheLeaseOfAFrameWhoseSenderWasKilled() throws Exception {
    try (TestNode host = TestNode.open(shortTimeouts())) {
      Process child = ChildSender.start("sender", host.channel.endpoint());
      try {
        awaitLine(child, ChildSender.STOPPED);
        Await.until(() -> host.pool.open() == 1, host::toString);
        child.destroyForcibly();
        host.awaitRefusals(1);
      } finally {
        child.destroyForcibly();
      }
      assertThat(host.refusals.getFirst().reason()).isEqualTo(DropReason.ABANDONED);
      assertThat(host.refusals.getFirst().header().sender()).isEqualTo(99);
      assertThat(host.pool.open()).isZero();
      assertThat(host.arrivals).isEmpty();
      host.send(host, TestNode.header(1, 0), NO_META, new byte[100_000]);
      host.awaitArrivals(1);
    }
  }

  /** The driver then looks at the client's heartbeat before the client has run again. */
  @Test
  void shouldSurviveASuspensionInTheDriversDutyCycle() {
    Duration timeout = Duration.ofSeconds(2);
    AtomicBoolean suspend = new AtomicBoolean();
    ChannelHooks hooks =
        new ChannelHooks() {
          @Override
          public void driver(MediaDriver.Context context) {
            context.nanoClock(() -> {
              if (suspend.getAndSet(false)) {
                sleep(timeout.plusSeconds(1));
              }
              return System.nanoTime();
            });
          }
        };
    try (TestNode node =
        TestNode.open(TestNode.config().clientTimeout(timeout).driverTimeout(timeout), hooks)) {
      suspend.set(true);
      Await.until(() -> !suspend.get(), node::toString);
      sleep(timeout.multipliedBy(2)); // A client notices its end with its next heartbeat.
      node.send(node, TestNode.header(1, 0), NO_META, new byte[100_000]);
      node.awaitArrivals(1);
    }
  }

  /** By Ctrl+Z, a debugger or a paused container. The channel's thread keeps both sides alive. */
  @Test
  @Tag("nightly")
  void shouldSurviveASuspensionOfTheWholeProcess() {
    Duration timeout = Duration.ofSeconds(2);
    try (TestNode node =
        TestNode.open(TestNode.config().clientTimeout(timeout).driverTimeout(timeout))) {
      for (int i = 0; i < 2; i++) {
        node.channel.send(
            node.channel.endpoint(),
            TestNode.header(1, 2 * i),
            NO_META,
            null,
            0,
            (outcome, detail) -> sleep(timeout.plusSeconds(1)));
        node.send(node, TestNode.header(1, 2 * i + 1), NO_META, new byte[100_000]);
        node.awaitArrivals(2 * i + 2);
      }
      assertThat(node.lost).isEmpty();
      assertThat(node.sent).extracting(TestNode.Sent::outcome).containsOnly(SendOutcome.SENT);
    }
  }

  private static void sleep(Duration time) {
    try {
      Thread.sleep(time);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Test
  void shouldReportAKilledDriverAndRestartInItsDirectory() throws Exception {
    ChannelConfig.Builder config = shortTimeouts();
    Path directory = config.build().directory();
    Process child = ChildSender.start("driver", new Endpoint("-", directory.toString(), 1, null));
    try {
      awaitLine(child, ChildSender.READY);
      try (TestNode guest =
          TestNode.open(
              shortTimeouts().directory(directory).driver(ChannelConfig.Driver.ELSEWHERE))) {
        guest.pool.limit(0);
        guest.send(guest, TestNode.header(1, 0), NO_META, new byte[20_000_000]);
        child.destroyForcibly();
        Await.until(() -> !guest.lost.isEmpty(), guest::toString);
        assertThat(guest.lost.getFirst()).contains("lost the media driver in " + directory);
        assertThat(guest.sent.getFirst().outcome()).isEqualTo(SendOutcome.CHANNEL_LOST);
        assertThat(guest.outgoing.open()).isZero();
        guest.send(guest, TestNode.header(1, 1), NO_META, new byte[10]);
        assertThat(guest.sent.getLast().outcome()).isEqualTo(SendOutcome.CHANNEL_CLOSED);
      }
      assertThat(Files.exists(directory)).as("directory after kill -9").isTrue();
      child.waitFor();
      try (TestNode successor = TestNode.open(config)) {
        successor.send(successor, TestNode.header(1, 0), NO_META, new byte[10]);
        successor.awaitArrivals(1);
      }
      assertThat(Files.exists(directory)).isFalse();
    } finally {
      child.destroyForcibly();
      IoUtil.delete(directory.toFile(), true);
      Files.deleteIfExists(directory.resolveSibling(directory.getFileName() + ".lock"));
    }
  }

  @Test
  void shouldReportADeletedDirectory() {
    try (TestNode node = TestNode.open(TestNode.config());
        TestNode guest = TestNode.sharingDriver(node)) {
      IoUtil.delete(node.directory().toFile(), false);
      Await.until(() -> !node.lost.isEmpty() && !guest.lost.isEmpty(), node::toString);
      assertThat(node.lost.getFirst()).contains("was deleted");
      assertThat(guest.lost.getFirst()).contains("was deleted");
    }
  }
}
