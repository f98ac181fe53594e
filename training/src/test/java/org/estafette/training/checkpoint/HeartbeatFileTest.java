package org.estafette.training.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class HeartbeatFileTest {
  private long now = 5_000_000_000L;

  @Test
  void silenceShouldLastUntilTheNextHeartbeat(@TempDir Path checkpoints) throws Exception {
    HeartbeatFile sign = new HeartbeatFile(checkpoints, () -> now);
    assertThat(sign.silence()).as("before the first heartbeat").isEmpty();
    ServerGenerations.Claim claim =
        ServerGenerations.claim(checkpoints, 1, "10.0.0.7:25520, process 3", 9);
    assertThat(sign.silence()).isEmpty();
    claim.alive();
    now += 3_000_000_000L;
    assertThat(sign.silence()).contains(Duration.ZERO);
    now += 4_000_000_000L;
    assertThat(sign.silence()).contains(Duration.ofSeconds(4));
    claim.alive();
    assertThat(sign.silence()).contains(Duration.ZERO);
    assertThat(ServerGenerations.node(checkpoints)).contains("10.0.0.7:25520");
    assertThat(ServerGenerations.newestIn(checkpoints)).isOne();
  }

  @Test
  void nothingShouldBeConcludedWhileTheFolderCannotBeRead(@TempDir Path checkpoints)
      throws Exception {
    ServerGenerations.claim(checkpoints, 1, "a", 9).alive();
    HeartbeatFile sign = new HeartbeatFile(checkpoints, () -> now);
    sign.silence();
    now += 20_000_000_000L;
    Path file = checkpoints.resolve("epochs").resolve("alive");
    Files.delete(file);
    Files.createDirectory(file); // Makes reading it fail.
    assertThat(sign.silence()).contains(Duration.ZERO);
  }

  @Test
  void aFileThatNobodyWritesShouldHaveNoBeat(@TempDir Path copy) throws Exception {
    AtomicLong time = new AtomicLong();
    LongSupplier fast = () -> time.addAndGet(1_000_000_000);
    assertThat(new HeartbeatFile(copy, fast).awaitBeat()).isFalse();
    Files.createDirectories(copy.resolve(ServerGenerations.FOLDER));
    HeartbeatFile.beat(copy);
    assertThat(new HeartbeatFile(copy, fast).awaitBeat()).isFalse();
  }
}
