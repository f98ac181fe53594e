package org.estafette.platform;

import static org.assertj.core.api.Assertions.assertThat;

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
    "Linux, systemd-inhibit, none, --what=sleep:idle --who=Estafette --why=Training cat",
    "Linux, systemd-inhibit, --what=sleep:idle, --what=idle --who=Estafette --why=Training cat",
    "Mac OS X, caffeinate, none, -i cat"
  })
  void shouldHoldTheBestLockThatItGetsUntilItIsClosed(
      String os, String program, String refused, String expected) throws Exception {
    Path lock = dir.resolve("lock");
    String script = "#!/bin/sh\n[ $1 != %s ] || exit 1\necho \"$*\" >'%s'; cat; rm '%2$s'\n";
    Files.writeString(dir.resolve(program), String.format(Locale.ROOT, script, refused, lock));
    assertThat(dir.resolve(program).toFile().setExecutable(true)).isTrue();
    try (var _ =
        new SleepInhibitor(
            Platform.of(os, "aarch64"), new FakeSystem(), Map.of("PATH", dir.toString()))) {
      while (!Files.exists(lock) || Files.size(lock) == 0) {
        Thread.sleep(5);
      }
      assertThat(lock).hasContent(expected);
    }
    while (Files.exists(lock)) {
      Thread.sleep(5);
    }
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
    try (var _ = new SleepInhibitor(Platform.WINDOWS_X86_64, system, Map.of())) {
      set = calls.take();
      assertThat(set.getLast()).isEqualTo(0x80000001);
      assertThat(calls).isEmpty();
    }
    assertThat(calls.take()).containsExactly(set.getFirst(), 0x80000000);
  }
}
