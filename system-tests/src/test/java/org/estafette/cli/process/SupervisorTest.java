package org.estafette.cli.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
@Tag("system")
final class SupervisorTest {
  private final Supervisor supervisor = new Supervisor();
  private final BlockingQueue<Supervisor.Exit> exits = new LinkedBlockingQueue<>();

  @AfterEach
  void close() {
    supervisor.close(() -> 0);
  }

  private void start(String... command) throws IOException {
    supervisor.start("child", new ProcessBuilder(command), exits::add);
  }

  @Test
  void shouldTellAKilledChildFromItsReplacementThatFails() throws Exception {
    start("sleep", "60");
    assertThat(supervisor.kill("another", 0)).isFalse();
    assertThat(supervisor.kill("child", 2.5)).isTrue();
    assertThat(exits.take().downtime()).isEqualTo(2.5);
    supervisor.restartAfter(0, () -> start("sh", "-c", "exit 7"), e -> {});
    Supervisor.Exit failed = exits.take();
    assertThat(failed.status()).isEqualTo(7);
    assertThat(failed.downtime()).isNull();
    assertThat(supervisor.expected()).isZero();
  }

  @Test
  void shouldStartNoChildOnceStopped() throws Exception {
    start("sleep", "60");
    assertThat(supervisor.stop()).hasSize(1);
    assertThat(exits.take().status()).as("ended by SIGTERM").isEqualTo(143);
    start("sleep", "60");
    assertThat(supervisor.running()).isZero();
  }

  @Test
  void theBackoffShouldDoubleAfterTheImmediateRestarts() {
    assertThat(IntStream.rangeClosed(1, 7).mapToLong(n -> Supervisor.backoffSeconds(n, 2)))
        .containsExactly(0L, 0L, 2L, 4L, 8L, 16L, 30L);
  }

  /** Workers are restarted without limit, so the count can exceed the width of a long. */
  @Test
  void theBackoffShouldStayAtItsMaximum() {
    assertThat(IntStream.rangeClosed(7, 200).mapToLong(n -> Supervisor.backoffSeconds(n, 2)))
        .containsOnly(30L);
  }
}
