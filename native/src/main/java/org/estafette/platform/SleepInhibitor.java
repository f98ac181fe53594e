package org.estafette.platform;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps an idle machine from falling asleep, until it is closed or the process ends. The screen may
 * still turn off, and closing a laptop's lid still puts it to sleep. Where the system offers no
 * such thing or refuses it, nothing happens.
 */
public final class SleepInhibitor implements AutoCloseable {
  // For SetThreadExecutionState.
  private static final int CONTINUOUS = 0x80000000;
  private static final int SYSTEM_REQUIRED = 0x1;

  private static final String POWERSHELL_HOLD =
      "$power = Add-Type -PassThru -Name Power -MemberDefinition '[DllImport(\"kernel32.dll\")]"
          + " public static extern int SetThreadExecutionState(int state);';"
          + " $power::SetThreadExecutionState("
          + (CONTINUOUS | SYSTEM_REQUIRED)
          + "); [Console]::In.ReadToEnd()";

  private static final String NO_PASSWORD = "--no-ask-password";
  private static final Duration HELP_TIMEOUT = Duration.ofSeconds(30);

  private final CountDownLatch closed = new CountDownLatch(1);
  private @Nullable Process holder;

  SleepInhibitor(Platform platform, SystemCalls calls, Map<String, String> environment, Path root) {
    Runnable hold =
        platform.os() == Platform.Os.WINDOWS
            ? () -> holdInThisThread(calls)
            : () -> holdWithOneOf(commands(platform.os(), platform.tools(environment), root));
    Thread.ofPlatform().name("estafette-awake").daemon().start(hold);
  }

  /**
   * Programs that hold a lock until their input ends. It ends with this process, even if that is
   * killed.
   */
  private static List<List<String>> commands(Platform.Os os, Tools tools, Path root) {
    if (os == Platform.Os.MACOS) {
      return tools.find("caffeinate").stream()
          .map(program -> List.of(program.toString(), "-i", "cat"))
          .toList();
    }
    Optional<Path> windows = Wsl.system32(tools, root);
    if (windows.isPresent()) {
      // A lock inside WSL means nothing to Windows.
      Path shell = windows.get().resolve("WindowsPowerShell/v1.0/powershell.exe");
      return List.of(
          List.of(shell.toString(), "-NoProfile", "-NonInteractive", "-Command", POWERSHELL_HOLD));
    }
    return tools.find("systemd-inhibit").map(found -> withSystemd(found, tools)).orElse(List.of());
  }

  private static List<List<String>> withSystemd(Path program, Tools tools) {
    // Releases with this option ask a remote login for a password on its terminal, whatever their
    // input is. Older ones refuse the option.
    String help = tools.run(HELP_TIMEOUT, List.of(program.toString(), "--help")).text();
    List<String> start =
        help.contains(NO_PASSWORD)
            ? List.of(program.toString(), NO_PASSWORD)
            : List.of(program.toString());
    // Desktops suspend in spite of a lock on "idle", but a remote login may take no other.
    return Stream.of("--what=sleep:idle", "--what=idle")
        .map(what -> Stream.of(what, "--who=Estafette", "--why=Training", "cat"))
        .map(arguments -> Stream.concat(start.stream(), arguments).toList())
        .toList();
  }

  private void holdWithOneOf(List<List<String>> commands) {
    try {
      for (List<String> command : commands) {
        Process started = start(command);
        if (started == null || started.waitFor() == 0) {
          return;
        }
      }
    } catch (IOException | InterruptedException e) {
      // Training goes on without it.
    }
  }

  private synchronized @Nullable Process start(List<String> command) throws IOException {
    if (closed.getCount() == 0) {
      return null;
    }
    holder =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    return holder;
  }

  private void holdInThisThread(SystemCalls calls) {
    calls.call("SetThreadExecutionState", CONTINUOUS | SYSTEM_REQUIRED);
    try {
      closed.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    calls.call("SetThreadExecutionState", CONTINUOUS);
  }

  @Override
  public synchronized void close() {
    closed.countDown();
    try {
      if (holder != null) {
        holder.getOutputStream().close();
      }
    } catch (IOException e) {
      // It has ended already.
    }
  }
}
