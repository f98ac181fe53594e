package org.estafette.platform;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
final class SleepInhibitorTest {
  @TempDir Path dir;

  @ParameterizedTest
  @DisabledOnOs(OS.WINDOWS)
  @CsvSource({
    "--no-pager, none, --what=sleep:idle",
    "--no-pager, sleep, --what=idle",
    "--no-ask-password, none, --no-ask-password --what=sleep:idle",
    "--no-ask-password, sleep, --no-ask-password --what=idle"
  })
  void systemdShouldGiveTheBestLockThatNeedsNoPassword(String help, String refused, String expected)
      throws Exception {
    standIn("systemd-inhibit", help, refused);
    assertThat(heldUntilClosed(Platform.LINUX_ARM64))
        .isEqualTo(expected + " --who=Estafette --why=Training cat");
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void aMacShouldRunCaffeinate() throws Exception {
    standIn("caffeinate", "", "none");
    assertThat(heldUntilClosed(Platform.MACOS_ARM64)).isEqualTo("-i cat");
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void inWslWindowsShouldHoldTheLock() throws Exception {
    standIn("systemd-inhibit", "", "none");
    standIn("mnt/c/Windows/System32/reg.exe", "", "none");
    standIn("mnt/c/Windows/System32/WindowsPowerShell/v1.0/powershell.exe", "", "none");
    Files.createDirectories(dir.resolve("dev/dxg"));
    assertThat(heldUntilClosed(Platform.LINUX_X86_64))
        .contains("SetThreadExecutionState(-2147483647)");
  }

  private void standIn(String name, String help, String refused) throws IOException {
    String script =
        """
        #!/bin/sh
        case "$*" in --help) echo '  %s'; exit ;; *%s*) exit 1 ;; esac
        echo "$*" >'%s'; cat; rm '%3$s'
        """;
    Path program = dir.resolve(name);
    Files.createDirectories(program.resolveSibling(""));
    Files.writeString(
        program, String.format(Locale.ROOT, script, help, refused, dir.resolve("lock")));
    assertThat(program.toFile().setExecutable(true)).isTrue();
  }

  /** The arguments of the stand-in that has held the lock. */
  private String heldUntilClosed(Platform platform) throws Exception {
    Path lock = dir.resolve("lock");
    String arguments;
    try (var _ =
        new SleepInhibitor(platform, new FakeSystem(), Map.of("PATH", dir.toString()), dir)) {
      while (!Files.exists(lock) || Files.size(lock) == 0) {
        Thread.sleep(5);
      }
      arguments = Files.readString(lock).strip();
    }
    while (Files.exists(lock)) {
      Thread.sleep(5);
    }
    return arguments;
  }

  @Test
  void onWindowsOneThreadShouldSetAndClearItsState() throws InterruptedException {
    BlockingQueue<List<Object>> calls = new LinkedBlockingQueue<>();
    FakeSystem system =
        new FakeSystem()
            .with(
                "SetThreadExecutionState",
                arguments -> calls.add(List.of(Thread.currentThread(), arguments[0])) ? 1 : 0);
    List<Object> set;
    try (var _ = new SleepInhibitor(Platform.WINDOWS_X86_64, system, Map.of(), dir)) {
      set = calls.take();
      assertThat(set.getLast()).isEqualTo(0x80000001);
      assertThat(calls).isEmpty();
    }
    assertThat(calls.take()).containsExactly(set.getFirst(), 0x80000000);
  }
}
