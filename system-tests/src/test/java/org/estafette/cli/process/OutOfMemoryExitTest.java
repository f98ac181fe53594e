package org.estafette.cli.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Processes with the flags of all nodes, which use up their memory. */
@Timeout(60)
@Tag("system")
final class OutOfMemoryExitTest {
  private record Ended(int status, String output) {}

  /** What the process runs: one thread uses the memory, another would live on. */
  public static void main(String[] args) throws Exception {
    OutOfMemoryExit.install();
    new Thread(args[0].equals("heap") ? OutOfMemoryExitTest::heap : OutOfMemoryExitTest::direct)
        .start();
    Thread.sleep(TimeUnit.MINUTES.toMillis(1));
  }

  private static void heap() {
    List<long[]> all = new ArrayList<>();
    while (true) {
      all.add(new long[1 << 17]);
    }
  }

  private static void direct() {
    List<ByteBuffer> all = new ArrayList<>();
    while (true) {
      all.add(ByteBuffer.allocateDirect(1 << 20));
    }
  }

  private static Ended run(String what) throws Exception {
    Path options = Path.of(System.getProperty("estafette.root", ".."), "conf", "jvm.options");
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "@" + options,
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Xmx32m",
                "-XX:MaxDirectMemorySize=8m",
                "-cp",
                System.getProperty("java.class.path"),
                OutOfMemoryExitTest.class.getName(),
                what)
            .redirectErrorStream(true)
            .start();
    try {
      String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      return new Ended(process.waitFor(), out);
    } finally {
      process.destroyForcibly();
    }
  }

  /** Status 3 would mean unreadable data, and no supervisor would restart the process. */
  @Test
  void aFullHeapShouldEndTheProcessWithARestartableStatus() throws Exception {
    Ended ended = run("heap");
    assertThat(ended.status()).as(ended.output()).isEqualTo(137);
    assertThat(ended.output()).contains("OutOfMemoryError: Java heap space");
  }

  @Test
  void aThreadWithoutDirectMemoryShouldEndTheProcess() throws Exception {
    Ended ended = run("direct");
    assertThat(ended.status()).as(ended.output()).isEqualTo(ExitStatus.RUN.code());
    assertThat(ended.output()).contains("direct buffer memory", "estafette: no memory is left");
  }
}
