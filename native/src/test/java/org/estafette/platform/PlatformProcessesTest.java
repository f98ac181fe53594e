package org.estafette.platform;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.File;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
final class PlatformProcessesTest {
  private static final PlatformProcesses WINDOWS = Platform.WINDOWS_X86_64.processes();

  /** Ends with status 5 when it is asked to. */
  static final class Child {
    public static void main(String[] arguments) throws InterruptedException {
      CountDownLatch asked = new CountDownLatch(1);
      Platform.current().signals().onStop(asked::countDown);
      System.out.println("ready");
      asked.await();
      System.exit(5);
    }
  }

  private static int statusAfterAsking(PlatformProcesses processes, String classPath)
      throws Exception {
    List<String> command = new ArrayList<>(List.of(processes.java(), "-Xmx32m"));
    command.addAll(processes.classPath(classPath));
    command.add(Child.class.getName());
    assertThat(String.join(" ", command)).hasSizeLessThan(32_767);
    Process child = processes.startStoppable(new ProcessBuilder(command));
    try {
      assertThat(child.inputReader().lines().anyMatch("ready"::equals)).isTrue();
      processes.askToStop(child);
      return child.waitFor();
    } finally {
      child.destroyForcibly();
    }
  }

  private static String classes() throws Exception {
    return location(Child.class) + File.pathSeparator + location(Platform.class);
  }

  private static Path location(Class<?> type) throws Exception {
    return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
  }

  @Test
  void aChildShouldEndInOrder() throws Exception {
    assertThat(statusAfterAsking(Platform.current().processes(), classes())).isEqualTo(5);
  }

  @Test
  void aChildShouldEndInOrderWithoutSignalsAndTakeAnyClassPath() throws Exception {
    String filler = ("no such\\folder" + File.pathSeparator).repeat(2500);
    assertThat(statusAfterAsking(WINDOWS, classes() + File.pathSeparator + filler)).isEqualTo(5);
  }

  @Test
  void windowsShouldNotBeAskedForASignalThatItLacks() {
    Map<String, Runnable> handlers = new HashMap<>();
    Runnable stop = () -> {};
    InputStream none = InputStream.nullInputStream();
    Signals windows = new Signals(Platform.WINDOWS_X86_64, handlers::put, Map.of(), none);
    windows.onStop(stop);
    windows.ignoreTerminal();
    assertThat(handlers).hasSize(2).containsEntry("INT", null).containsEntry("TERM", stop);
    new Signals(Platform.MACOS_ARM64, handlers::put, Map.of(), none).onStop(stop);
    assertThat(handlers).containsOnlyKeys("INT", "TERM", "HUP", "USR1").doesNotContainValue(null);
  }

  @Test
  void quotesAndWildcardsShouldSurviveACommandLineOfWindows() {
    List<String> given = List.of("C:\\a b\\", "name=\"x y\"", "data\\*.txt", "a\\\"b", "*\\");
    assertThat(WINDOWS.arguments(given))
        .containsExactly(
            "C:\\a b\\", "\"name=\\\"x y\\\"\"", "\"data\\*.txt\"", "\"a\\\\\\\"b\"", "\"*\\\\\"");
    assertThat(Platform.MACOS_ARM64.processes().arguments(given)).isEqualTo(given);
  }

  @Test
  void windowsShouldRefuseToFreezeByName() {
    assertThat(Platform.MACOS_ARM64.processes().cannotFreeze()).isEmpty();
    assertThat(WINDOWS.cannotFreeze().orElseThrow()).contains("windows-x86_64");
    assertThatThrownBy(() -> WINDOWS.freeze(Long.MAX_VALUE))
        .hasMessageStartingWith("freezing a process cannot work on windows-x86_64");
  }
}
