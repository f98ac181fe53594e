package org.estafette.training.record;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.estafette.training.process.OutputTail;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogLimitTest {
  @TempDir Path logs;

  @Test
  void shouldKeepBothEndsOfALogThatIsStillWritten() throws IOException {
    Path log = logs.resolve("trainer-0.out");
    long before;
    try (OutputStream script = new FileOutputStream(log.toFile(), true)) {
      script.write(("first\n" + "a step\n".repeat(1_500_000) + "latest\n").getBytes(UTF_8));
      before = Files.size(log);
      LogLimit.apply(log);
      script.write("later\n".getBytes(UTF_8));
    }
    String text = Files.readString(log);
    assertThat(text.length()).isBetween(6_000_000, 6_001_000);
    assertThat(text.startsWith("first\n") && text.contains("removed older lines")).isTrue();
    assertThat(OutputTail.read(log, before)).endsWith("latest", "later");
  }

  @Test
  void shouldShareTheFoldersBytesAmongAnyNumberOfLogs() throws IOException {
    Path own = Files.write(logs.resolve("notes.txt"), new byte[2_000_000]);
    long total = 0;
    for (int i = 0; i < 41; i++) {
      Path log = Files.write(logs.resolve("process-" + i + ".log"), new byte[1_000_000]);
      LogLimit.apply(logs);
      assertThat(Files.size(log) == 1_000_000).as("log %d is whole", i).isEqualTo(i < 40);
    }
    for (int i = 0; i < 41; i++) {
      total += Files.size(logs.resolve("process-" + i + ".log"));
    }
    assertThat(total).isLessThan(LogLimit.FOLDER_BYTES);
    assertThat(own).hasSize(2_000_000);
  }
}
